import type { Host } from '../../hosts/host.js';
import type { Relay } from '../../network/relay.js';

/** What settling is measured by, in ns. */
export interface SettleLimits {
  quiet: number;
  /** Longest wait. */
  settle: number;
}

/**
 * Waits until the system has settled: the relay holds nothing, nobody waits for an answer or is on the way up, and there has been no
 * message but background for `quiet`. Tells `done` whether it did so in time.
 */
export function awaitSettled(
  host: Host,
  relay: Relay,
  limits: SettleLimits,
  isBusy: () => boolean,
  done: (settled: boolean) => void,
): void {
  const deadline = host.now() + limits.settle;
  const startedAt = host.now();
  const check = (): void => {
    const quietAt = Math.max(relay.lastActivity(), startedAt) + limits.quiet;
    const busy = relay.inFlight() > 0 || isBusy();
    if (!busy && host.now() >= quietAt) return done(true);
    if (host.now() >= deadline) return done(false);
    const next = busy ? host.now() + limits.quiet / 10 : quietAt;
    host.schedule(Math.min(Math.max(next, host.now() + 1), deadline), check);
  };
  check();
}
