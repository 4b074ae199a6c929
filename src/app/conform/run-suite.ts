import { dirname } from 'node:path';
import { findComparisonFinding } from '../../../checkers/compare/explain-finding.js';
import { type Obligation, obligate } from '../../../checkers/core/obligations/obligation.js';
import { authorOf } from '../../engine/run/scenario-author.js';
import { findUnsupportedFeature } from '../../engine/run/unsupported-features.js';
import { canShareMembers, type SessionPool } from '../../engine/service/perform/session-pool.js';
import type { History } from '../../history/history.js';
import { WORKLOAD_REVISION } from '../../history/revisions.js';
import { type ConformanceRun, measureCoverage } from '../../report/conformance/conformance-run.js';
import { describeUnsupportedFeature, SKIP_REASONS } from '../../report/conformance/render-summary.js';
import { summarizeConformance } from '../../report/conformance/summary.js';
import type { Report } from '../../report/report.js';
import type { AppContext } from '../context.js';
import { EXIT } from '../exit-code.js';
import type { RunRequest } from '../options/run-request.js';
import { identifyFinding } from '../run/confirm-finding.js';
import { executeRuns, type FinishedRun } from '../run/execute-runs.js';
import { describeInterruptedRun } from '../run/interrupted-run.js';
import { planSeeds } from '../run/plan-runs.js';
import { listKnownFindings } from './baseline/apply-baseline.js';
import { failsConformance } from './conclusion.js';
import type { ConformanceResults, ConformHooks } from './conform-hooks.js';
import type { PlannedSuite } from './plan-suite.js';
import { createSeedMerger, type RunGroup } from './seed-merger.js';
import { createSimulationGuard, type SimulationGuard } from './simulation-guard.js';
import { createTimeEstimate } from './time-estimate.js';

/** Runs the selected scenarios of a suite, and reports each verdict as soon as it is known. */

export interface SuiteRunOptions {
  request: RunRequest;
  context: AppContext;
  hooks: ConformHooks;
  sessions: SessionPool;
  signal: AbortSignal;
  /** The value of `performance.now()` after which no further scenario starts. */
  deadline: number;
}

const SIMULATION_REPEATS = obligate('completion', 'a simulation repeats exactly', '--sim');

