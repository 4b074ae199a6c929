/** `count` consecutive seeds, starting at `first`. */
export interface SeedRange {
  first: number;
  count: number;
}

/** Seeds that should have run and did not. `reason` is a clause, such as "shard 2/4 is missing". */
export interface SkippedSeeds extends SeedRange {
  reason: string;
}

/** One of `count` parts of an exploration. `index` starts at 1. */
export interface ExplorationShard {
  index: number;
  count: number;
}

export const MAX_SHARDS = 10_000;

/** Returns a shard's part of `whole`. The parts are consecutive, and their sizes differ by at most 1. */
export function seedRangeOfShard(whole: SeedRange, { index, count }: ExplorationShard): SeedRange {
  const larger = whole.count % count;
  const size = (whole.count - larger) / count;
  const before = index - 1;
  return { first: whole.first + before * size + Math.min(before, larger), count: before < larger ? size + 1 : size };
}

export function formatSeedRange({ first, count }: SeedRange): string {
  return count === 1 ? `seed ${first}` : `seeds ${first} to ${first + (count - 1)}`;
}
