/**
 * Runs the selected scenarios of a suite, and reports each verdict as soon as it is known.
 *
 * A scenario runs once for each seed, and is numbered from 1. A finished run passes four stages. The simulation guard may repeat
 * it, to test that the simulation is deterministic. The seed merger holds it back while its verdict depends on other runs, as when
 * only another seed can show that a transfer ever succeeds. An edge scenario that is still undecided is dropped if other runs
 * make up for it. The collector then calls the hooks, and keeps it for the summary.
 */

import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Obligation } from '../../checkers/base/obligation.js';
import { findExpiredLimit, findFlood } from '../../checkers/evidence/calls/operations.js';
import type { AppContext } from '../app/context.js';
import { EXIT } from '../app/exit-code.js';
import type { RunRequest } from '../app/options/run-request.js';
import { type ConformanceRun, hasOnlyWarning, measureCoverage } from '../app/run/conformance-run.js';
import type { FinishedRun, RunExecutor, RunObserver } from '../app/run/execute-runs.js';
import { describeInterruptedRun } from '../app/run/interrupted-run.js';
import { type PlannedRun, planSeeds } from '../app/run/plan-runs.js';
import type { History } from '../history/history.js';
import type { Report } from '../report/report.js';
import { authorOf } from '../run/scenario-author.js';
import { findUnsupportedFeature } from '../run/unsupported-features.js';
import { isPeer } from '../scenario/scenario.js';
import { isDrivenBySection } from '../scenario/section.js';
import { compareWithBaseline } from './baseline/apply-baseline.js';
import { failsConformance } from './conclusion.js';
import type { ConformanceResults, ConformHooks } from './conform-hooks.js';
import { createEdgeFilter, isEdgeOfUnknownDesign } from './edge-filter.js';
import type { PlannedSuite } from './plan-suite.js';
import { describeUnsupportedFeature, SKIP_REASONS } from './report/render-summary.js';
import { type SkipReason, summarizeConformance } from './report/summary.js';
import { createSeedMerger, type RunGroup } from './seed-merger.js';
import { testsDetails } from './select-scenarios.js';
import { type CountedRun, setAsideShoulds } from './should-expectations.js';
import { createSimulationGuard, type SimulationGuard } from './simulation-guard.js';
import { createTimeEstimate } from './time-estimate.js';

export interface SuiteRunOptions {
  request: RunRequest;
  /** Its work is interrupted by `signal`. */
  context: AppContext;
  signal: AbortSignal;
  hooks: ConformHooks;
  /** The value of `performance.now()` after which no further scenario starts. */
  deadline: number;
}

/** How the runs of a suite are ordered, and what they share. */
export interface Schedule {
  /** Whether a run may be reported before earlier ones. */
  isUnordered: boolean;
  /** The expected cost of each selected scenario, in any unit. */
  costs: readonly number[];
  /** Executes the runs as `executeRuns` does. */
  execute(execution: SuiteExecution): Promise<{ isCutShort: boolean }>;
  /** Called after the last run. `isSound` is false if the suite was interrupted, or could not run. Returns what the suite has not met. */
  finish(isSound: boolean, guard: SimulationGuard): Promise<Obligation[]>;
}

export interface SuiteExecution {
  planned: readonly SuiteRun[];
  jobs: number | RunExecutor;
  request: RunRequest;
  context: AppContext;
  observer: RunObserver;
  guard: SimulationGuard;
}

export interface FinishedSuite {
  results: ConformanceResults;
  /** The runs that only gave a warning, which `results.runs` leaves out. */
  warnings: ConformanceRun[];
  /** The exit code of each run. */
  codes: number[];
  guard: SimulationGuard;
  /** The requirements on the suite as a whole that it has not met. */
  obligations: Obligation[];
  /** True if a flood has stopped the suite. */
  hasFlooded: boolean;
}

/** One seed of a scenario. `number` identifies the scenario. */
export type SuiteRun = PlannedRun & Pick<ConformanceRun, 'number' | 'seeds'>;

