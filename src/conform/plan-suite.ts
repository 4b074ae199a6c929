/** Decides which scenarios `conform` runs: those written in files, and those that a feature derives from a system file. */

import { availableParallelism } from 'node:os';
import type { AppContext } from '../app/context.js';
import { type EdgeFile, edgeOptionsOf, listEdgeFiles, saveEdgeFile } from '../app/edge-files.js';
import type { RunRequest } from '../app/options/run-request.js';
import { ensureDirectoryWritable } from '../app/reports/output-paths.js';
import { MAX_PLANNED_RUNS, type PlannedRun, planRuns } from '../app/run/plan-runs.js';
import { hasDerivedSuite } from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import { SYSTEMS } from '../banks/registry.js';
import { usesStdio } from '../hosts/node-api/transport.js';
import { scenarioNameOf } from '../report/report.js';
import { listEdgeOmissions } from '../scenario/edges/derive-edges.js';
import type { Scenario } from '../scenario/scenario.js';
import { withAllCores } from '../support/processes/shared-core.js';
import type { System } from '../system/system.js';
import { type Baseline, readBaseline } from './baseline/baseline-file.js';
import { planRequirements } from './plan-requirements.js';
import type { ConformancePlan, SkipReason } from './report/summary.js';
import {
  ensureSettingsApply,
  openConformanceScenarios,
  selectScenarios,
  testsDetails,
  whyUnwanted,
} from './select-scenarios.js';

export interface PlannedSuite {
  plan: ConformancePlan;
  /** The scenarios that will run, in order. */
  selected: SelectedScenario[];
  /** The titles of the scenarios that `--only` leaves out, or whose operations were not traced. */
  unselected: { name: string; reason: SkipReason }[];
  /** The known failures that this test excuses. */
  baseline: Baseline | undefined;
  /** In place of that, with `--update-baseline`: what the file has so far. */
  outdatedBaseline: Baseline | undefined;
  defaultJobs: number;
  /** False if nothing could check a generated scenario. */
  hasRules: boolean;
}

export interface SelectedScenario extends PlannedRun {
  isDerived: boolean;
  /** The number of its runs. */
  seeds: number;
}

/** What a suite is planned from, unless scenarios are derived too. */
export interface SuiteFiles {
  written: Scenario[];
  /** The edge scenarios among those. One is saved only if it runs. */
  edges: EdgeFile[];
  baseline: Baseline | undefined;
}

/** The scenarios that follow the written ones. */
export interface Derivation {
  scenarios: readonly Scenario[];
  /** Those that were not derived, because the user did not ask for them or the time was over. */
  unobserved: readonly { name: string; title: string; reason: SkipReason }[];
  /** The titles of those that are left out because their operations share no data. */
  unsharedTitles: readonly string[] | undefined;
  /** Whether the suite may lack scenarios that the user has named, as after an interrupt. */
  isPartial: boolean;
}

/**
 * A simulated run is cheap enough to try several schedules of each scenario. A bank has many scenarios, and further seeds of them
 * kill none of its mutants that the first two spare.
 */
export const DEFAULT_SIMULATED_SEEDS = { bank: 2, other: 5 };

function hostOf({ sim }: RunRequest): ConformancePlan['host'] {
  return sim === true ? 'sim' : 'nats';
}

function countUsualSeeds(system: System, { sim, seeds }: RunRequest): number {
  const isBank = system.specifications !== undefined;
  return seeds ?? (sim === true ? DEFAULT_SIMULATED_SEEDS[isBank ? 'bank' : 'other'] : 1);
}

/** Validates the request, and reads the scenario files and the baseline. Throws UsageError or ScenarioError. */
export function readSuiteFiles(system: System, request: RunRequest): SuiteFiles {
  checkSimulatorOptions(system, request, hostOf(request));
  const baseline = readBaseline(request, system.inheritsScenariosOf ?? system.name);
  ensureSettingsApply(system, request);
  const edges = listEdgeFiles(system, request);
  return { written: openConformanceScenarios(system, request, edges), edges, baseline };
}

