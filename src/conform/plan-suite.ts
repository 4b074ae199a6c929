/** Decides which scenarios `conform` runs: those written in files, and those derived from the operations of a system file. */

import { availableParallelism } from 'node:os';
import type { AppContext } from '../app/context.js';
import type { RunRequest } from '../app/options/run-request.js';
import { ensureDirectoryWritable } from '../app/reports/output-paths.js';
import { MAX_PLANNED_RUNS, type PlannedRun, planRuns } from '../app/run/plan-runs.js';
import { hasDerivedSuite } from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import { SYSTEMS } from '../banks/registry.js';
import type { System } from '../banks/system/system.js';
import { type DerivationOptions, saveDerivedSuite } from '../features/services/conform/derived-scenarios.js';
import { trialsOf } from '../features/services/definition/trials.js';
import { nameTrialSubject } from '../features/services/model/trials.js';
import { countRealTimeJobs } from '../features/services/perform/sessions/shared-run.js';
import type { DerivedSuite } from '../features/services/suite/suite.js';
import { usesStdio } from '../hosts/node-api/transport.js';
import { scenarioNameOf } from '../report/report.js';
import type { Scenario } from '../scenario/scenario.js';
import { withAllCores } from '../support/shared-core.js';
import { type Baseline, readBaseline } from './baseline/baseline-file.js';
import { planRequirements } from './plan-requirements.js';
import type { ConformancePlan, SkipReason } from './report/summary.js';
import { openConformanceScenarios, selectScenarios, testsDetails } from './select-scenarios.js';

/** The plan that reports describe, with all that is known about the derived scenarios. */
interface SuitePlan extends ConformancePlan {
  derived?: DerivedSuite & { seeds: number };
}

export interface PlannedSuite {
  plan: SuitePlan;
  /** The scenarios that will run, in order. `seeds` is the number of runs of one that is derived or tests details. */
  selected: (PlannedRun & { isDerived: boolean; seeds: number | undefined })[];
  /** The titles of the scenarios that `--only` leaves out, or whose operations were not traced. */
  unselected: { name: string; reason: SkipReason }[];
  /** The known failures that this test excuses. */
  baseline: Baseline | undefined;
  /** In place of that, with `--update-baseline`: what the file has so far. */
  outdatedBaseline: Baseline | undefined;
  defaultJobs: number;
  /** How long each trace for the derived scenarios took. */
  traceSeconds: number[];
}

/** A simulated run is cheap enough to try several schedules of each scenario by default. */
export const DEFAULT_SIMULATED_SEEDS = 5;

/** Returns where the scenarios run, and on how many seeds each. */
export function conformanceScopeOf({ sim, seeds }: RunRequest): Pick<ConformancePlan, 'host' | 'seeds'> {
  return sim === true ? { host: 'sim', seeds: seeds ?? DEFAULT_SIMULATED_SEEDS } : { host: 'nats', seeds: seeds ?? 1 };
}

