import { type ClockSkew, skewedTime } from '../../node-api/machine-faults.js';
import type { EventQueue } from './event-queue.js';

/**
 * The clocks of a simulated machine, in ns. They persist across incarnations. A reading for a later virtual `time`
 * assumes that the skew stays as it is.
 */
export interface SimulatedClock {
  /** The wall clock, from the start of the run. It jumps when the skew changes. */
  wall(time?: number): number;
  /** The monotonic clock. It drifts like the wall clock, but never jumps. */
  monotonic(time?: number): number;
  /** How fast the clocks currently run, relative to virtual time. */
  rate(): number;
  setSkew(skew: ClockSkew | undefined): void;
}

/** The first reading of the monotonic clock. It is not 0, because programs often use 0 to mean "long ago". */
const INITIAL_UPTIME = 1000e9;

export function createSimulatedClock(queue: Pick<EventQueue, 'now'>): SimulatedClock {
  let skew: ClockSkew | undefined;
  let skewedAt = 0;
  let uptimeWhenSkewed = INITIAL_UPTIME;
  const rate = () => 1 + (skew?.drift ?? 0);
  const monotonic = (time = queue.now()) => uptimeWhenSkewed + Math.round((time - skewedAt) * rate());
  return {
    wall: (time = queue.now()) => (skew === undefined ? time : skewedTime(time, skewedAt, skew)),
    monotonic,
    rate,
    setSkew(next) {
      uptimeWhenSkewed = monotonic();
      skewedAt = queue.now();
      skew = next;
    },
  };
}
