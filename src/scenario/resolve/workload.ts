import { SESSION_CHECKS } from '../../history/meaning.js';
import { hasOverwrites } from '../../history/overwrites.js';
import { parseDuration } from '../../hosts/node-api/duration.js';
import { areNodeAccounts, type KeyDistribution } from '../../system/clients/account-sampler.js';
import { findMigrationOperation } from '../../system/clients/migration.js';
import { transferShareOf } from '../../system/clients/operation.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { ScenarioWorkload, WorkloadPeriod } from '../scenario.js';
import { resolveDuration, resolvePositiveDuration, resolveSpan } from './durations.js';
import { type ReshardFields, requireMigration, resolveReshardRequest } from './resharding.js';

/** A fraction, or a percentage such as `10%`. */
type Share = number | string;

/** A `workload` that matches its schema. */
interface WorkloadFields
  extends Partial<
    Pick<
      ScenarioWorkload,
      | 'clients'
      | 'operations'
      | 'rate'
      | 'pace'
      | 'mix'
      | 'amount'
      | 'route'
      | 'calm'
      | 'awaitService'
      | 'readBack'
      | 'redirect'
      | 'adaptive'
      | 'maxInDoubt'
    >
  > {
  duration?: string;
  episodes?: string[];
  warmup?: string;
  think?: unknown;
  periods?: { at: string; for: string; think?: unknown; contend?: boolean; senders?: number; readers?: number }[];
  reshard?: ReshardFields & { at?: number | string };
  reads?: Share;
  crossShard?: Share;
  singleWriterKeys?: Share;
  keys?:
    | 'uniform'
    | 'zipf'
    | 'hotspot'
    | 'clustered'
    | { zipf: number }
    | { hotspot: { accounts?: Share; accesses?: Share } }
    | { clustered: { size?: number; locality?: Share } };
}

// biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
type AnySystem = System<any>;

/** Keys that exclude each other, with the reason. */
const CONFLICTS = [
  ['operations', 'duration', 'each of them says when the workload ends'],
  ['operations', 'episodes', 'each of them says when the workload ends'],
  ['duration', 'episodes', 'each of them says when the workload ends'],
  ...(['rate', 'warmup', 'reshard'] as const).map((key) => [key, 'episodes', 'episodes have no fixed length'] as const),
  ['mix', 'reads', 'each of them says which operations to run'],
  ['rate', 'think', 'each of them says when an operation starts'],
  ['rate', 'periods', 'each of them says when an operation starts'],
] as const;

/** The keys that describe a benchmark. In a sharded system, any of them makes `sticky` the default route. */
const BENCHMARK_KEYS = ['duration', 'warmup', 'rate', 'reads', 'crossShard', 'keys'] as const;

/** `bench` writes at least one of these keys. */
export const MEASURING_KEYS = ['rate', 'warmup', 'reads'] as const;

/** Of three keys, one is left for concurrent writes. */
const SINGLE_WRITER_SHARE = 0.7;

const MAX_SECONDS = 100 * 24 * 3600;
/** Allows for rounding when shares are compared, as in 1 - 0.9 < 0.1. */
const SHARE_TOLERANCE = 1e-9;

/**
 * Returns the workload with defaults filled in, or undefined if the scenario has none. `clusters` returns the accounts of
 * each cluster, or undefined if the configuration is invalid. A system without shards is one cluster.
 */