/** Chooses the scenarios of `conform`. A job on workers has the same number of seeds for each. Throws UsageError. */
export function planSuite(
  system: System,
  request: RunRequest,
  context: AppContext,
  { written, edges, baseline, isOnWorkers, derivation }: SuiteFiles & { isOnWorkers: boolean; derivation?: Derivation },
): PlannedSuite {
  const host = hostOf(request);
  const { scenarios: derived = [], unobserved = [] } = derivation ?? {};
  const seeds = written.length > 0 ? countUsualSeeds(system, request) : (request.seeds ?? 1);
  // Derived scenarios and those for details vary the inputs, so further schedules add little to them.
  const fewSeeds = isOnWorkers ? seeds : (request.seeds ?? 1);
  const choice = derivation?.isPartial ? { ...request, only: undefined } : request;
  const { selected, scenarios, unselected } = selectScenarios(
    system.name,
    written,
    choice,
    context.env,
    derived,
    derivation?.unsharedTitles,
  );
  if (selected.length * seeds > MAX_PLANNED_RUNS)
    throw new UsageError(
      (nameOf) => `${nameOf('--seeds')} ${seeds} would start more than ${MAX_PLANNED_RUNS} runs. Use fewer seeds.`,
    );
  const userNodes = findUserNodes(system, request);
  const spec = written.length > 0 ? system.spec : selectClaims(derived[0]);
  const listed = [...scenarios, ...unobserved.map(({ name, reason }) => ({ name, skipped: reason }))];
  const plan: ConformancePlan = { system: system.name, spec, userNodes, host, seeds, scenarios: listed };
  const runs = planRuns(selected, request, context, { isRemote: isOnWorkers });
  for (const edge of edges) if (selected.some(({ file }) => file === edge.file)) saveEdgeFile(edge);
  const transport = runs[0].scenario.nodes.some(({ run }) => usesStdio(run)) ? 'stdio' : 'nats';
  plan.requirements = planRequirements(system, written).filter((one) => (one.transport ?? transport) === transport);
  const edgeOmissions = listEdgeOmissions(system, edgeOptionsOf(request));
  if (edgeOmissions.length > 0) plan.edgeOmissions = edgeOmissions;
  if (derivation) plan.derived = { scenarios: derived.map(({ file }) => scenarioNameOf(file)), seeds: fewSeeds };
  const details = written.filter(testsDetails);
  if (details.length > 0 && fewSeeds < seeds) plan.oneSeed = details.map(({ file }) => scenarioNameOf(file));
  return {
    plan,
    unselected: [
      ...unselected.map((name) => ({ name, reason: whyUnwanted(request) })),
      ...unobserved.map(({ title, reason }) => ({ name: title, reason })),
    ],
    defaultJobs: host === 'sim' ? withAllCores(availableParallelism) : 1,
    hasRules: true,
    baseline: request.updateBaseline ? undefined : baseline,
    outdatedBaseline: request.updateBaseline ? baseline : undefined,
    selected: runs.map((run, i) => ({
      ...run,
      isDerived: derived.includes(selected[i]),
      seeds: derived.includes(selected[i]) || details.includes(selected[i]) ? fewSeeds : seeds,
    })),
  };
}

/** Throws UsageError for an option that needs the simulator, or a folder that cannot be written. */
function checkSimulatorOptions(system: System, request: RunRequest, host: ConformancePlan['host']): void {
  if (host !== 'sim' && request.shrinkTimeout !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--shrink-timeout')} requires ${nameOf('--sim')}, because only simulated runs can be shrunk.`,
    );
  if (request.saveFailures !== undefined) {
    if (host !== 'sim' && !hasDerivedSuite(system))
      throw new UsageError(
        (nameOf) =>
          `${nameOf('--save-failures')} requires ${nameOf('--sim')}, because only a simulated run can be repeated exactly.`,
      );
    ensureDirectoryWritable(request.saveFailures, '--save-failures');
  }
}

/** Returns which nodes run the user's program, rather than the reference program of a built-in system. */
function findUserNodes(system: System, request: RunRequest): ConformancePlan['userNodes'] {
  if (request.mix === true) return 'first';
  const builtIn = SYSTEMS[system.inheritsScenariosOf ?? system.name];
  const isReference = system.node === undefined && builtIn !== undefined && system.program === builtIn.program;
  return request.node === undefined && isReference ? 'none' : 'all';
}

/** Leaves out the checks and guarantees of other configurations, such as a bank's other levels. */
function selectClaims({ definition: { spec }, checks }: Scenario): ConformancePlan['spec'] {
  const isOff = (check: string) => spec.checks.includes(check) && checks.every(({ name }) => name !== check);
  return {
    checks: spec.checks.filter((check) => !isOff(check)),
    promises: (spec.promises ?? []).filter(({ rules }) => !rules.every((rule) => isOff(rule.split('/')[0]))),
  };
}