export async function runSuite(
  suite: PlannedSuite,
  { request, context, hooks, sessions, signal, deadline }: SuiteRunOptions,
): Promise<{ results: ConformanceResults; codes: number[]; guard: SimulationGuard; obligations: Obligation[] }> {
  const { plan, selected, baseline } = suite;
  const planned = selected.flatMap((run, i) =>
    planSeeds(run, run.derivedSeeds ?? plan.seeds).map((one) => ({ ...one, number: i + 1, seeds: run.derivedSeeds })),
  );
  // A finding's confirmation takes long, and must not hold back the verdicts of other jobs. The seeds of a scenario share a line.
  const isUnordered = planned.length === selected.length && selected.every(({ scenario }) => canShareMembers(scenario));
  const groups = selected.map(
    ({ scenario, derivedSeeds }, id): RunGroup =>
      derivedSeeds === undefined
        ? { id, isBorrowed: authorOf({ scenario: scenario.source, workloadRevision: WORKLOAD_REVISION }) !== 'user' }
        : { id: 'derived', isFragment: true, isUnordered },
  );
  const groupOf = ({ index }: FinishedRun) => groups[planned[index].number - 1];
  const toRun = ({ index, report, code }: FinishedRun): ConformanceRun => ({
    number: planned[index].number,
    seeds: planned[index].seeds,
    // An interrupt is the user's choice, and nothing has broken.
    report: code === EXIT.interrupted ? { ...report, broken: undefined } : report,
    interrupted: code === EXIT.interrupted,
  });
  const remote = hooks.distribute?.(selected, plan.seeds);
  const guard = createSimulationGuard(planned, remote?.checkMachine);
  const collector = createRunCollector(suite, toRun, isUnordered, context, hooks);
  const seeds = createSeedMerger(groupOf, collector.add);
  const estimate = createTimeEstimate(planned.length, context);
  const confirmedFindings: string[] = [];
  const obligations: Obligation[] = [];
  let cannotStart = false;
  let hasFailedFast = false;

  /** It waits for the first verdict, because it costs a start. */
  async function testDeterminism(): Promise<void> {
    const progress = context.openProgress();
    const onProgress = () =>
      progress.show('repeating', 'the first requests, to test that the members are deterministic');
    const repeated = await sessions
      .repeatBeginning({ host: { kind: 'sim' }, signal, onProgress })
      .finally(progress.clear);
    const why = repeated && guard.reviewRepetition(repeated.scenario, repeated.histories);
    if (why !== undefined) obligations.push(SIMULATION_REPEATS.open(why));
  }

  const jobs = remote?.execute ?? request.jobs ?? suite.defaultJobs;
  const { isCutShort } = await executeRuns(planned, jobs, request, estimate.context, {
    ...(selected.some(({ scenario }) => canShareMembers(scenario)) && { sessions, afterLocalRun: testDeterminism }),
    isUnordered,
    review: guard.review,
    repetitionOf: (index) => ({
      ...guard.repetitionOf(index),
      confirmedFindings,
      knownFindings: baseline && listKnownFindings(baseline, planned[index].scenario.file),
    }),
    isOver: () => performance.now() >= deadline || obligations.length > 0,
    shouldStop(finished) {
      estimate.countRun();
      const finding = finished.report.findingFile && findComparisonFinding(finished.report.checks);
      if (finding) confirmedFindings.push(identifyFinding(finding));
      const isGivenUp = remote !== undefined && finished.worker === undefined;
      // All derived scenarios start in the same way, and each attempt may take a minute.
      cannotStart ||= groupOf(finished).id === 'derived' && !isGivenUp && hasNotStarted(finished.report);
      hasFailedFast ||=
        request.failFast === true &&
        failsConformance(toRun(finished), baseline) &&
        missingFeatureOf(finished) === undefined;
      return cannotStart || finished.stop !== undefined || hasFailedFast;
    },
    onRun: seeds.add,
  });
  seeds.flush();
  await sessions.close();
  if (!signal.aborted && !isCutShort && !cannotStart) await testDeterminism();
  const { runs, codes, unsupported } = collector.finish();
  const interrupted = signal.aborted;
  const ownReason = isCutShort
    ? 'workers'
    : cannotStart
      ? 'not-started'
      : hasFailedFast || deadline === Infinity
        ? 'fail-fast'
        : 'for';
  const stoppedBy = interrupted ? 'interrupted' : (guard.stopReason() ?? ownReason);
  const summary = summarizeConformance(plan, runs, stoppedBy, unsupported);
  const skipped = [...unsupported].map(([number, feature]) => ({
    name: selected[number - 1]!.scenario.name,
    why: describeUnsupportedFeature(feature),
  }));
  const isListed = stoppedBy === 'for' || (interrupted && plan.derived !== undefined);
  const unrun = selected.filter(
    (_, i) => isListed && !unsupported.has(i + 1) && runs.every(({ number }) => number !== i + 1),
  );
  const unselected = [
    ...suite.unselected.map((name) => ({ name, why: SKIP_REASONS.only })),
    ...unrun.map(({ scenario }) => ({ name: scenario.name, why: SKIP_REASONS[stoppedBy] })),
  ];
  const results = { runs, plannedRuns: planned.length, summary, skipped, unselected, interrupted };
  return { results, codes, guard, obligations };
}

/** Shows each verdict at once. The reports get the runs in the planned order, whatever the number of jobs. */
function createRunCollector(
  { plan, selected }: PlannedSuite,
  toRun: (finished: FinishedRun) => ConformanceRun,
  isUnordered: boolean,
  context: AppContext,
  hooks: ConformHooks,
) {
  const runs: ConformanceRun[] = [];
  const codes: number[] = [];
  /** The optional feature that the programs lack, by the number of a scenario that needs it. */
  const unsupported = new Map<number, string>();
  const unreported = new Map<ConformanceRun, History | undefined>();

  function add(finished: FinishedRun): void {
    const run = toRun(finished);
    const history = finished.coverage === undefined ? finished.loadHistory() : undefined;
    const feature = history && missingFeatureOf(finished, history);
    if (feature !== undefined) {
      if (!unsupported.has(run.number)) hooks.onUnsupported?.(run, feature);
      return void unsupported.set(run.number, feature);
    }
    if (finished.coverage !== undefined) run.coverage = finished.coverage;
    else if (history !== undefined && run.report.broken === undefined && !run.interrupted)
      run.coverage = measureCoverage(run.report, history, plan.spec.promises ?? []);
    codes.push(finished.code);
    const { seed, history: path } = run.report;
    if (run.interrupted && path !== undefined) context.onNotice(describeInterruptedRun(seed, dirname(path)));
    // Unfinished trials prove nothing, and their finding is unconfirmed, so their scenario counts as not run.
    if (run.interrupted && selected[run.number - 1].scenario.trials) return hooks.onVerdict?.(run, undefined);
    runs.push(run);
    if (isUnordered) unreported.set(run, history);
    else hooks.onRun?.(run, history);
    // The guard explains the first stop at the end. Parallel runs that stopped too would only repeat it.
    hooks.onVerdict?.(run, finished.stop === undefined ? finished.errorText : undefined);
  }

  function finish() {
    runs.sort((a, b) => a.number - b.number);
    for (const run of runs) if (unreported.has(run)) hooks.onRun?.(run, unreported.get(run));
    return { runs, codes, unsupported };
  }

  return { add, finish };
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
