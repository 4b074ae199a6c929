import { type ClockSkew, skewedTime } from '../node-api/machine-faults.js';
import { integerIn } from '../node-api/random.js';
import type { EventQueue } from './event-queue.js';

/**
 * The clocks of a simulated machine, in ns. They persist across incarnations. A reading for a later virtual `time`
 * assumes that the skew stays as it is.
 */
export interface SimulatedClock {
  /** What an exact wall clock shows at the start of the run, as Unix time in seconds. */
  readonly epoch: number;
  /** The wall clock, from the start of the run. It jumps when the skew changes, and may then be negative. */
  wall(time?: number): number;
  /** The monotonic clock. It drifts like the wall clock, but never jumps. */
  monotonic(time?: number): number;
  /** How fast the clocks currently run, relative to virtual time. */
  rate(): number;
  setSkew(skew: ClockSkew | undefined): void;
}

/** The default `epoch`: 2024-01-01T00:00:00Z. */
export const EPOCH_SECONDS = 1_704_067_200;

/** The range of a monotonic clock's first reading. It excludes 0, because programs often use 0 to mean "long ago". */
const MIN_UPTIME_MS = 1_000_000;
const MAX_UPTIME_MS = 86_400_000;

/** `random`, from 0 to 1, decides how long the machine has been up. */
export function createSimulatedClock(
  queue: Pick<EventQueue, 'now'>,
  random: number,
  epoch = EPOCH_SECONDS,
): SimulatedClock {
  let skew: ClockSkew | undefined;
  let skewedAt = 0;
  let uptimeWhenSkewed = 1e6 * integerIn(random, MIN_UPTIME_MS, MAX_UPTIME_MS);
  const rate = () => 1 + (skew?.drift ?? 0);
  const monotonic = (time = queue.now()) => uptimeWhenSkewed + Math.round((time - skewedAt) * rate());
  return {
    wall: (time = queue.now()) => (skew === undefined ? time : skewedTime(time, skewedAt, skew)),
    epoch,
    monotonic,
    rate,
    setSkew(next) {
      uptimeWhenSkewed = monotonic();
      skewedAt = queue.now();
      skew = next;
    },
  };
}
