import type { CliConsole } from '../../cli/console.js';
import type { ProgramFlags } from '../../cli/flags/program-flags.js';
import { scenarioNameOf } from '../../report/conformance/conformance-run.js';
import type { ConformanceScenario, SkipReason } from '../../report/conformance/summary.js';
import { openScenario } from '../../run/open-scenario.js';
import { findUnsupportedFault } from '../../run/unsupported-faults.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { System } from '../../system-api/system.js';
import { parseIntegerFlag } from '../options/numbers.js';
import type { PlannedRun } from '../run/execute-runs.js';
import { chooseHost, type HostFlags } from '../run/host-choice.js';
import { createScenarioOverride } from '../run/scenario-overrides.js';
import { inheritedScenarioFiles, referenceScenarioFiles, scenarioFilesOf } from '../scenario-files.js';
import { UsageError } from '../usage-error.js';

export interface SelectionFlags extends HostFlags, ProgramFlags {
  first?: string;
}

/** Returns the scenarios that every correct node of a system must pass. Throws UsageError or ScenarioError. */
export function openConformanceScenarios(system: System): Scenario[] {
  if (system.file === undefined) return referenceScenarioFiles(system.name).map((file) => openScenario(file));
  // Several systems may share a folder.
  const own = scenarioFilesOf(system)
    .map((file) => openScenario(file))
    .filter(({ definition, expect }) => definition === system && !('fail' in expect));
  return [...inheritedScenarioFiles(system).map((file) => openScenario(file, system)), ...own];
}

/**
 * Selects the scenarios among `candidates` that will run, starting with those that have the fewest operations,
 * faults and nodes. Those that need an optional feature come last. `scenarios` also lists the others, each with its
 * reason. Throws UsageError if none can run.
 */
export function selectScenarios(
  system: string,
  candidates: readonly Scenario[],
  flags: SelectionFlags,
  env: CliConsole['env'],
): { selected: PlannedRun[]; scenarios: ConformanceScenario[] } {
  const maxCount = flags.first === undefined ? Infinity : parseIntegerFlag('--first', flags.first, 1);
  const references = [...candidates].sort(
    (a, b) => (a.features?.length ?? 0) - (b.features?.length ?? 0) || estimateEffort(a) - estimateEffort(b),
  );
  const withUserPrograms = createScenarioOverride(flags);
  const selected: PlannedRun[] = [];
  const scenarios = references.map((reference): ConformanceScenario => {
    const name = scenarioNameOf(reference.file);
    const skipped = whyUnsupported(reference, flags, env) ?? (selected.length < maxCount ? undefined : 'first');
    if (skipped !== undefined) return { name, skipped };
    const scenario = withUserPrograms(reference);
    selected.push({ scenario, hostChoice: chooseHost(scenario, flags, env) });
    return { name, number: selected.length };
  });
  if (selected.length === 0)
    throw new UsageError(`found no reference scenario of ${system} that can run here, so nothing would be tested.`);
  return { selected, scenarios };
}

function estimateEffort({ workload, steps = [], faults, nodes }: Scenario): number {
  return (workload?.operations ?? steps.length) + 30 * faults.length + 3 * nodes.length;
}

/** Returns why the scenario cannot run on the host that the flags select, or undefined if it can. */
function whyUnsupported(scenario: Scenario, flags: HostFlags, env: CliConsole['env']): SkipReason | undefined {
  // Without its faults and its `host` key, a scenario can run anywhere.
  const host = chooseHost({ ...scenario, host: 'any', faults: [] }, flags, env);
  if (host.kind === 'sim')
    return scenario.host === 'nats' || findUnsupportedFault('sim', scenario) !== undefined ? 'broker-only' : undefined;
  if (scenario.host === 'sim') return 'simulation-only';
  return host.broker !== 'embedded' && findUnsupportedFault('server', scenario) !== undefined
    ? 'unsupported-fault'
    : undefined;
}
