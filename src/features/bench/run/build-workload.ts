import {
  parseCountFlag,
  parseDurationFlag,
  parseImbalanceFlag,
  parseIntegerFlag,
} from '../../../app/options/numbers.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { MAX_SCENARIO_CLIENTS } from '../../../scenario/schema/workload.js';
import { type BenchFlags, parseNumberFlag, parsePercentFlag } from './bench-flags.js';

interface Preset {
  transactions: number;
  /** 0 means no limit. */
  tps: number;
  clients: number;
  /** Percentages of all operations. */
  crossShard: number;
  readOnly: number;
  warmup: string;
}

/** The presets of the benchmark in paxos-bank's assignment. */
export const BENCH_PRESETS: Readonly<Record<string, Preset>> = {
  default: { transactions: 10_000, tps: 1000, clients: 10, crossShard: 20, readOnly: 10, warmup: '5s' },
  'high-throughput': { transactions: 50_000, tps: 0, clients: 50, crossShard: 0, readOnly: 0, warmup: '10s' },
  'cross-shard': { transactions: 20_000, tps: 500, clients: 20, crossShard: 80, readOnly: 10, warmup: '10s' },
  stress: { transactions: 100_000, tps: 5000, clients: 100, crossShard: 30, readOnly: 20, warmup: '15s' },
};

const PRESET_ALIASES = new Map([
  ['ht', 'high-throughput'],
  ['cs', 'cross-shard'],
]);
const DISTRIBUTIONS = ['uniform', 'zipf', 'hotspot', 'clustered'];
const MAX_TRANSACTIONS = 10_000_000;
export const MAX_BENCH_TPS = 1_000_000;
const MAX_ZIPF_EXPONENT = 10;

/** Returns the full name of the chosen preset. Throws UsageError. */
export function presetNameOf({ preset = 'default' }: BenchFlags): string {
  const name = PRESET_ALIASES.get(preset) ?? preset;
  if (Object.hasOwn(BENCH_PRESETS, name)) return name;
  throw unknownValueError('preset', name, Object.keys(BENCH_PRESETS));
}

/**
 * Combines the preset and the flags into a scenario's `workload`. `unsharded` says why no transfer can cross shards, if
 * none can. Throws UsageError.
 */
export function buildBenchWorkload(flags: BenchFlags, unsharded: string | undefined): Record<string, unknown> {
  const preset = BENCH_PRESETS[presetNameOf(flags)]!;
  // Under the preset's rate, the throughput before and after resharding would be the same.
  const defaultRate = flags.reshard === true ? 0 : preset.tps;
  const rate = flags.tps === undefined ? defaultRate : parseNumberFlag('--tps', flags.tps, MAX_BENCH_TPS);
  const warmup = parseDurationFlag('--warmup', flags.warmup ?? preset.warmup, 's');
  return {
    clients:
      flags.clients === undefined ? preset.clients : parseCountFlag('--clients', flags.clients, MAX_SCENARIO_CLIENTS),
    ...chooseLength(flags, preset),
    ...(warmup.ns > 0 && { warmup: warmup.text }),
    ...(rate > 0 && { rate, pace: 'even' }),
    ...chooseShares(flags, preset, unsharded),
    ...chooseKeys(flags),
    ...chooseResharding(flags, unsharded),
  };
}

/** Returns the name of the distribution. Resharding gains little under the uniform one, so it has another default. */
export function distributionOf({ distribution, zipfExponent, reshard }: BenchFlags): string {
  if (distribution === undefined)
    return zipfExponent !== undefined ? 'zipf' : reshard === true ? 'clustered' : 'uniform';
  if (DISTRIBUTIONS.includes(distribution)) return distribution;
  throw unknownValueError('distribution', distribution, DISTRIBUTIONS);
}

