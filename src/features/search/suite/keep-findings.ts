/** The last stage of `conform`: it chooses a failure to shrink, and saves failures as scenario files for `--save-failures`. */

import { findingIdOf, listFindingIds } from '../../../../checkers/core/finding-id.js';
import { violationsInReportOrder } from '../../../../checkers/core/violation-order.js';
import { withReportedSimulator } from '../../../app/run/launcher-fallback.js';
import { formatScenarioFor } from '../../../app/scenario-files.js';
import type { TestedSuite } from '../../../conform/conclude-suite.js';
import { failsConformance } from '../../../conform/conclusion.js';
import type { PlannedSuite } from '../../../conform/plan-suite.js';
import type { ConformanceRun } from '../../../conform/report/conformance-run.js';
import type { ConformanceSummary } from '../../../conform/report/summary.js';
import { maskReportText } from '../../../history/output-masking.js';
import type { ExcuseTest } from '../../../report/ci/junit.js';
import { openScenario } from '../../../run/open-scenario.js';
import { withSeed } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { slugify } from '../../../support/slug.js';
import { writeNewFile } from '../../../support/write-new-file.js';
import type { SuiteFinding } from '../../services/report/comparison.js';
import { chooseRuleToShrink } from '../session/shrink-failures.js';
import type { ShrunkFile } from '../shrink/scenario-file.js';
import { completedSearchOf, type FailureToShrink, findSearchFailure } from './generated-search.js';

const MAX_NAME_LENGTH = 100;

/** Not every run can be expressed as explicit steps, so a few failing seeds are tried. */
const MAX_SHRINK_ATTEMPTS = 3;

/** Returns a failure of the scenarios, or else that of the generated search. Only simulated runs can be shrunk. */
export function chooseFailureToShrink({
  request,
  suite,
  results,
  guard,
  hasFlooded,
}: TestedSuite): FailureToShrink | undefined {
  const canShrink =
    results.summary.host === 'sim' &&
    request.shrink !== false &&
    !results.interrupted &&
    // Every attempt would flood again, for seconds.
    (!hasFlooded || request.saveFailures !== undefined) &&
    guard.stopReason() === undefined;
  if (!canShrink) return undefined;
  const search = completedSearchOf(results.search);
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
    return { rule, seeded };
  }
  return undefined;
}

/** Copies the scenario of each finding of the comparison into `folder`, and makes the summary name the copies. */
export function keepComparisonFindings({ comparison }: ConformanceSummary, folder: string): void {
  if (comparison !== undefined) comparison.findings = comparison.findings.map((one) => keepFinding(one, folder));
}

/**
 * For `--save-failures`, copies the first scenario with explicit steps that failed in real time, where nothing is shrunk. Returns
 * a notice that names the copy, or that says why a suite that has failed left no file at all.
 */
export function keepFailedSteps(
  { request, suite, results: { runs, summary, isExcused } }: TestedSuite,
  shrunk: readonly ShrunkFile[],
  hasSuiteFailed: boolean,
): string | undefined {
  if (request.saveFailures === undefined) return undefined;
  const failed = runs
    .filter((run) => failsConformance(run, isExcused) && run.report.verdict === 'fail')
    .map(({ number, report }) => withSeed(suite.selected[number - 1]!.scenario, report.seed))
    .find((one) => one.steps !== undefined && !isDrivenBySection(one));
  if (summary.host !== 'sim' && failed !== undefined)
    return `Kept the failed scenario as ${keepFailedScenario(failed, request.saveFailures)}.`;
  const hasKeptFile = shrunk.some((file) => 'path' in file) || Boolean(summary.comparison?.findings.length);
  if (!hasSuiteFailed || hasKeptFile) return undefined;
  return 'Note: no failure was kept. That needs a finding of the comparison, a failed step in real time, or a failure that was shrunk.';
}

function keepFinding(finding: SuiteFinding, folder: string): SuiteFinding {
  const text = formatScenarioFor(openScenario(finding.file), folder, [
    `${finding.name} (${maskReportText(finding.trial)})`,
    '"touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.',
  ]);
  return { ...finding, file: writeNewFile(folder, slugify(finding.name, MAX_NAME_LENGTH), '.yaml', text) };
}

/** Returns the path of the copy. */
function keepFailedScenario(scenario: Scenario, folder: string): string {
  const text = formatScenarioFor(scenario, folder, ['This failed in real time, so a run does not repeat exactly.']);
  return writeNewFile(folder, slugify(scenario.name, MAX_NAME_LENGTH), '.yaml', text);
}
