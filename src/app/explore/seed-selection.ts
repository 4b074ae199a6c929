import { randomInt } from 'node:crypto';
import { CHECKERS } from '../../../checkers/registry.js';
import type { CliConsole } from '../../cli/console.js';
import type { WorkersFlags } from '../../cli/flags/queue-flags.js';
import type { RequirementFlags } from '../../cli/flags/requirement-flags.js';
import type { ExploreOptions } from '../../explore/exploration.js';
import { type ExplorationShard, MAX_SHARDS, type SeedRange, seedRangeOfShard } from '../../explore/seed-range.js';
import { parseDuration } from '../../node-api/duration.js';
import { ownCheckersOf } from '../../run/open-system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { parseIntegerFlag, parseJobsFlag } from '../options/numbers.js';
import type { HtmlFlags } from '../reports/html-file.js';
import { MAX_PLANNED_RUNS } from '../run/execute-runs.js';
import { chooseHost, type HostChoice } from '../run/host-choice.js';
import type { RunFlags } from '../run/run-one.js';
import { UsageError, unknownValueError } from '../usage-error.js';
import { parseShrinkTimeout, type ShrinkFlags } from './shrink-failures.js';

export interface ExploreFlags extends ShrinkFlags, RequirementFlags, HtmlFlags, WorkersFlags {
  seeds?: string;
  firstSeed?: string;
  for?: string;
  shard?: string;
  merge?: string[];
  jobs?: string;
  /** True if the flag was given without a broker. */
  nats?: string | true;
  shrink?: boolean;
  rule?: string[];
}

export const DEFAULT_EXPLORE_SEEDS = { sim: 1000, nats: 50 };

/** The number of seeds that `--for` sets aside for each shard, unless `--seeds` is given. */
const TIMED_SEEDS = { sim: 1e9, nats: MAX_PLANNED_RUNS };

/** Shards cannot agree on a random seed, because they do not communicate. */
const FIRST_SEED_OF_SHARDS = 1;

/** The seeds that a command line selects. */
export interface SeedSelection {
  /** The seeds of all shards together. */
  whole: SeedRange;
  shard: ExplorationShard | undefined;
  /** The options for the seeds that this process runs. */
  options: ExploreOptions;
}

/** Chooses the simulator unless `--nats` is given. Throws UsageError if the scenario cannot run there. */
export function chooseExploreHost(scenario: Scenario, { nats }: ExploreFlags, { env }: CliConsole): HostChoice {
  if (nats !== undefined) return chooseHost(scenario, { nats: nats === true ? 'embedded' : nats }, env);
  if (scenario.host === 'nats')
    throw new UsageError(
      `${scenario.file} sets host: nats, so it cannot be simulated. Add --nats to explore on brokers.`,
    );
  return chooseHost(scenario, { sim: true }, env);
}

/** Throws UsageError. */
export function parseSeedSelection(flags: ExploreFlags, host: HostChoice): SeedSelection {
  const shard = flags.shard === undefined ? undefined : parseShardFlag(flags.shard);
  const durationMs = flags.for === undefined ? undefined : parseTimeLimit(flags.for);
  const whole = parseWholeRange(flags, host, shard);
  const { first, count } = shard === undefined ? whole : seedRangeOfShard(whole, shard);
  const shards = shard?.count ?? 1;
  if (whole.count < shards)
    throw new UsageError(
      `--shard ${flags.shard} needs at least ${shards} seeds, but there are ${whole.count}. --seeds is the total of all shards.`,
    );
  if (host.kind === 'nats' && whole.count > MAX_PLANNED_RUNS * shards)
    throw new UsageError(`--seeds must be at most ${MAX_PLANNED_RUNS * shards} with --nats, but got ${whole.count}.`);
  const jobs = flags.jobs === undefined ? {} : { jobs: parseJobsFlag(flags.jobs) };
  return { whole, shard, options: { firstSeed: first, seeds: count, durationMs, ...jobs } };
}

