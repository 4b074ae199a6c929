/** Runs the suite of a system with members: its scenario files, and then the scenarios that are derived from its operations. */

import { decide, type Obligation, obligate, sortObligations } from '../../../../checkers/base/obligation.js';
import { withSignal } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { isSelection } from '../../../conform/baseline/apply-baseline.js';
import { exitCodeOfRuns, type TestedSuite } from '../../../conform/conclude-suite.js';
import type { ConformHooks } from '../../../conform/conform-hooks.js';
import { copyScenario } from '../../../conform/keep-failed-steps.js';
import { listPassedScenarios } from '../../../conform/report/summary.js';
import { runSuite } from '../../../conform/run-suite.js';
import type { ConformanceTest } from '../../../conform/suite.js';
import { planForSuitableSimulator } from '../../../conform/written-suite.js';
import { maskReportText } from '../../../history/output-masking.js';
import { escapeTerminal } from '../../../report/escape.js';
import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { openScenario } from '../../../run/open-scenario.js';
import { tuneForLongSuite } from '../../../support/processes/v8-flags.js';
import { createSessionPool } from '../perform/sessions/session-pool.js';
import { describeComparison, type SuiteFinding, summarizeComparison } from '../report/comparison.js';
import type { DerivedSuite } from '../suite/suite.js';
import { summarizeDerived } from './derived-summary.js';
import { createFirstRaces } from './first-races.js';
import { createOperationTable, type ShownOperation } from './operation-table.js';
import { type PlannedDerivedSuite, planDerivedSuite } from './plan-derived-suite.js';
import { createTrialSchedule } from './trial-schedule.js';

const STEPS_KNOWN = obligate('search', 'the steps of every operation are known', 'operations');

export async function runDerivedSuite(test: ConformanceTest, given: RunRequest): Promise<TestedSuite> {
  const { system, context, quietContext, hooks, deadline } = test;
  const sessions = createSessionPool();
  const operations = createOperationPrinter(hooks);
  // Deriving a suite takes runs too, so planning and running share one signal.
  return context
    .interruptible(async (signal) => {
      const options = { context: withSignal(quietContext, signal), hooks, sessions, signal, deadline };
      const firstRaces = createFirstRaces(options, operations.finish);
      const { request, suite } = await planForSuitableSimulator(given, context, (request) =>
        planDerivedSuite(system, request, quietContext, {
          signal,
          sessions,
          // The scenarios get the other half of the time.
          tracingDeadline: deadline - (given.for ?? 0) / 2,
          runFirstRaces: (scenarios) => firstRaces.run(scenarios, request),
          observer: { onOperation: operations.add },
          isOnWorkers: hooks.distribute !== undefined,
        }),
      );
      operations.finish();
      const onVerdict: ConformHooks['onVerdict'] = (run, errorText) => {
        if (!firstRaces.wasReported(suite.selected[run.number - 1].scenario)) hooks.onVerdict?.(run, errorText);
      };
      const schedule = createTrialSchedule(suite, options, firstRaces);
      const finished = await runSuite(suite, { ...options, request, hooks: { ...hooks, onVerdict } }, schedule);
      return summarizeDerivedSuite({ ...finished, request, suite, lacking: [], hasKeptFile: false }, suite);
    })
    .finally(sessions.close);
}

/** The library prints nothing, and so needs no rows. */
function createOperationPrinter({ print, layout = PLAIN_LAYOUT }: ConformHooks) {
  if (print === undefined) return { add: undefined, finish() {} };
  const table = createOperationTable(print, layout, !layout.isVerbose);
  let isTuned = false;
  return {
    add(row: ShownOperation): void {
      // Only a service has this table, and much of its suite runs in this process.
      if (!isTuned) tuneForLongSuite();
      isTuned = true;
      table.add(row);
    },
    finish: table.finish,
  };
}

/** Adds the comparison and the derived scenarios to the summary. With `--save-failures`, it names the copies of the findings. */
export function summarizeDerivedSuite(tested: TestedSuite, suite: PlannedDerivedSuite): TestedSuite {
  const { results, request } = tested;
  const { plan, derived } = suite;
  const runs = [...results.runs, ...tested.warnings];
  const comparison = suite.comparison && summarizeComparison(suite.comparison, runs, listPassedScenarios(plan, runs));
  const folder = request.saveFailures;
  if (comparison && folder !== undefined)
    comparison.findings = comparison.findings.map((one) => keepFinding(one, folder));
  const summary = {
    ...results.summary,
    ...(comparison && { comparison }),
    derived: summarizeDerived(derived, plan.derived!.seeds, runs),
  };
  return {
    ...tested,
    results: { ...results, summary, additions: comparison && describeComparison(comparison, results.runs) },
    lacking: requireKnownSteps(tested, derived),
    hasKeptFile: Boolean(comparison?.findings.length),
  };
}

function requireKnownSteps(tested: TestedSuite, derived: DerivedSuite): Obligation[] {
  const why = escapeTerminal(derived.whyUnknown ?? '');
  return why !== '' && doUnknownStepsCount(tested, derived) ? [STEPS_KNOWN.open(why)] : [];
}

/** Unknown steps are reported only if the user has asked for the whole suite, and no run shows a more specific problem. */
function doUnknownStepsCount(tested: TestedSuite, { isDiagnostic }: DerivedSuite): boolean {
  const { runs, summary } = tested.results;
  if (isSelection(summary)) return false;
  const worstRunCode = exitCodeOfRuns(tested);
  if (worstRunCode === EXIT.asExpected) return true;
  // A diagnostic suite has one scenario, which should show why no trials could be derived. If it runs without a problem, it is
  // undecided only because it has no safety check, and that advice would mislead.
  return (
    isDiagnostic === true &&
    worstRunCode === EXIT.undecided &&
    runs.every(({ report }) => decide(sortObligations(report.obligations ?? [])).reason?.kind === 'safety')
  );
}

function keepFinding(finding: SuiteFinding, folder: string): SuiteFinding {
  const file = copyScenario(openScenario(finding.file), folder, finding.name, [
    `${finding.name} (${maskReportText(finding.trial)})`,
    '"touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.',
  ]);
  return { ...finding, file };
}
