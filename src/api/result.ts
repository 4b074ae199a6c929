import type { Verdict } from '../../checkers/core/verdict.js';
import type { History } from '../history/history.js';
import type { Report } from '../report/report.js';
import { formatExplanation } from '../report/terminal/explanation.js';

/** What a history came to. */
export interface Result {
  /** `fail`, too, where a step or a final balance is not as the scenario says. `unknown` is no pass. */
  verdict: 'pass' | 'fail' | 'unknown';
  /** Whether it came out as its scenario expects, which may be a violation. Without a scenario: whether it passed. */
  asExpected: boolean;
  /** The answer of each checker. */
  checks: readonly Verdict[];
  history: History;
  /** Why, in words: for a failure, how it follows from which events. */
  explain(): string;
}

const reports = new WeakMap<Result, Report>();

export function createApiResult(report: Report, history: History): Result {
  const result: Result = {
    verdict: report.unmet.length > 0 ? 'fail' : report.verdict,
    asExpected: report.asExpected,
    checks: report.checks,
    history,
    explain: () => formatExplanation(report, history),
  };
  reports.set(result, report);
  return result;
}

/** The report behind a result; undefined: it is none. */
export function reportOfApiResult(result: unknown): Report | undefined {
  return typeof result === 'object' && result !== null ? reports.get(result as Result) : undefined;
}
