import type { Host } from '../../hosts/host.js';
import type { Relay } from '../../network/relay.js';

/** Durations in ns. */
export interface SettleLimits {
  /** How long the network must be idle. */
  quiet: number;
  /** The maximum time to wait. */
  settle: number;
}

/**
 * Waits until the system has settled: no message is in flight, `isBusy` is false, and only background messages have been
 * sent for `limits.quiet`. Calls `done` with false if that does not happen within `limits.settle`.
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