function chooseResharding(
  { reshard, imbalance, maxMoves, minGain }: BenchFlags,
  unsharded: string | undefined,
): object {
  if (reshard !== true) {
    const given = Object.entries({ '--imbalance': imbalance, '--max-moves': maxMoves, '--min-gain': minGain });
    const [flag] = given.find(([, value]) => value !== undefined) ?? [];
    if (flag !== undefined)
      throw new UsageError(
        (nameOf) => `${nameOf(flag)} is an option of the planner, so it needs ${nameOf('--reshard')}.`,
      );
    return {};
  }
  if (unsharded !== undefined)
    throw new UsageError((nameOf) => `${nameOf('--reshard')} needs at least two clusters, but ${unsharded}.`);
  return {
    reshard: {
      at: '50%',
      // Otherwise the figures afterwards would include a redirect per client and moved account.
      notifyClients: true,
      ...(imbalance !== undefined && { imbalance: parseImbalanceFlag(imbalance) }),
      ...(maxMoves !== undefined && { maxMoves: parseIntegerFlag('--max-moves', maxMoves, 0) }),
      ...(minGain !== undefined && { minGain: parseIntegerFlag('--min-gain', minGain, 0) }),
    },
  };
}

function chooseLength({ transactions, duration }: BenchFlags, preset: Preset): object {
  if (transactions !== undefined && duration !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--transactions')} cannot be combined with ${nameOf('--duration')}. Choose one of them to end the benchmark.`,
    );
  if (transactions !== undefined)
    return { operations: parseCountFlag('--transactions', transactions, MAX_TRANSACTIONS) };
  if (duration === undefined) return { operations: preset.transactions };
  const { text, ns } = parseDurationFlag('--duration', duration, 's');
  if (ns === 0) throw new UsageError((nameOf) => `${nameOf('--duration')} must be longer than 0.`);
  return { duration: text };
}

/** A share from the preset shrinks to make room for one from a flag. */
function chooseShares(flags: BenchFlags, preset: Preset, unsharded: string | undefined): object {
  const givenReads = flags.readOnly === undefined ? undefined : parsePercentFlag('--read-only', flags.readOnly);
  const givenCross = flags.crossShard === undefined ? undefined : parsePercentFlag('--cross-shard', flags.crossShard);
  const isPlacedByKeys = flags.reshard === true || distributionOf(flags) === 'clustered';
  if (isPlacedByKeys && givenCross !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--cross-shard')} cannot be combined with ${flags.reshard === true ? nameOf('--reshard') : `${nameOf('--distribution')} clustered`}, because the share then follows from the distribution and the placement of the accounts.`,
    );
  if (unsharded !== undefined && (givenCross ?? 0) > 0)
    throw new UsageError((nameOf) => `${nameOf('--cross-shard')} needs at least two clusters, but ${unsharded}.`);
  const rest = (share = 0): number => Number((100 - share).toFixed(6));
  if (givenReads !== undefined && givenCross !== undefined && givenCross > rest(givenReads))
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--cross-shard')} ${givenCross} and ${nameOf('--read-only')} ${givenReads} add up to more than 100. Both are percentages of all transactions.`,
    );
  const reads = givenReads ?? Math.min(preset.readOnly, rest(givenCross));
  const crossShard = givenCross ?? Math.min(preset.crossShard, rest(reads));
  return { reads: `${reads}%`, ...(unsharded === undefined && !isPlacedByKeys && { crossShard: `${crossShard}%` }) };
}

function chooseKeys(flags: BenchFlags): object {
  const distribution = distributionOf(flags);
  const { zipfExponent } = flags;
  if (zipfExponent === undefined) return distribution === 'uniform' ? {} : { keys: distribution };
  if (distribution !== 'zipf')
    throw new UsageError(
      (nameOf) => `${nameOf('--zipf-exponent')} cannot be combined with ${nameOf('--distribution')} ${distribution}.`,
    );
  return { keys: { zipf: parseNumberFlag('--zipf-exponent', zipfExponent, MAX_ZIPF_EXPONENT) } };
}
