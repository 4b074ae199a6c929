import { EXIT, outcomeOfExitCode } from '../app/exit-code.js';
import { PLAIN_LAYOUT, type TextLayout } from '../report/terminal/layout.js';

/** What `explore` and `conform` return in common. */
export interface SearchSummary {
  /**
   * Whether everything went as expected: the command would exit with 0. A scenario may expect a violation, and a baseline
   * may excuse one.
   */
  asExpected: boolean;
  /** `undecided` and `broken` mean that no failure was found, but some runs had no verdict or did not complete. */
  outcome: 'as expected' | 'not as expected' | 'undecided' | 'broken' | 'interrupted';
  /** What the search did not test, although that does not affect its outcome. */
  notes: string[];
  /** The minimal scenarios that were written. */
  shrunk: ShrunkFailure[];
  /** The failures that could not be shrunk, and why. */
  notShrunk: { rule: string; name?: string; problem: string }[];
  /** Returns the report that the command prints, with or without `--verbose`. */
  explain(options?: { verbose?: boolean }): string;
}

/** A minimal scenario that violates a rule. */
export interface ShrunkFailure {
  /** As `checker/rule`. */
  rule: string;
  /** The name of a reported invariant, or the exception of a crash. */
  name?: string;
  /** The scenario file, which `run` accepts. */
  path: string;
  /** With `saveFailures`: the file in that folder that shows this failure. */
  kept?: string;
  /** The numbers of operations and faults that are left. */
  operations: number;
  faults: number;
  /** Describes the violation in the shrunk scenario. */
  summary: string;
  /** Whether `shrinkTimeout` ended the search for a smaller one. */
  timedOut: boolean;
}

/** @internal Returns the summary of a search that has shrunk nothing. */
export function summarizeOutcome(code: number, formatReport: (layout: TextLayout) => string): SearchSummary {
  return {
    notes: [],
    asExpected: code === EXIT.asExpected,
    outcome: outcomeOfExitCode(code),
    shrunk: [],
    notShrunk: [],
    explain: (options) => formatReport({ ...PLAIN_LAYOUT, isVerbose: options?.verbose }),
  };
}
