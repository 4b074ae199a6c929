import { parseIntegerFlag } from '../../../app/options/numbers.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { MAX_SCENARIO_CLIENTS } from '../../../scenario/schema/workload.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { FAULTS } from '../../../system/faults/registry.js';
import { CONSISTENCY_MODELS } from '../workloads/consistency-models.js';
import { parseNodeFlags } from './node-flags.js';
import type { MaelstromFlags } from './test-flags.js';

export const listNemesisNames = (): string[] => ['kill', ...(FAULTS.nemesis!.schema as { enum: string[] }).enum].sort();

/** How long Maelstrom waits before its final reads. */
const RECOVERY = '10s';

/** Converts the flags of `maelstrom test` to the document of a scenario. Throws UsageError. */
export function buildMaelstromScenario(flags: MaelstromFlags, command: readonly string[]): ScenarioFields {
  const { workload } = flags;
  const workloads = Object.keys(SYSTEMS).filter((name) => SYSTEMS[name]!.spec.maelstrom === true);
  if (!workloads.includes(workload)) throw unknownValueError('workload', workload, workloads.sort());
  const nodes = parseNodeFlags(flags);
  const nodeCount = 'count' in nodes ? nodes.count : nodes.ids.length;
  const latencyMs = parseNumber('--latency', flags.latency, 0);
  const config = buildConfig(flags);
  const faults = buildFaults(flags, nodeCount);
  const limits = {
    // Maelstrom's lin-kv clients give up sooner than its others.
    ...(workload === 'lin-kv' && { timeout: formatMs(Math.max(1000, 10 * latencyMs)) }),
    // Only a workload that reads a final state has something to wait for.
    ...((SYSTEMS[workload]!.finalRead?.operations.length ?? 0) > 0 && { recovery: RECOVERY }),
  };
  return {
    scenario: `maelstrom ${workload}`,
    system: workload,
    nodes: { ...nodes, run: { command } },
    ...(Object.keys(config).length > 0 && { config }),
    ...buildLoad(flags, nodeCount),
    ...(latencyMs > 0 && { network: { delay: buildDelay(latencyMs, flags.latencyDist) } }),
    ...(faults.length > 0 && { faults }),
    ...(flags.availability !== undefined && { targets: { availability: parseAvailability(flags.availability) } }),
    ...(Object.keys(limits).length > 0 && { limits }),
  };
}

function buildLoad({ concurrency, rate, timeLimit }: MaelstromFlags, nodeCount: number): ScenarioFields {
  const duration = formatMs(1000 * parseNumber('--time-limit', timeLimit, 0.001));
  const clients = concurrency === undefined ? {} : { clients: parseConcurrency(concurrency, nodeCount) };
  const perSecond = parseNumber('--rate', rate, 0);
  return perSecond === 0 ? { steps: [{ wait: duration }] } : { workload: { ...clients, rate: perSecond, duration } };
}

function parseConcurrency(text: string, nodeCount: number): number {
  const [, digits, perNode] = /^(\d+)(n?)$/.exec(text) ?? [];
  const clients = Number(digits) * (perNode === 'n' ? nodeCount : 1);
  if (clients >= 1 && clients <= MAX_SCENARIO_CLIENTS) return clients;
  throw new UsageError(
    `--concurrency must give 1 to ${MAX_SCENARIO_CLIENTS} clients, as a number such as 10 or a number per node such as 2n, but got "${text}".`,
  );
}

function buildDelay(meanMs: number, distribution: MaelstromFlags['latencyDist']): unknown {
  if (distribution === 'constant') return formatMs(meanMs);
  return distribution === 'uniform' ? { uniform: ['0ms', formatMs(2 * meanMs)] } : { exponential: formatMs(meanMs) };
}

/** As in Maelstrom, a setting that the workload does not use is validated and then ignored. */
function buildConfig(flags: MaelstromFlags): ScenarioFields {
  const count = (flag: string, text: string | undefined) =>
    text === undefined ? undefined : parseIntegerFlag(flag, text, 1);
  const given = {
    topology: flags.topology,
    consistencyModels: flags.consistencyModels === undefined ? undefined : parseModels(flags.consistencyModels),
    keyCount: count('--key-count', flags.keyCount),
    maxTxnLength: count('--max-txn-length', flags.maxTxnLength),
    maxWritesPerKey: count('--max-writes-per-key', flags.maxWritesPerKey),
  };
  const { properties = {} } = SYSTEMS[flags.workload]!.configSchema as { properties?: object };
  return Object.fromEntries(Object.entries(given).filter(([key, value]) => value !== undefined && key in properties));
}

function parseModels(text: string): string[] {
  const models = splitList(text);
  const unknown = models.length === 0 ? text : models.find((model) => !CONSISTENCY_MODELS.includes(model));
  if (unknown !== undefined) throw unknownValueError('consistency model', unknown, CONSISTENCY_MODELS);
  return models;
}

function buildFaults({ nemesis = '', nemesisInterval }: MaelstromFlags, nodeCount: number): ScenarioFields[] {
  const interval = formatMs(1000 * parseNumber('--nemesis-interval', nemesisInterval, 0.001));
  const faults = splitList(nemesis).map((name) => {
    if (!listNemesisNames().includes(name)) throw unknownValueError('nemesis', name, listNemesisNames());
    return name === 'kill' ? 'crash' : name;
  });
  // Maelstrom accepts partitions of a single node, which cut nothing.
  return [...new Set(faults)]
    .filter((fault) => fault !== 'partition' || nodeCount > 1)
    .map((fault) => ({ nemesis: fault, interval }));
}

/** Returns a note if the scenario lacks the partitions that the flags ask for. The run itself cannot know of them. */
export function noteOmittedPartitions({ nemesis = '' }: MaelstromFlags, { faults = [] }: ScenarioFields): string[] {
  const isKept = (faults as ScenarioFields[]).some((fault) => fault.nemesis === 'partition');
  if (isKept || !splitList(nemesis).includes('partition')) return [];
  return ['the partition nemesis never fired, because a single node cannot be partitioned'];
}

function parseAvailability(text: string): number {
  const share = text === 'total' ? 1 : parseDecimal(text);
  if (share <= 1) return share;
  throw new UsageError(`--availability must be total or a number from 0 to 1, but got "${text}".`);
}

const MAX_NUMBER = 1_000_000;

function parseNumber(flag: string, text: string, min: number): number {
  const value = parseDecimal(text);
  if (value >= min && value <= MAX_NUMBER) return value;
  throw new UsageError(`${flag} must be a number from ${min} to ${MAX_NUMBER}, without a unit, but got "${text}".`);
}

/** Returns NaN unless the text is a decimal number without a sign. */
function parseDecimal(text: string): number {
  return /^(\d+\.?\d*|\.\d+)(e-?\d+)?$/i.test(text) ? Number(text) : Number.NaN;
}

export function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((item) => item !== '');
}

function formatMs(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : formatScenarioDuration(Math.round(ms * 1e6));
}