export async function runSuite(
  suite: PlannedSuite,
  options: SuiteRunOptions,
  schedule: Schedule,
): Promise<FinishedSuite> {
  const { request, context, hooks, signal, deadline } = options;
  const { isUnordered, costs } = schedule;
  const { plan, selected, baseline } = suite;
  // A check that the user adds must run somewhere.
  const hasGeneralScenario = !selected.every(({ scenario }) => testsDetails(scenario));
  const planned: SuiteRun[] = selected.flatMap((run, i) =>
    planSeeds(run, run.seeds).map((one) => ({
      ...one,
      number: i + 1,
      seeds: run.seeds,
      keepsOwnChecks: hasGeneralScenario && testsDetails(run.scenario),
    })),
  );
  const groups = groupScenarios(selected, isUnordered);
  const groupOf = ({ index }: FinishedRun) => groups[planned[index].number - 1];
  const toRun = (finished: CountedRun) => toConformanceRun(finished, planned[finished.index]);
  const withoutShoulds = (finished: FinishedRun) => setAsideShoulds(finished, plan.requirements);
  const remote = hooks.distribute?.(selected, plan.seeds);
  const guard = createSimulationGuard(planned, remote?.checkMachine);
  const collector = createRunCollector(suite, toRun, isUnordered, context, hooks);
  // The page of a single run shows the logs in its folder.
  const keepsPassedRuns = plan.host !== 'sim' || request.flags.out !== undefined || planned.length === 1;
  const isEdge = ({ index }: FinishedRun) => isEdgeOfUnknownDesign(planned[index].scenario);
  const edgeFilter = createEdgeFilter(isEdge, {
    keep: (finished) =>
      collector.add(keepsPassedRuns || groupOf(finished).id === 'derived' ? finished : discardIfPassed(finished)),
    drop: collector.drop,
  });
  const seedMerger = createSeedMerger(groupOf, edgeFilter.add);
  const estimate = createTimeEstimate(
    planned.map(({ number }) => costs[number - 1]),
    context,
  );
  let cannotStart = false;
  let isNotServing = false;
  let hasFailedFast = false;
  let hasFlooded = false;

  const observer: RunObserver = {
    isUnordered,
    // A flood has no verdict to confirm, and each repetition would take seconds.
    review: (finished) => (hasEndedInFlood(finished) ? finished : guard.review(finished)),
    repetitionOf: guard.repetitionOf,
    isOver: () => performance.now() >= deadline,
    shouldStop(finished) {
      estimate.countRun(finished.index);
      const wasNeverOnWorker = remote !== undefined && finished.worker === undefined;
      // All derived scenarios start in the same way, so if one cannot, the others would each waste up to a minute.
      cannotStart ||= groupOf(finished).id === 'derived' && !wasNeverOnWorker && hasNotStarted(finished.report);
      isNotServing ||= isEdge(finished) && hasNeverServed(finished);
      hasFailedFast ||=
        request.failFast === true &&
        isNewFailure(toRun(withoutShoulds(finished)), baseline) &&
        missingFeatureOf(finished) === undefined;
      // Other scenarios would flood too, each for seconds.
      hasFlooded ||= hasEndedInFlood(finished);
      return cannotStart || isNotServing || finished.stop !== undefined || hasFailedFast || hasFlooded;
    },
    onRun: (finished) => seedMerger.add(withoutShoulds(finished)),
  };
  const jobs = remote?.execute ?? request.jobs ?? suite.defaultJobs;
  const { isCutShort } = await schedule.execute({ planned, jobs, request, context: estimate.context, observer, guard });
  seedMerger.flush();
  edgeFilter.flush();
  const obligations = await schedule.finish(!signal.aborted && !isCutShort && !cannotStart, guard);

  /** Returns the reason to give for any scenario that did not run. */
  function findStopReason(): SkipReason {
    if (signal.aborted) return 'interrupted';
    const guardReason = guard.stopReason();
    if (guardReason !== undefined) return guardReason;
    if (isCutShort) return 'workers';
    if (cannotStart) return 'not-started';
    if (isNotServing) return 'not-serving';
    if (hasFlooded && !hasFailedFast) return 'flood';
    return hasFailedFast || deadline === Infinity ? 'fail-fast' : 'for';
  }

  const { runs, warnings, codes, ...leftOut } = collector.finish();
  const summarized = summarizeRuns(suite, [...runs, ...warnings], leftOut, findStopReason());
  const results = { runs, plannedRuns: planned.length, ...summarized };
  return { results, warnings, codes, guard, obligations, hasFlooded };
}

