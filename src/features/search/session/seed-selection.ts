import { randomInt } from 'node:crypto';
import { type RunRequest, runRequirementsOf } from '../../../app/options/run-request.js';
import type { HostChoice } from '../../../app/run/host-choice.js';
import { MAX_PLANNED_RUNS } from '../../../app/run/plan-runs.js';
import { UsageError } from '../../../app/usage-error.js';
import type { ExploreOptions } from '../explore/exploration.js';
import { type ExplorationShard, type SeedRange, seedRangeOfShard } from '../explore/seed-range.js';

export const DEFAULT_EXPLORE_SEEDS = { sim: 1000, nats: 50 };

/** The number of seeds that `--for` sets aside for each shard, unless `--seeds` is given. */
const TIMED_SEEDS = { sim: 1e9, nats: MAX_PLANNED_RUNS };

/** Shards cannot agree on a random seed, because they do not communicate. */
const FIRST_SEED_OF_SHARDS = 1;

/** The seeds that a request selects. */
export interface SeedSelection {
  /** The seeds of all shards together. */
  whole: SeedRange;
  /** The options for the seeds that this process runs. */
  options: ExploreOptions;
}

/** Returns the seeds that a request selects, or one shard's part of them. Throws UsageError. */
export function selectSeeds(request: RunRequest, host: HostChoice, shard?: ExplorationShard): SeedSelection {
  const whole = selectWholeRange(request, host, shard);
  const { first, count } = shard === undefined ? whole : seedRangeOfShard(whole, shard);
  const shards = shard?.count ?? 1;
  if (shard !== undefined && whole.count < shards)
    throw new UsageError(
      (nameOf) =>
        `--shard ${shard.index}/${shards} needs at least ${shards} seeds, but there are ${whole.count}. ${nameOf('--seeds')} is the total of all shards.`,
    );
  if (host.kind === 'nats' && whole.count > MAX_PLANNED_RUNS * shards)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--seeds')} must be at most ${MAX_PLANNED_RUNS * shards} with ${nameOf('--nats')}, but got ${whole.count}.`,
    );
  const { jobs, for: durationMs, failFast } = request;
  const requirements = runRequirementsOf(request);
  return {
    whole,
    options: {
      firstSeed: first,
      seeds: count,
      durationMs,
      requirements,
      failFast,
      ...(jobs !== undefined && { jobs }),
    },
  };
}

function selectWholeRange(request: RunRequest, { kind }: HostChoice, shard: ExplorationShard | undefined): SeedRange {
  const defaultFirst = shard === undefined ? randomInt(2 ** 31) : FIRST_SEED_OF_SHARDS;
  const first = request.firstSeed ?? defaultFirst;
  // Above this limit, consecutive integers are no longer distinct numbers.
  const available = Number.MAX_SAFE_INTEGER - first + 1;
  if (request.for !== undefined && request.seeds === undefined)
    return { first, count: Math.min(TIMED_SEEDS[kind] * (shard?.count ?? 1), available) };
  const count = request.seeds ?? DEFAULT_EXPLORE_SEEDS[kind];
  if (count <= available) return { first, count };
  throw new UsageError(
    (nameOf) =>
      `the last of ${count} seeds from ${first} would be above ${Number.MAX_SAFE_INTEGER}. Lower ${nameOf('--first-seed')} or ${nameOf('--seeds')}.`,
  );
}
