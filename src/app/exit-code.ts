import { deriveReportOutcome, type ReportOutcome } from '../report/outcome.js';
import type { Report } from '../report/report.js';

/** The exit codes. Scripts depend on these values. */
export const EXIT = {
  asExpected: 0,
  notAsExpected: 1,
  badInput: 2,
  undecided: 3,
  broken: 4,
  interrupted: 130,
} as const;

/** The exit code of each outcome, unless the scenario expects that outcome. */
const EXIT_BY_OUTCOME: Readonly<Record<ReportOutcome['kind'], number>> = {
  pass: EXIT.asExpected,
  fail: EXIT.notAsExpected,
  missed: EXIT.notAsExpected,
  unknown: EXIT.undecided,
  broken: EXIT.broken,
  unreadable: EXIT.badInput,
};

/** Returns the exit code for one report. An expected violation or an expected unknown verdict exits with 0. */
export function exitCodeOf(report: Report): number {
  const { kind } = deriveReportOutcome(report);
  return report.asExpected && kind !== 'broken' ? EXIT.asExpected : EXIT_BY_OUTCOME[kind];
}

/** The exit code of each outcome of a search or a suite. */
export const EXIT_BY_SEARCH_OUTCOME = {
  'as expected': EXIT.asExpected,
  'not as expected': EXIT.notAsExpected,
  undecided: EXIT.undecided,
  broken: EXIT.broken,
  interrupted: EXIT.interrupted,
} as const;

type SearchOutcome = keyof typeof EXIT_BY_SEARCH_OUTCOME;

export function outcomeOfExitCode(code: number): SearchOutcome {
  const outcomes = Object.keys(EXIT_BY_SEARCH_OUTCOME) as SearchOutcome[];
  return outcomes.find((outcome) => EXIT_BY_SEARCH_OUTCOME[outcome] === code) ?? 'broken';
}

/** Returns the most severe of several exit codes. */
export function worstExitCode(codes: readonly number[]): number {
  const { interrupted, badInput, notAsExpected, broken, undecided, asExpected } = EXIT;
  const bySeverity = [interrupted, badInput, notAsExpected, broken, undecided];
  return bySeverity.find((code) => codes.includes(code)) ?? asExpected;
}

/** A failure outside Touchstone that ends a command. Its message is printed without a stack trace. */
export class CommandError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }
}
