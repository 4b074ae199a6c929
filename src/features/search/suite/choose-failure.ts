/** Chooses the failure that `conform` shrinks. */

import { findingIdOf, listFindingIds } from '../../../../checkers/base/finding-id.js';
import { violationsInReportOrder } from '../../../../checkers/base/violation-order.js';
import type { ConformanceRun } from '../../../app/run/conformance-run.js';
import { withReportedSimulator } from '../../../app/run/launcher-fallback.js';
import type { TestedSuite } from '../../../conform/conclude-suite.js';
import { failsConformance } from '../../../conform/conclusion.js';
import type { PlannedSuite } from '../../../conform/plan-suite.js';
import type { ExcuseTest } from '../../../report/ci/junit.js';
import { withSeed } from '../../../scenario/overrides.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { chooseRuleToShrink } from '../session/shrink-failures.js';
import { type CompletedSearch, type FailureToShrink, findSearchFailure } from './generated-search.js';

/** Not every run can be expressed as explicit steps, so a few failing seeds are tried. */
const MAX_SHRINK_ATTEMPTS = 3;

/** Returns a failure of the scenarios, or else that of the generated search. */
export function chooseFailureToShrink(
  { request, suite, results, guard, hasFlooded }: TestedSuite,
  search: CompletedSearch | undefined,
): FailureToShrink | undefined {
  const canShrink =
    request.shrink !== false &&
    !results.interrupted &&
    // Every attempt would flood again, for seconds.
    (!hasFlooded || request.saveFailures !== undefined) &&
    guard.stopReason() === undefined;
  if (!canShrink) return undefined;
  const { isExcused = () => false } = results;
  const isNew = (id: string) =>
    search!.failures.some((report) => listFindingIds(report.checks).includes(id) && !isExcused(report, id));
  return findScenarioFailure(results.runs, suite, isExcused) ?? (search && findSearchFailure(search.report, isNew));
}

/** Returns the first new failure that violates one of its scenario's own checks. Unmet expectations cannot be shrunk. */
function findScenarioFailure(
  runs: readonly ConformanceRun[],
  { selected }: PlannedSuite,
  isExcused: ExcuseTest,
): FailureToShrink | undefined {
  const failures = runs.filter((run) => failsConformance(run, isExcused));
  for (const { number, report } of failures) {
    const { scenario } = selected[number - 1]!;
    const unexcused = violationsInReportOrder(report.checks)
      .map(({ checker, violation }) => findingIdOf(checker, violation))
      .filter((id) => !isExcused(report, id));
    const rule = chooseRuleToShrink(scenario, unexcused);
    if (rule === undefined || isDrivenBySection(scenario)) continue;
    const alike = failures.filter((run) => run.number === number && listFindingIds(run.report.checks).includes(rule));
    const seeded = alike
      .slice(0, MAX_SHRINK_ATTEMPTS)
      .map((run) => withSeed(withReportedSimulator(scenario, run.report), run.report.seed));
    return { rule, seeded, source: report };
  }
  return undefined;
}
