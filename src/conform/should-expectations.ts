import { EXIT, exitCodeOf } from '../app/exit-code.js';
import { withObligations } from '../app/reports/decide-again.js';
import type { FinishedRun } from '../app/run/execute-runs.js';
import { expectsShould, type PlannedRequirement } from '../report/requirements.js';
import { violateExpectation } from '../run/scenario-obligations.js';
import type { ConformanceRun } from './report/conformance-run.js';

export type CountedRun = FinishedRun & Pick<ConformanceRun, 'warning'>;

/**
 * Decides a run again without its unmet expectations that name a `should`, because those only warn. Everything else counts as in any
 * scenario: a violated rule, another unmet expectation, missing evidence or a broken run. Returns the same run if it missed no `should`.
 */
export function setAsideShoulds(run: FinishedRun, requirements: readonly PlannedRequirement[] = []): CountedRun {
  const { unmet, obligations = [], broken } = run.report;
  const missed = unmet.filter((one) => expectsShould(requirements, one));
  if (missed.length === 0 || run.code === EXIT.interrupted || run.stop !== undefined) return run;
  const waived = missed.map((one) => violateExpectation(one).what);
  const decided = withObligations(
    { ...run.report, unmet: unmet.filter((one) => !missed.includes(one)) },
    obligations.filter(({ what }) => !waived.includes(what)),
  );
  const report = { ...decided, asExpected: decided.asExpected && broken === undefined };
  return { ...run, report, code: exitCodeOf(report), warning: run.report };
}
