import type { ExploreOptions } from '../../search/explore/exploration.js';
import type { SeedRange } from '../../search/explore/seed-range.js';

/** How the seeds of an exploration are divided into tasks. The coordinator runs `firstSeed` itself. */
export interface RangePlan {
  firstSeed: number;
  seeds: number;
  rangeSize: number;
  /** Whether a range ends at its first failure. */
  failFast?: boolean;
  /** The digest of the coordinator's result of `firstSeed`. If it is set, a worker must reproduce it. */
  firstSeedDigest?: string;
}

const MAX_RANGE_SIZE = 200;
/**
 * The events in a range that takes about half a second. A shorter range would not outweigh its messages, and a longer one
 * would more often be lost with its worker.
 */
const EVENTS_PER_RANGE = { builtIn: 200_000, userProgram: 4000 };
/** Starting and checking a run costs as much as this many events. */
const MIN_EVENTS_PER_SEED = 1000;
/** With fewer ranges, some workers would be idle at the end. */
const MIN_RANGES = 50;

/** `eventsPerSeed` is the length of the first seed's history. */
export function planRanges(
  { firstSeed, seeds, failFast }: Pick<ExploreOptions, 'firstSeed' | 'seeds' | 'failFast'>,
  nodes: keyof typeof EVENTS_PER_RANGE,
  eventsPerSeed: number,
): RangePlan {
  const affordable = Math.floor(EVENTS_PER_RANGE[nodes] / Math.max(eventsPerSeed, MIN_EVENTS_PER_SEED));
  return {
    firstSeed,
    seeds,
    rangeSize: Math.max(1, Math.min(MAX_RANGE_SIZE, affordable, Math.ceil(seeds / MIN_RANGES))),
    ...(failFast === true && { failFast }),
  };
}

/** Returns undefined unless a value from the queue is a valid plan. */
export function parseRangePlan(value: unknown): RangePlan | undefined {
  const { firstSeed, seeds, rangeSize, failFast, firstSeedDigest } = (value ?? {}) as RangePlan;
  if (![firstSeed, seeds, rangeSize].every(Number.isSafeInteger)) return undefined;
  if (firstSeedDigest !== undefined && typeof firstSeedDigest !== 'string') return undefined;
  const areSeedsValid = firstSeed >= 0 && seeds >= 1 && seeds - 1 <= Number.MAX_SAFE_INTEGER - firstSeed;
  const isSizeValid = rangeSize >= 1 && rangeSize <= MAX_RANGE_SIZE;
  if (!areSeedsValid || !isSizeValid) return undefined;
  return {
    firstSeed,
    seeds,
    rangeSize,
    ...(failFast === true && { failFast }),
    ...(firstSeedDigest !== undefined && { firstSeedDigest }),
  };
}

export function countRanges({ seeds, rangeSize }: RangePlan): number {
  return Math.ceil((seeds - 1) / rangeSize);
}

/** Returns the number of seeds that precede a range, including the coordinator's own. */
export function countSeedsBefore({ seeds, rangeSize }: RangePlan, index: number): number {
  return Math.min(seeds, 1 + index * rangeSize);
}

export function rangeAt(plan: RangePlan, index: number): SeedRange {
  const before = countSeedsBefore(plan, index);
  return { first: plan.firstSeed + before, count: countSeedsBefore(plan, index + 1) - before };
}

/** Returns the name under which a worker stores the history of a failing seed. */
export function historyFileOf(seed: number): string {
  return `history-${seed}`;
}