export function resolveWorkload(
  document: ScenarioDocument,
  system: AnySystem | undefined,
  nodes: readonly string[],
  clusters: () => string[][] | undefined,
): ScenarioWorkload | undefined {
  if (document.value.workload === undefined) return undefined;
  const raw = document.value.workload as WorkloadFields;
  for (const [first, second, why] of CONFLICTS) {
    if (raw[first] === undefined || raw[second] === undefined) continue;
    const message = `the workload has both ${first} and ${second}, and ${why}`;
    document.report({ path: ['workload', second], key: true, message, expected: 'one of the two' });
  }
  if (system !== undefined && system.groups === undefined)
    checkUnshardedKeys(document, raw, system.name, nodes, clusters);

  const amount = raw.amount ?? [1, 10];
  if (amount[0] > amount[1]) {
    const path = ['workload', 'amount'];
    document.report({ path, message: 'the range of amounts is reversed', expected: `[${amount[1]}, ${amount[0]}]` });
  }
  const isBenchmark = BENCHMARK_KEYS.some((key) => raw[key] !== undefined);
  const { defaultClients = nodes.length } = system ?? {};
  const workload: ScenarioWorkload = {
    clients: raw.clients ?? (typeof defaultClients === 'function' ? defaultClients(nodes.length) : defaultClients),
    ...resolveTiming(document, raw),
    mix: system === undefined ? {} : resolveMix(document, raw, system),
    amount,
    think: resolveSpan(document, ['workload', 'think'], raw.think),
    route: raw.route ?? (isBenchmark && system?.groups !== undefined ? 'sticky' : 'own'),
    ...(raw.periods && { periods: resolvePeriods(document, raw.periods) }),
    ...(raw.redirect && { redirect: true }),
    ...(raw.adaptive && { adaptive: true }),
    ...(raw.maxInDoubt && { maxInDoubt: raw.maxInDoubt }),
    ...(raw.awaitService && { awaitService: true }),
    ...(raw.readBack && { readBack: true }),
    ...(raw.calm && { calm: raw.calm }),
    ...resolveSingleWriterKeys(document, raw, system),
  };
  if ((raw.keys ?? raw.crossShard) !== undefined) workload.keys = resolveKeys(document, raw.keys);
  if (raw.crossShard !== undefined) {
    workload.crossShard = resolveShare(document, ['crossShard'], raw.crossShard);
    if (system !== undefined && document.isValid(['workload'])) checkCrossShard(document, workload, system, clusters());
  }
  if (raw.reshard !== undefined) {
    requireMigration({ document, system }, ['workload', 'reshard']);
    workload.reshard = {
      ...resolveReshardRequest(raw.reshard),
      at: resolveReshardStart(document, raw.reshard.at ?? '50%', workload),
    };
  }
  const migration = system && findMigrationOperation(system.operations)?.name;
  if (migration !== undefined && workload.mix[migration]! > 0 && clusters()?.length === 1)
    document.report({
      path: ['workload', 'mix', migration],
      key: true,
      message: 'there is only one cluster, so no account can migrate',
      expected: 'more clusters',
    });
  return workload;
}

function resolveSingleWriterKeys(
  document: ScenarioDocument,
  raw: WorkloadFields,
  system: AnySystem | undefined,
): Pick<ScenarioWorkload, 'singleWriterKeys'> {
  if (system === undefined) return {};
  if (raw.singleWriterKeys !== undefined) {
    if (!hasOverwrites(system))
      document.report({
        path: ['workload', 'singleWriterKeys'],
        key: true,
        message: `no operation of ${system.name} overwrites a key`,
        expected: 'an operation that means write, or a workload without singleWriterKeys',
      });
    return { singleWriterKeys: resolveShare(document, ['singleWriterKeys'], raw.singleWriterKeys) };
  }
  const isDefault = hasSingleWritersByDefault(system) && MEASURING_KEYS.every((key) => raw[key] === undefined);
  return isDefault ? { singleWriterKeys: SINGLE_WRITER_SHARE } : {};
}

export function hasSingleWritersByDefault(system: AnySystem): boolean {
  return system.spec.checks.some((name) => SESSION_CHECKS.includes(name)) && hasOverwrites(system);
}

function resolvePeriods(document: ScenarioDocument, periods: NonNullable<WorkloadFields['periods']>): WorkloadPeriod[] {
  return periods.map((period, i) => {
    const path = ['workload', 'periods', i];
    const from = resolveDuration(document, [...path, 'at'], period.at);
    const to = from + resolvePositiveDuration(document, [...path, 'for'], period.for);
    return {
      from,
      to,
      think: resolveSpan(document, [...path, 'think'], period.think),
      contend: period.contend === true,
      senders: period.senders,
      readers: period.readers ?? 0,
    };
  });
}