function parseWholeRange(flags: ExploreFlags, { kind }: HostChoice, shard: ExplorationShard | undefined): SeedRange {
  const defaultFirst = shard === undefined ? randomInt(2 ** 31) : FIRST_SEED_OF_SHARDS;
  const first = flags.firstSeed === undefined ? defaultFirst : parseIntegerFlag('--first-seed', flags.firstSeed, 0);
  // Above this limit, consecutive integers are no longer distinct numbers.
  const available = Number.MAX_SAFE_INTEGER - first + 1;
  if (flags.for !== undefined && flags.seeds === undefined)
    return { first, count: Math.min(TIMED_SEEDS[kind] * (shard?.count ?? 1), available) };
  const count = flags.seeds === undefined ? DEFAULT_EXPLORE_SEEDS[kind] : parseIntegerFlag('--seeds', flags.seeds, 1);
  if (count <= available) return { first, count };
  throw new UsageError(
    `the last of ${count} seeds from ${first} would be above ${Number.MAX_SAFE_INTEGER}. Lower --first-seed or --seeds.`,
  );
}

function parseShardFlag(text: string): ExplorationShard {
  const [, index = 0, count = 0] = /^(\d{1,9})\/(\d{1,9})$/.exec(text)?.map(Number) ?? [];
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return { index, count };
  throw new UsageError(
    `--shard must be I/N, such as 1/4, with I from 1 to N and N at most ${MAX_SHARDS}, but got "${text}".`,
  );
}

/** Returns `--for` in milliseconds. Unlike a duration in a scenario, it can be given in hours. */
function parseTimeLimit(text: string): number {
  const ms = ((parseDuration(text.replace(/h$/, 'm')) ?? 0) / 1e6) * (text.endsWith('h') ? 60 : 1);
  if (ms > 0) return ms;
  throw new UsageError(`--for must be a positive duration such as 30s, 10m or 2h, but got "${text}".`);
}

/** Throws UsageError if `--merge` comes with a flag that selects seeds. */
export function validateMergeFlags({ seeds, firstSeed, shard, for: duration }: ExploreFlags): void {
  const given = { '--seeds': seeds, '--first-seed': firstSeed, '--for': duration, '--shard': shard };
  const [flag] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw new UsageError(`${flag} cannot be combined with --merge, which reports the seeds that the shards have run.`);
}

/** Throws UsageError if `--workers` comes with a flag that would have no effect. */
export function validateWorkersFlag({ workers, nats, jobs, merge }: ExploreFlags): void {
  if (workers === undefined) return;
  if (nats !== undefined)
    throw new UsageError('--workers cannot be combined with --nats, because workers only simulate.');
  if (jobs !== undefined) throw new UsageError('--jobs has no effect with --workers. Pass it to "touchstone worker".');
  if (merge !== undefined) throw new UsageError('--workers cannot be combined with --merge, which runs no seeds.');
}

export function validateShrinkFlags({ checks, definition }: Scenario, flags: ExploreFlags): void {
  if (flags.shrink !== true) {
    if (flags.rule !== undefined) throw new UsageError('--rule selects what to shrink, so it requires --shrink.');
    if (flags.shrinkTimeout !== undefined) throw new UsageError('--shrink-timeout requires --shrink.');
    return;
  }
  if (flags.nats !== undefined)
    throw new UsageError(
      '--shrink cannot be combined with --nats, because a run on a broker cannot be repeated exactly.',
    );
  parseShrinkTimeout(flags);
  const checkerOf = (name: string) => ownCheckersOf(definition).get(name) ?? CHECKERS[name]!;
  const knownRules = checks.flatMap(({ name }) => Object.keys(checkerOf(name).rules).map((rule) => `${name}/${rule}`));
  const unknownRule = flags.rule?.find((rule) => !knownRules.includes(rule));
  if (unknownRule !== undefined)
    throw unknownValueError('rule', unknownRule, knownRules, ' Put the scenario before --rule.');
}

/** Returns the flags that apply to a single run, whose host is already chosen. */
export function toRunFlags({ nats: _, workers: _url, ...flags }: ExploreFlags): RunFlags {
  return flags;
}
