import type { Obligation } from '../../checkers/base/obligation.js';
import type { Report } from '../report/report.js';

export const MAX_CONFORMANCE_SEARCH_SEEDS = 100;

/** What the baseline and the exit code depend on, of a search that has followed the scenarios. */
export interface SuiteSearch {
  code: number;
  /** How it ended, as in `passed 100 seeds`. */
  result: string;
  /** The failing runs that it saved. */
  failures: Report[];
  /** What keeps it from passing, as a baseline lists it: the IDs of findings, `missed` or `unknown`. */
  problems: string[];
  /** Whether it stopped early, or one of its runs did not complete. No baseline excuses that. */
  isIncomplete: boolean;
  /** The requirement that it passes. */
  passes: Obligation;
  /** The merged obligations of its runs. */
  obligations: readonly Obligation[];
  /** What to fix next, unless it has passed. */
  advice: string | undefined;
}
