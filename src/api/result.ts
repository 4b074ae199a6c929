import type { Verdict } from '../../checkers/base/verdict.js';
import type { History } from '../history/history.js';
import { escapeTerminal } from '../report/escape.js';
import { caveatsOf, type Report } from '../report/report.js';
import { formatExplanation } from '../report/terminal/explanation.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import type { System } from '../system/system.js';

/** The result of `check` or `run`. */
export interface Result {
  /**
   * The overall verdict. An unmet expectation about a step or final balance also gives `fail`. Do not treat `unknown`
   * as a pass.
   */
  verdict: 'pass' | 'fail' | 'unknown';
  /**
   * Whether the result is the one the scenario expects, which may be a violation. Without a scenario, whether it
   * passed.
   */
  asExpected: boolean;
  /** Whether the result differs from an `expect`, a `finally` or a target that the scenario states. */
  hasMissedExpectation: boolean;
  /** What was assumed or not tested. */
  notes: string[];
  /** The verdict of each checker. */
  checks: readonly Verdict[];
  history: History;
  /** Returns a readable explanation. A failure fits one screen, and `verbose` adds the checks and the steps of each violation. */
  explain(options?: { verbose?: boolean }): string;
}

const reports = new WeakMap<Result, Report>();
const systems = new WeakMap<Result, System>();

/** `system` is the user's system that the history is of, if it is known. */
export function createApiResult(report: Report, history: History, system?: System): Result {
  const result: Result = {
    verdict: report.unmet.length > 0 ? 'fail' : report.verdict,
    asExpected: report.asExpected,
    hasMissedExpectation: !report.asExpected && (report.expected !== 'pass' || report.unmet.length > 0),
    notes: caveatsOf(report).map((note) => escapeTerminal(note)),
    checks: report.checks,
    history,
    explain: (options) => formatExplanation(report, history, { ...PLAIN_LAYOUT, isVerbose: options?.verbose }),
  };
  reports.set(result, report);
  if (system !== undefined) systems.set(result, system);
  return result;
}

/** Returns the report that a `Result` was created from, or undefined if the value is not a `Result`. */
export function reportOfApiResult(result: unknown): Report | undefined {
  return typeof result === 'object' && result !== null ? reports.get(result as Result) : undefined;
}

/** Returns the user's system that a `Result` is of, so that a further check can run its checkers. */
export function systemOfResult(result: unknown): System | undefined {
  return systems.get(result as Result);
}