/** Chooses the scenarios of `conform`. A job on workers has the same number of seeds for each. Throws UsageError or ScenarioError. */
export async function planSuite(
  system: System,
  request: RunRequest,
  context: AppContext,
  { isOnWorkers, ...derivation }: DerivationOptions & { isOnWorkers: boolean },
): Promise<PlannedSuite> {
  const { host, seeds: usualSeeds } = conformanceScopeOf(request);
  checkSimulatorOptions(system, request, host);
  const baseline = readBaseline(request, system.inheritsScenariosOf ?? system.name);
  const written = openConformanceScenarios(system);
  if (request.config !== undefined && written.length > 0)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--config')} applies only to derived scenarios, but ${system.name} has scenario files. Set "config" in a system file instead.`,
    );
  // These need the whole suite before any scenario runs.
  const needsWholePlan =
    written.length > 0 ||
    isOnWorkers ||
    (request.seeds ?? 1) > 1 ||
    [request.baseline, request.first, request.only?.[0]].some((one) => one !== undefined);
  const options = needsWholePlan ? { ...derivation, runFirstRaces: undefined } : derivation;
  const suite = hasDerivedSuite(system) ? await saveDerivedSuite(system, request, context, options) : undefined;
  const derived = suite?.scenarios.map(({ scenario }) => scenario) ?? [];
  const seeds = written.length > 0 ? usualSeeds : (request.seeds ?? 1);
  // Derived scenarios and those for details vary the inputs, so further schedules add little to them.
  const fewSeeds = isOnWorkers ? seeds : (request.seeds ?? 1);
  // After an interrupt or a failed trace, the suite may lack the scenarios that the user has named.
  const choice = derivation.signal.aborted || suite?.isDiagnostic ? { ...request, only: undefined } : request;
  const { selected, scenarios, unselected } = selectScenarios(
    system.name,
    written,
    choice,
    context.env,
    derived,
    suite?.unsharedTitles,
  );
  if (selected.length * seeds > MAX_PLANNED_RUNS)
    throw new UsageError(
      (nameOf) => `${nameOf('--seeds')} ${seeds} would start more than ${MAX_PLANNED_RUNS} runs. Use fewer seeds.`,
    );
  const userNodes = findUserNodes(system, request);
  const spec = written.length > 0 ? system.spec : selectClaims(derived[0]);
  const { unobserved = [] } = suite ?? {};
  const whyUnobserved: SkipReason = suite?.isOutOfTime ? 'for' : 'only';
  const listed = [...scenarios, ...unobserved.map(({ name }) => ({ name, skipped: whyUnobserved }))];
  const plan: SuitePlan = { system: system.name, spec, userNodes, host, seeds, scenarios: listed };
  const runs = planRuns(selected, request, context, { isRemote: isOnWorkers });
  const transport = runs[0].scenario.nodes.some(({ run }) => usesStdio(run)) ? 'stdio' : 'nats';
  plan.requirements = planRequirements(system, written).filter((one) => (one.transport ?? transport) === transport);
  plan.comparison = planComparison(system, [...written, ...derived], unobserved);
  if (suite !== undefined) plan.derived = { ...suite, seeds: fewSeeds };
  const details = written.filter(testsDetails);
  if (details.length > 0 && fewSeeds < seeds) plan.oneSeed = details.map(({ file }) => scenarioNameOf(file));
  return {
    plan,
    traceSeconds: suite?.traceSeconds ?? [],
    unselected: [
      ...unselected.map((name) => ({ name, reason: 'only' as const })),
      ...unobserved.map(({ title }) => ({ name: title, reason: whyUnobserved })),
    ],
    defaultJobs: countDefaultJobs(host, selected, suite, request),
    baseline: request.updateBaseline ? undefined : baseline,
    outdatedBaseline: request.updateBaseline ? baseline : undefined,
    selected: runs.map((run, i) => ({
      ...run,
      isDerived: derived.includes(selected[i]),
      seeds: derived.includes(selected[i]) || details.includes(selected[i]) ? fewSeeds : undefined,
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

function countDefaultJobs(
  host: ConformancePlan['host'],
  selected: readonly Scenario[],
  suite: DerivedSuite | undefined,
  { checkers }: RunRequest,
): number {
  if (host === 'sim') return withAllCores(availableParallelism);
  // A checker that is an object, and not a file name, cannot move to a worker process.
  const canOverlap = suite?.isTraced && checkers.every((checker) => typeof checker === 'string');
  return canOverlap ? Math.min(...selected.map(countRealTimeJobs)) : 1;
}

/** Lists the operations that each scenario with trials compares. Returns undefined if no scenario has trials. */
function planComparison(
  { spec }: System,
  all: readonly Scenario[],
  unobserved: NonNullable<DerivedSuite['unobserved']>,
): ConformancePlan['comparison'] {
  const scenarios = all.flatMap((scenario) => {
    const { file } = scenario;
    const trials = trialsOf(scenario);
    if (trials === undefined) return [];
    const tested = [...trials.races, ...trials.breaks.map((step) => [step])];
    const subjects = tested.map((steps) => nameTrialSubject(steps.map(({ operation }) => operation)));
    return { name: scenarioNameOf(file), subjects };
  });
  if (scenarios.length === 0) return undefined;
  const others = unobserved.map(({ name, subject }) => ({ name, subjects: [subject] }));
  return {
    settings: spec.compare || {},
    scenarios: [...scenarios, ...others],
    isWholeSuite: scenarios.length === all.length,
  };
}

/** Leaves out the checks and guarantees of other configurations, such as a bank's other levels. */
function selectClaims({ definition: { spec }, checks }: Scenario): ConformancePlan['spec'] {
  const isOff = (check: string) => spec.checks.includes(check) && checks.every(({ name }) => name !== check);
  return {
    checks: spec.checks.filter((check) => !isOff(check)),
    promises: (spec.promises ?? []).filter(({ rules }) => !rules.every((rule) => isOff(rule.split('/')[0]))),
  };
}