/** Returns the group of each scenario. The derived scenarios form one group, and any other forms its own. */
function groupScenarios(selected: PlannedSuite['selected'], isUnordered: boolean): RunGroup[] {
  return selected.map(({ scenario, isDerived }, id) =>
    !isDerived
      ? { id, isBorrowed: authorOf({ scenario: scenario.source }) !== 'user' }
      : { id: 'derived', isFragment: true, isUnordered },
  );
}

function toConformanceRun(
  { report, code, warning }: CountedRun,
  { number, seeds, scenario }: SuiteRun,
): ConformanceRun {
  const interrupted = code === EXIT.interrupted;
  // An interrupt is the user's choice, so the run does not count as broken.
  const shown = interrupted ? { ...report, broken: undefined } : report;
  const hasPeers = scenario.nodes.some(({ run }) => isPeer(run));
  return { number, seeds, report: shown, interrupted, ...(hasPeers && { hasPeers }), ...(warning && { warning }) };
}

/** Deletes the folder of a simulated run that has passed, because its seed repeats it. `runScenario` has created it for this run. */
function discardIfPassed(finished: CountedRun): CountedRun {
  const { history: path, ...report } = finished.report;
  if (path === undefined || report.verdict !== 'pass' || !report.asExpected || finished.warning) return finished;
  const history = finished.coverage === undefined ? finished.loadHistory() : undefined;
  rmSync(dirname(path), { recursive: true, force: true });
  return { ...finished, report, loadHistory: () => history };
}

function isNewFailure(run: ConformanceRun, baseline: PlannedSuite['baseline']): boolean {
  return failsConformance(run, baseline && compareWithBaseline(baseline, { runs: [run] }).isExcused);
}

/** Returns the summary, and the scenarios that did not run with the reason for each. */
function summarizeRuns(
  suite: PlannedSuite,
  runs: ConformanceRun[],
  { unsupported, dropped }: Record<'unsupported' | 'dropped', Map<number, string>>,
  stoppedBy: SkipReason,
): Pick<ConformanceResults, 'summary' | 'skipped' | 'unselected' | 'interrupted'> {
  const { plan, selected } = suite;
  const interrupted = stoppedBy === 'interrupted';
  const summary = summarizeConformance(plan, runs, stoppedBy, unsupported, new Set(dropped.keys()));
  const titleOf = (number: number) => selected[number - 1]!.scenario.name;
  const skipped = [
    ...Array.from(unsupported, ([number, feature]) => ({
      name: titleOf(number),
      why: describeUnsupportedFeature(feature),
    })),
    ...Array.from(dropped, ([number, why]) => ({ name: titleOf(number), why })),
  ];
  const listsUnreached = stoppedBy === 'for' || (interrupted && plan.derived !== undefined);
  const wasReached = (number: number) =>
    unsupported.has(number) || dropped.has(number) || runs.some((run) => run.number === number);
  const unreached = listsUnreached ? selected.filter((_, i) => !wasReached(i + 1)) : [];
  const unselected = [
    ...suite.unselected.map(({ name, reason }) => ({ name, why: SKIP_REASONS[reason] })),
    ...unreached.map(({ scenario }) => ({ name: scenario.name, why: SKIP_REASONS[stoppedBy] })),
  ];
  return { summary, skipped, unselected, interrupted };
}

