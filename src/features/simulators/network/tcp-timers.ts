import type { Timer } from '../../../hosts/node-api/program.js';
import type { TcpTimeouts } from './packets.js';
import { RETRANSMISSION_TIME, type RoutePorts } from './routes.js';

/** Decides when one end of a connection gives up on its peer. The defaults are those of tcp(7). */
export interface TcpTimers {
  configure(timeouts: TcpTimeouts): void;
  onReceived(): void;
  /** Something that this end has sent cannot be acknowledged at present. */
  onUnacknowledged(): void;
  /** Packets pass in both directions again. */
  onReachable(): void;
  /** Reports whether the program has data for which the peer has no room. Only the user timeout limits that. */
  onWindow(isFull: boolean): void;
  isResending(): boolean;
  maxSynRetries(): number;
  stop(): void;
}

export interface TcpTimerPorts extends Pick<RoutePorts, 'now' | 'schedule'> {
  /** Sends a keepalive probe, and returns whether it is answered. */
  probe(): boolean;
  expire(): void;
}

/** A `connect` is sent again after this many ns, and then with doubling delays. */
export const FIRST_SYN_DELAY = 1e9;
const DEFAULT_SYN_RETRIES = 6;
const DATA_TIMEOUT = 924.6e9;

export function createTcpTimers({ now, schedule, probe, expire }: TcpTimerPorts): TcpTimers {
  let timeouts: TcpTimeouts = { idle: 0, interval: 0, count: 0, user: 0 };
  /** Undefined until the connection is established. */
  let heardAt: number | undefined;
  let unacknowledgedSince: number | undefined;
  let windowFullSince: number | undefined;
  let failedProbes = 0;
  let timer: Timer | undefined;
  let isStopped = false;
  const maxSynRetries = () => timeouts.synRetries ?? DEFAULT_SYN_RETRIES;
  const stalledSince = () => (timeouts.user > 0 ? windowFullSince : undefined) ?? unacknowledgedSince;

  function connectTimeout(): number {
    const { user, synRetries } = timeouts;
    const ofRetries = FIRST_SYN_DELAY * (2 ** (maxSynRetries() + 1) - 1);
    return synRetries === undefined ? user || ofRetries : Math.min(user || Infinity, ofRetries);
  }

  function nextDeadline(): number {
    const { idle, interval, user } = timeouts;
    const since = stalledSince();
    if (since !== undefined) return since + (heardAt === undefined ? connectTimeout() : user || DATA_TIMEOUT);
    return idle === 0 || heardAt === undefined ? Infinity : heardAt + idle + failedProbes * interval;
  }

  function arm(): void {
    timer?.cancel();
    const deadline = nextDeadline();
    timer = isStopped || deadline === Infinity ? undefined : schedule(deadline, onTimer);
  }

  function hasProbedEnough(): boolean {
    return timeouts.user > 0 ? failedProbes > 0 && now() >= heardAt! + timeouts.user : failedProbes >= timeouts.count;
  }

  function onTimer(): void {
    if (now() >= nextDeadline()) {
      if (stalledSince() !== undefined || hasProbedEnough()) expire();
      else if (probe()) onReceived();
      else failedProbes++;
    }
    arm();
  }

  /** A timer that is now too early is left alone, which is cheaper than moving it for every segment. */
  function onReceived(): void {
    heardAt = now();
    failedProbes = 0;
    if (timer === undefined) arm();
  }

  return {
    configure(given) {
      timeouts = given;
      arm();
    },
    onReceived,
    onUnacknowledged() {
      if (unacknowledgedSince !== undefined) return;
      unacknowledgedSince = now();
      arm();
    },
    onReachable() {
      if (unacknowledgedSince === undefined) return;
      unacknowledgedSince = undefined;
      if (heardAt !== undefined) onReceived();
      arm();
    },
    onWindow(isFull) {
      if (isFull === (windowFullSince !== undefined)) return;
      // Linux counts from its first probe of the window.
      windowFullSince = isFull ? now() + RETRANSMISSION_TIME : undefined;
      arm();
    },
    isResending: () => unacknowledgedSince !== undefined,
    maxSynRetries,
    stop() {
      isStopped = true;
      arm();
    },
  };
}