function resolveReshardStart(
  document: ScenarioDocument,
  at: number | string,
  { operations = Infinity, duration = Infinity }: ScenarioWorkload,
): { after: number } | { operations: number } {
  const path = ['workload', 'reshard', 'at'];
  if (typeof at === 'string' && /^\d+(\.\d+)?%$/.test(at)) {
    const share = resolveShare(document, path.slice(1), at);
    return Number.isFinite(duration)
      ? { after: Math.round(share * duration) }
      : { operations: Math.round(share * operations) };
  }
  const value = typeof at === 'number' ? at : parseDuration(at);
  if (value === undefined)
    document.report({
      path,
      message: `"${at}" is not a point in the workload`,
      expected: '50%, 2s or 1000 (operations)',
    });
  else if (value > (typeof at === 'number' ? operations : duration))
    document.report({ path, message: `the workload ends before ${at}`, expected: 'an earlier point, such as 50%' });
  return typeof at === 'number' ? { operations: at } : { after: value ?? 0 };
}

function checkUnshardedKeys(
  document: ScenarioDocument,
  raw: WorkloadFields,
  system: string,
  nodes: readonly string[],
  clusters: () => string[][] | undefined,
): void {
  const reject = (key: string, message: string, expected = `a workload without ${key}`) =>
    document.report({ path: ['workload', key], key: true, message, expected });
  if (raw.crossShard !== undefined) reject('crossShard', `${system} has no shards, so no transfer can cross them`);
  if (raw.route === 'sticky') reject('route', `route sticky needs clusters, and ${system} has none`, 'own or any');
  const accounts = raw.keys === undefined ? undefined : clusters()?.flat();
  if (accounts === undefined) return;
  if (accounts.length < 2) reject('keys', `${system} has only one account here, so there is no choice of accounts`);
  else if (raw.route === 'own' && areNodeAccounts(accounts, nodes))
    reject('route', `in ${system} each node owns one account, so keys already chooses the node to contact`);
}

function resolveTiming(
  document: ScenarioDocument,
  { operations = 100, duration, episodes, warmup, rate, pace }: WorkloadFields,
): Pick<ScenarioWorkload, 'operations' | 'duration' | 'episodes' | 'warmup' | 'rate' | 'pace'> {
  if (pace !== undefined && rate === undefined)
    document.report({
      path: ['workload', 'pace'],
      key: true,
      message: 'the workload has a pace but no rate',
      expected: 'a rate, or think for a closed loop',
    });
  if (episodes !== undefined) return { episodes: resolveEpisodes(document, episodes) };
  const timing = {
    ...(duration === undefined
      ? { operations }
      : { duration: resolvePositiveDuration(document, ['workload', 'duration'], duration) }),
    ...(warmup !== undefined && { warmup: resolveDuration(document, ['workload', 'warmup'], warmup) }),
    ...(rate !== undefined && { rate }),
    ...(pace !== undefined && { pace }),
  };
  const seconds = 'duration' in timing ? timing.duration / 1e9 : operations / (rate ?? Infinity);
  if (seconds + (timing.warmup ?? 0) / 1e9 > MAX_SECONDS)
    document.report({ path: ['workload'], message: 'the workload takes too long', expected: 'at most 100 days' });
  return timing;
}

function resolveEpisodes(document: ScenarioDocument, episodes: readonly string[]): number[] {
  const pathOf = (index: number) => ['workload', 'episodes', index];
  const ends = episodes.map((end, i) => resolvePositiveDuration(document, pathOf(i), end));
  const early = ends.findIndex((end, i) => end <= ends[i - 1]!);
  if (early > 0 && document.isValid(pathOf(early)))
    document.report({
      path: pathOf(early),
      message: `an episode ends at ${episodes[early]}, but the one before it lasts until ${episodes[early - 1]}`,
      expected: 'ascending times from the start of the workload, such as [5s, 10s, 15s]',
    });
  return ends;
}

