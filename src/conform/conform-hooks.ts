import type { ConformanceRun } from '../app/run/conformance-run.js';
import type { RunExecutor } from '../app/run/execute-runs.js';
import type { PlannedRun } from '../app/run/plan-runs.js';
import type { History } from '../history/history.js';
import type { ExcuseTest, SkippedSuite } from '../report/ci/junit.js';
import type { Report } from '../report/report.js';
import type { TextLayout } from '../report/terminal/layout.js';
import type { ConformanceSummary, SummaryAdditions } from './report/summary.js';
import type { MachineCheck } from './simulation-guard.js';
import type { SuiteSearch } from './suite-search.js';

export interface ConformHooks {
  /** Receives the text that a suite shows while it works, such as a table of operations. */
  print?(text: string): void;
  /** The layout of that text, and of the conclusion. */
  layout?: TextLayout;
  /** Moves the runs to other machines. Each selected scenario runs on `seeds` consecutive seeds. */
  distribute?:
    | ((selected: readonly PlannedRun[], seeds: number) => { execute: RunExecutor; checkMachine: MachineCheck })
    | undefined;
  /** Receives each run as soon as its verdict is known. `errorText` explains an error that prevented a result. */
  onVerdict?(run: ConformanceRun, errorText: string | undefined): void;
  /** Receives the runs in the planned order. */
  onRun?(run: ConformanceRun, history: History | undefined): void;
  /** Receives the first run of a scenario that does not count, as when the programs lack an optional feature. */
  onSkipped?(run: ConformanceRun, why: string): void;
  /** Receives the run at which the generated search failed. */
  onSearchFailure?(report: Report, history: History | undefined): void;
  /** Called when all runs have ended. */
  onSummary?(verdict: SuiteVerdict): void;
  /** Receives the verbose conclusion before shrinking, which takes long and may be interrupted. */
  onConclusion?(text: string): void;
}

export interface SuiteVerdict {
  code: number;
  /** The results of the runs, with `suiteReport` and `isExcused` added. */
  results: ConformanceResults;
  /** The lines that say what the baseline excuses, or whether it was written. */
  baselineNotes: string;
  /** The lines that the baseline lacks. */
  newGaps: string[];
  /** The text that says what to fix next, if that is not a run of the suite. */
  advice: string | undefined;
  /** What to fix next: a run, or else an explanation. */
  toFix: Report | string | undefined;
}

export interface ConformanceResults {
  runs: ConformanceRun[];
  plannedRuns: number;
  summary: ConformanceSummary;
  /** The scenarios that need an optional feature which the programs lack. */
  skipped: SkippedSuite[];
  /** The scenarios that `--only`, `--for` or an interrupt leaves out. */
  unselected: SkippedSuite[];
  interrupted: boolean;
  /** The generated search that followed the scenarios, if one was due. */
  search?: SuiteSearch | undefined;
  /** What a feature adds to the text of the summary. */
  additions?: SummaryAdditions | undefined;
  /** Returns the text that follows the summary, such as the report of the search. */
  formatAppendix?(layout: TextLayout): string;
  /** What keeps the suite from passing, if no run shows it. */
  suiteReport?: Report | undefined;
  /** Present if a baseline was read or written. */
  isExcused?: ExcuseTest | undefined;
}
