import type { Host } from '../../hosts/host.js';
import type { Relay } from '../relay/relay.js';

/** Durations in ns. */
export interface SettleLimits {
  /** How long the network must be idle. */
  quiet: number;
  /** The maximum time to wait. */
  settle: number;
}

/**
 * How long messages of an unknown type may continue before the wait is given up, in multiples of `limits.quiet`. They are
 * probably the heartbeats of another protocol, which never stop.
 */
const UNKNOWN_TYPE_WAIT = 3;

/**
 * Waits until the system has settled: no message is in flight, `isBusy` is false, and only background messages have been
 * sent for `limits.quiet`. Calls `done` with false if that does not happen within `limits.settle`. Time for
 * which the machine lags counts toward neither limit, and `limits.settle` counts from when `isStarting` was last true.
 */
export function awaitSettled(
  host: Pick<Host, 'now' | 'schedule' | 'lagTime'>,
  relay: Pick<Relay, 'inFlight' | 'lastActivity' | 'lastUnknownType'>,
  limits: SettleLimits,
  isBusy: () => boolean,
  done: (settled: boolean) => void,
  isStarting = () => false,
): void {
  const lagTime = () => host.lagTime?.() ?? 0;
  const start = { time: host.now(), lag: lagTime() };
  /** The start of the current silence. `lag` dates from the check before it, so it errs toward waiting longer. */
  let silence = start;
  let lag = start.lag;
  let countsFrom = start.time;
  const check = (): void => {
    if (isStarting()) countsFrom = host.now();
    if (relay.lastActivity() > silence.time) silence = { time: relay.lastActivity(), lag };
    lag = lagTime();
    const quietAt = silence.time + limits.quiet + lag - silence.lag;
    const deadline = countsFrom + limits.settle + lag - start.lag;
    const busy = relay.inFlight() > 0 || isBusy();
    if (!busy && host.now() >= quietAt) return done(true);
    const isHopeless = relay.lastUnknownType() > start.time + UNKNOWN_TYPE_WAIT * limits.quiet;
    if (host.now() >= deadline || isHopeless) return done(false);
    const next = busy ? host.now() + limits.quiet / 10 : quietAt;
    host.schedule(Math.min(Math.max(next, host.now() + 1), deadline), check);
  };
  check();
}
