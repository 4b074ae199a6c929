/** Plans a suite with the scenarios that are derived from the operations of a system file. */

import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { type Derivation, type PlannedSuite, planSuite, readSuiteFiles } from '../../../conform/plan-suite.js';
import { whyUnwanted } from '../../../conform/select-scenarios.js';
import { scenarioNameOf } from '../../../report/report.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { System } from '../../../system/system.js';
import { trialsOf } from '../definition/trials.js';
import { nameTrialSubject } from '../model/trials.js';
import { countRealTimeJobs } from '../perform/sessions/shared-run.js';
import type { ComparisonPlan } from '../report/comparison.js';
import type { DerivedSuite } from '../suite/suite.js';
import { type DerivationOptions, saveDerivedSuite } from './derived-scenarios.js';

export interface PlannedDerivedSuite extends PlannedSuite {
  derived: DerivedSuite;
  /** How long each trace for the derived scenarios took. */
  traceSeconds: number[];
  /** Absent if no scenario has trials. */
  comparison: ComparisonPlan | undefined;
}

/** Traces the operations, and saves the scenarios. Throws UsageError or ScenarioError. */
export async function planDerivedSuite(
  system: System,
  request: RunRequest,
  context: AppContext,
  { isOnWorkers, ...options }: DerivationOptions & { isOnWorkers: boolean },
): Promise<PlannedDerivedSuite> {
  const files = readSuiteFiles(system, request);
  // These need the whole suite before any scenario runs.
  const needsWholePlan =
    files.written.length > 0 ||
    isOnWorkers ||
    (request.seeds ?? 1) > 1 ||
    [request.baseline, request.first, request.only?.[0], request.lastFailed].some((one) => one !== undefined);
  const runFirstRaces = needsWholePlan ? undefined : options.runFirstRaces;
  const derived = await saveDerivedSuite(system, request, context, { ...options, runFirstRaces });
  const { unobserved = [], unsharedTitles, traceSeconds } = derived;
  const derivation: Derivation = {
    scenarios: derived.scenarios.map(({ scenario }) => scenario),
    unobserved: unobserved.map((one) => ({ ...one, reason: derived.isOutOfTime ? 'for' : whyUnwanted(request) })),
    unsharedTitles,
    isPartial: options.signal.aborted || derived.isDiagnostic === true,
  };
  const suite = planSuite(system, request, context, { ...files, isOnWorkers, derivation });
  return {
    ...suite,
    defaultJobs: countDefaultJobs(suite, derived, request),
    hasRules: derived.comparison !== 'alone',
    derived,
    traceSeconds,
    comparison: planComparison(system, [...files.written, ...derivation.scenarios], unobserved),
  };
}

function countDefaultJobs(suite: PlannedSuite, { isTraced }: DerivedSuite, { checkers }: RunRequest): number {
  // A checker that is an object, and not a file name, cannot move to a worker process.
  const canOverlap = suite.plan.host !== 'sim' && isTraced && checkers.every((checker) => typeof checker === 'string');
  return canOverlap
    ? Math.min(...suite.selected.map(({ scenario }) => countRealTimeJobs(scenario)))
    : suite.defaultJobs;
}

/** Lists the operations that each scenario with trials compares. Returns undefined if no scenario has trials. */
function planComparison(
  { spec }: System,
  all: readonly Scenario[],
  unobserved: NonNullable<DerivedSuite['unobserved']>,
): ComparisonPlan | undefined {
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