function resolveMix(document: ScenarioDocument, raw: WorkloadFields, system: AnySystem): Record<string, number> {
  if (raw.reads !== undefined && system.standardMix === undefined)
    document.report({
      path: ['workload', 'reads'],
      key: true,
      message: `${system.name} does not say which operation is a read`,
      expected: 'mix',
    });
  if (raw.mix === undefined && (raw.reads ?? raw.crossShard) !== undefined && system.standardMix !== undefined) {
    const reads = resolveShare(document, ['reads'], raw.reads ?? 0);
    const { read, others } = system.standardMix;
    const sum = Object.values(others).reduce((a, b) => a + b);
    const rest = Object.entries(others).map(([name, weight]) => [name, ((1 - reads) * weight) / sum]);
    return { [read]: reads, ...Object.fromEntries(rest) };
  }
  const required = Object.entries(system.operations).filter(([, { feature }]) => feature === undefined);
  const mix = raw.mix ?? system.defaultMix ?? Object.fromEntries(required.map(([name]) => [name, 1]));
  if (Object.values(mix).every((weight) => weight === 0)) {
    document.report({
      path: ['workload', 'mix'],
      message: 'every weight in the mix is 0',
      expected: 'at least one positive weight',
    });
  }
  return mix;
}

function resolveKeys(document: ScenarioDocument, keys: WorkloadFields['keys'] = 'uniform'): KeyDistribution {
  if (keys === 'uniform') return { zipf: 0 };
  if (keys === 'zipf') return { zipf: 1 };
  if (keys === 'clustered' || (keys !== 'hotspot' && 'clustered' in keys)) {
    const { size = 30, locality = 0.95 } = keys === 'clustered' ? {} : keys.clustered;
    return { clustered: { size, locality: resolveShare(document, ['keys', 'clustered', 'locality'], locality) } };
  }
  if (keys !== 'hotspot' && 'zipf' in keys) return keys;
  const given = keys === 'hotspot' ? {} : keys.hotspot;
  const accounts = resolveShare(document, ['keys', 'hotspot', 'accounts'], given.accounts ?? 0.1);
  const accesses = resolveShare(document, ['keys', 'hotspot', 'accesses'], given.accesses ?? 0.8);
  if (accounts === 0 || accounts === 1) {
    document.report({
      path: ['workload', 'keys', 'hotspot', 'accounts'],
      message: 'a hotspot needs both hot accounts and others',
      expected: 'a share above 0% and below 100%',
    });
  }
  return { hotspot: { accounts, accesses } };
}

/** Converts a share to a fraction. `path` is relative to the workload. */
function resolveShare(document: ScenarioDocument, path: readonly string[], share: Share): number {
  const fraction = typeof share === 'number' ? share : Number.parseFloat(share) / 100;
  if (fraction <= 1) return fraction;
  document.report({
    path: ['workload', ...path],
    message: `${path.at(-1)} is ${typeof share === 'number' ? `${share}, which means ${formatShare(share)}` : share}`,
    expected: 'a percentage up to 100%, or a fraction up to 1',
  });
  return 1;
}

function checkCrossShard(
  document: ScenarioDocument,
  { crossShard = 0, mix, keys }: ScenarioWorkload,
  system: AnySystem,
  clusters: string[][] | undefined,
): void {
  const report = (message: string, expected: string) =>
    document.report({ path: ['workload', 'crossShard'], message, expected });
  const transfers = transferShareOf(mix, system.operations);
  const limit = formatShare(transfers);
  if (keys !== undefined && 'clustered' in keys)
    report('with clustered keys, the communities decide which transfers cross shards', 'a workload without crossShard');
  else if (crossShard > transfers + SHARE_TOLERANCE)
    report(
      `crossShard is ${formatShare(crossShard)} of all operations, but only ${limit} are transfers`,
      `at most ${limit}, or fewer reads`,
    );
  else if (crossShard > 0 && clusters?.length === 1)
    report('there is only one cluster, so no transfer can cross shards', '0%, or more clusters');
  else if (crossShard < transfers - SHARE_TOLERANCE && clusters?.every(({ length }) => length < 2))
    report('no cluster has two accounts, so every transfer crosses shards', `${limit}, or more accounts`);
}

function formatShare(fraction: number): string {
  return `${Number((fraction * 100).toPrecision(6))}%`;
}
