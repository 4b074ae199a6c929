import { matchesExpectedVerdict } from '../../checkers/verdict/expected-verdict.js';
import { pluralize } from '../support/text/pluralize.js';
import { formatExpectedVerdict, formatUnmetExpectation, type Report } from './report.js';

/** The overall result of a report. All reporters and the exit code take it from `deriveReportOutcome`, so they agree. */
export interface ReportOutcome {
  /**
   * - `pass`, `fail`, `unknown`: the verdict of the checkers.
   * - `missed`: an expectation of the scenario was not met.
   * - `broken`: the run could not complete.
   * - `unreadable`: the input was invalid, so nothing was checked.
   */
  kind: 'pass' | 'fail' | 'unknown' | 'missed' | 'broken' | 'unreadable';
  /** The reason for this outcome. */
  summary: string;
}

/** The headline of each outcome on the terminal and in HTML reports. */
export const OUTCOME_LABELS: Readonly<Record<ReportOutcome['kind'], string>> = {
  pass: 'PASS',
  fail: 'FAIL',
  unknown: 'UNKNOWN',
  missed: 'NOT AS EXPECTED',
  broken: 'BROKEN',
  unreadable: 'UNREADABLE',
};

/**
 * Picks the most important fact about a report. In order of precedence: invalid input, a violation that the scenario
 * does not expect, an unmet step or final state, a broken run, an expected violation that did not occur, the verdict.
 * A failure of the harness therefore never hides a bug that was found before it.
 */
export function deriveReportOutcome(report: Report): ReportOutcome {
  const { verdict, because, expected, asExpected, checks, broken } = report;
  const [firstUnmet, ...otherUnmet] = report.unmet;
  if (report.isUnreadable === true) return { kind: 'unreadable', summary: broken ?? because };
  if (!asExpected) {
    const isExpectedVerdict = matchesExpectedVerdict(expected, verdict, checks);
    if (verdict === 'fail' && (firstUnmet === undefined || !isExpectedVerdict))
      return { kind: 'fail', summary: because };
    if (firstUnmet !== undefined) {
      const more = otherUnmet.length === 0 ? '' : ` (and ${pluralize(otherUnmet.length, 'more unmet expectation')})`;
      return { kind: 'missed', summary: `${formatUnmetExpectation(report, firstUnmet)}${more}` };
    }
  }
  if (broken !== undefined) return { kind: 'broken', summary: broken };
  if (!asExpected && verdict === 'pass')
    return {
      kind: 'missed',
      summary: `the scenario expects ${formatExpectedVerdict(expected)}, but every check passed`,
    };
  return { kind: verdict, summary: because };
}
