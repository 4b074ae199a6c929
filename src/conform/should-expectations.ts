import { isBlocking, type Obligation } from '../../checkers/base/obligation.js';
import { findUnexplainedRequest } from '../../checkers/evidence/calls/raw-requests.js';
import { EXIT, exitCodeOf } from '../app/exit-code.js';
import { withObligations } from '../app/reports/decide-again.js';
import type { ConformanceRun } from '../app/run/conformance-run.js';
import type { FinishedRun } from '../app/run/execute-runs.js';
import { expectsShould, type PlannedRequirement } from '../report/requirements.js';
import { violateExpectation } from '../run/scenario-obligations.js';

export type CountedRun = FinishedRun & Pick<ConformanceRun, 'warning'>;

/**
 * Decides a run again without its unmet expectations that name a `should`, because those only warn. Everything else counts as in any
 * scenario: a violated rule, another unmet expectation, missing evidence or a broken run. Returns the same run if it missed no `should`.
 *
 * There is one exception. If the warning is that a node did not reject an invalid request, no checker can know its effect. What they
 * then leave undecided is the same fault, and not a second one.
 */
export function setAsideShoulds(run: FinishedRun, requirements: readonly PlannedRequirement[] = []): CountedRun {
  const { unmet, obligations = [], broken } = run.report;
  const missed = unmet.filter((one) => expectsShould(requirements, one));
  if (missed.length === 0 || run.code === EXIT.interrupted || run.stop !== undefined) return run;
  const waived = missed.map((one) => violateExpectation(one).what);
  const history = run.loadHistory();
  const isUnexplained = history !== undefined && findUnexplainedRequest(history) !== undefined;
  const isExcused = (one: Obligation) => isUnexplained && isBlocking(one) && one.kind !== 'completion';
  const decided = withObligations(
    { ...run.report, unmet: unmet.filter((one) => !missed.includes(one)) },
    obligations.filter((one) => !waived.includes(one.what) && !isExcused(one)),
  );
  const report = { ...decided, asExpected: decided.asExpected && broken === undefined };
  return { ...run, report, code: exitCodeOf(report), warning: run.report };
}