/** Calls `onVerdict` at once for each run. `onRun` gets the runs in the planned order, whatever the number of jobs. */
function createRunCollector(
  { plan, selected }: PlannedSuite,
  toRun: (finished: FinishedRun) => ConformanceRun,
  isUnordered: boolean,
  context: AppContext,
  hooks: ConformHooks,
) {
  const runs: ConformanceRun[] = [];
  const warnings: ConformanceRun[] = [];
  const codes: number[] = [];
  /** The optional feature that the programs lack, by the number of a scenario that needs it. */
  const unsupported = new Map<number, string>();
  /** Why an edge scenario was undecided, by its number. */
  const dropped = new Map<number, string>();
  const unreported = new Map<ConformanceRun, History | undefined>();

  function add(finished: FinishedRun): void {
    const run = toRun(finished);
    const history = finished.coverage === undefined ? finished.loadHistory() : undefined;
    const feature = history && missingFeatureOf(finished, history);
    if (feature !== undefined) {
      if (!unsupported.has(run.number)) hooks.onSkipped?.(run, `${feature}: not supported`);
      return void unsupported.set(run.number, feature);
    }
    if (finished.coverage !== undefined) run.coverage = finished.coverage;
    else if (history !== undefined && run.report.broken === undefined && !run.interrupted)
      run.coverage = measureCoverage(run.report, history, plan.spec.promises ?? []);
    if (hasOnlyWarning(run)) {
      warnings.push(run);
      return hooks.onVerdict?.(run, undefined);
    }
    codes.push(finished.code);
    const { seed, history: path } = run.report;
    if (run.interrupted && path !== undefined) context.onNotice(describeInterruptedRun(seed, dirname(path)));
    // Unfinished trials prove nothing, and their finding is unconfirmed, so their scenario counts as not run.
    if (run.interrupted && isDrivenBySection(selected[run.number - 1].scenario))
      return hooks.onVerdict?.(run, undefined);
    runs.push(run);
    if (isUnordered) unreported.set(run, history);
    else hooks.onRun?.(run, history);
    // The guard explains the first stop at the end. Parallel runs that stopped too would only repeat it.
    hooks.onVerdict?.(run, finished.stop === undefined ? finished.errorText : undefined);
  }

  function drop(finished: FinishedRun): void {
    const run = toRun(finished);
    if (!dropped.has(run.number)) hooks.onSkipped?.(run, 'undecided, unlike other scenarios');
    dropped.set(run.number, run.report.because);
  }

  function finish() {
    runs.sort((a, b) => a.number - b.number);
    for (const run of runs) if (unreported.has(run)) hooks.onRun?.(run, unreported.get(run));
    return { runs, warnings, codes, unsupported, dropped };
  }

  return { add, drop, finish };
}

function hasEndedInFlood({ report, loadHistory }: FinishedRun): boolean {
  const history = report.broken === undefined ? undefined : loadHistory();
  return history !== undefined && findFlood(history) !== undefined;
}

/** Each further edge scenario would wait for as long. */
function hasNeverServed({ code, loadHistory }: FinishedRun): boolean {
  const history = code === EXIT.asExpected ? undefined : loadHistory();
  return history !== undefined && findExpiredLimit(history) === 'patience';
}

function hasNotStarted({ broken, exercise }: Report): boolean {
  return broken !== undefined && exercise?.operations.due === exercise?.operations.neverStarted;
}

/**
 * Returns the optional feature for lack of which a run performed no operation. Such a run is left out of the results:
 * all that it could show is how the nodes start, and every other scenario shows that too.
 */
function missingFeatureOf(run: FinishedRun, history = run.loadHistory()): string | undefined {
  const isComplete = run.code !== EXIT.interrupted && run.stop === undefined && run.report.broken === undefined;
  return isComplete && history !== undefined ? findUnsupportedFeature(history) : undefined;
}
