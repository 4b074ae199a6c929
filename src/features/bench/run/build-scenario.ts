import { applyDeploymentFlags, flagProblemError, parseMapFlag } from '../../../app/options/deployment-settings.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { OWN_SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { systemReference } from '../../../run/open-system.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError, type ScenarioProblem } from '../../../scenario/scenario-error.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import type { System } from '../../../system/system.js';
import type { BenchFlags } from './bench-flags.js';
import { buildBenchWorkload, distributionOf, presetNameOf } from './build-workload.js';

/** Amounts are at most 10, so even a hot account rarely runs out. */
const INITIAL_BALANCE = 1_000_000;
/** The planner needs several transfers per account to find the communities, and a preset has only so many. */
const CLUSTERED_ITEMS = 900;
/** The default numbers of nodes. A sharded system gets three clusters of three. */
const NODE_COUNTS = { sharded: 9, unsharded: 3 };

/** Builds the scenario that `bench` runs, before the request's overrides. Throws UsageError with a message that names the flag at fault. */
export function buildBenchScenario(nameOrPath: string, flags: BenchFlags): Scenario {
  const system = resolveSystemArgument(nameOrPath);
  const systemName = system.name;
  if (flags.reshard === true && system.spec.migration === undefined) {
    const able = Object.values(SYSTEMS).filter(({ spec }) => spec.migration !== undefined);
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--reshard')} needs a system that can migrate accounts, but ${systemName} cannot. Use ${able.map(({ name }) => name).join(' or ')}.`,
    );
  }
  const isClustered = system.groups !== undefined && distributionOf(flags) === 'clustered';
  const defaults = {
    ...(takesInitialBalance(system, flags) && { initialBalance: INITIAL_BALANCE }),
    ...(isClustered && hasConfigKey(system, 'items') && { items: CLUSTERED_ITEMS }),
  };
  const defaultCount = system.spec.members?.count ?? NODE_COUNTS[system.groups === undefined ? 'unsharded' : 'sharded'];
  const base = {
    scenario: `${systemName} benchmark (${presetNameOf(flags)})`,
    system: systemReference(system),
    ...applyDeploymentFlags(defaultCount, defaults, flags),
  };

  // The workload depends on the number of clusters, which only a resolved configuration shows.
  const { config, nodes } = parseBuiltScenario({ ...base, workload: {} }, flags, system);
  const groups = system.groups?.(
    config,
    nodes.map(({ id }) => id),
  );
  const single = Object.keys(groups ?? {}).length === 1 ? 'there is only one (see --nodes)' : undefined;
  if (system.standardMix === undefined && flags.readOnly !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--read-only')} does not apply, because ${systemName} does not say which operation is a read.`,
    );
  const hasAccounts =
    Object.keys(
      system.accounts(
        config,
        nodes.map(({ id }) => id),
      ),
    ).length > 0;
  if (!hasAccounts && distributionOf(flags) !== 'uniform')
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--distribution')} and ${nameOf('--zipf-exponent')} choose accounts, but ${systemName} has none.`,
    );
  const workload = buildBenchWorkload(flags, groups === undefined ? `${systemName} is not sharded` : single);
  if (system.standardMix === undefined) delete workload.reads;
  const faults = (flags.faults ?? []).map((text) => parseMapFlag('--fault', text, 'at: 8s, for: 1s, crash: n1'));
  return parseBuiltScenario({ ...base, workload, ...(faults.length > 0 && { faults }) }, flags, system);
}

/** A user's system may have no such key, and `balances` excludes it. */
function takesInitialBalance(system: System, { config = [] }: BenchFlags): boolean {
  return hasConfigKey(system, 'initialBalance') && !config.some((setting) => /\bbalances\b/.test(setting));
}

function hasConfigKey({ configSchema }: System, key: string): boolean {
  return Object.hasOwn((configSchema as { properties?: object }).properties ?? {}, key);
}

/** The user never saw the scenario's text, so its errors are reported against the flags. */
function parseBuiltScenario(document: Record<string, unknown>, flags: BenchFlags, system: System): Scenario {
  const text = formatScenarioYaml(document, []);
  try {
    return parseScenario(text, 'the benchmark', OWN_SCENARIO_CONTEXT, system);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const [problem] = error.problems as [ScenarioProblem];
    const lines = text.split('\n');
    const faultsLine = lines.indexOf('faults:') + 1;
    if (faultsLine === 0 || problem.line < faultsLine) throw flagProblemError(flagAt(lines, problem, flags), problem);
    throw flagProblemError('--fault', problem, flags.faults![Math.max(0, problem.line - faultsLine - 1)]);
  }
}

/** The flags that set each key of the scenario. */
const FLAGS_BY_KEY: Readonly<Record<string, string>> = {
  count: '--nodes',
  mutant: '--mutant',
  clients: '--clients',
  operations: '--transactions',
  duration: '--duration',
  warmup: '--warmup',
  rate: '--tps',
  reads: '--read-only',
  crossShard: '--cross-shard',
  keys: '--distribution',
  zipf: '--zipf-exponent',
  reshard: '--reshard',
  imbalance: '--imbalance',
  maxMoves: '--max-moves',
  minGain: '--min-gain',
};

/** Returns the flag behind a position in the scenario, which has one line for each top-level key. */
function flagAt(lines: readonly string[], { line, column }: ScenarioProblem, flags: BenchFlags): string {
  const text = lines[line - 1] ?? '';
  if (text.startsWith('config:')) return flags.config === undefined ? '--nodes' : '--config';
  const keys = [...text.matchAll(/(\w+):/g)].filter(({ index }) => index < column);
  const key = keys.at(-1)?.[1] ?? '';
  if (key === 'keys' && flags.zipfExponent !== undefined) return '--zipf-exponent';
  return FLAGS_BY_KEY[key] ?? 'these flags cannot be combined';
}
