import type { DurationDistribution } from './duration.js';

/** Faults of the machine that a node runs on: its clock and its disk. */

/** A clock that is `by` ns ahead (behind if negative) and runs at `1 + drift` times the true rate. */
export interface ClockSkew {
  by: number;
  drift: number;
}

/** Probability that a crash tears a file on a healthy disk. */
export const DEFAULT_TEAR_PROBABILITY = 0.5;

/** The faults of a simulated disk. When used as an update, omitted fields keep their values. */
export interface DiskFaults {
  /** Latency added to each sync. */
  slow?: DurationDistribution | undefined;
  /** Probability that a sync fails. */
  fail?: number;
  /** Probability that a crash tears a file. */
  tear?: number;
  /** Number of bits that each crash flips. */
  flip?: number;
  /** Whether creating or growing a file fails. */
  full?: boolean;
}

/** Returns the reading at true time `now` of a clock that has been skewed since `since`, in ns. */
export function skewedTime(now: number, since: number, { by, drift }: ClockSkew): number {
  return Math.round(now + by + (now - since) * drift);
}

/** The calls to a simulated disk that can trigger a fault. */
export const DISK_CALLS = ['write', 'sync', 'rename', 'truncate', 'remove'] as const;

export type DiskCall = (typeof DISK_CALLS)[number];
