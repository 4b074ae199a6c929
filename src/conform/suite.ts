import type { AppContext } from '../app/context.js';
import type { RunRequest } from '../app/options/run-request.js';
import type { ExplanationStep } from '../report/explanation/step.js';
import type { Report } from '../report/report.js';
import type { TextLayout } from '../report/terminal/layout.js';
import type { System } from '../system/system.js';
import type { TestedSuite } from './conclude-suite.js';
import type { ConformHooks } from './conform-hooks.js';

/**
 * What a feature adds to `conform`. The core's own suite runs the scenarios that are written in files (written-suite.ts). Each suite
 * that applies replaces some of its stages. None decides the exit code.
 */
export interface Suite {
  name: string;
  appliesTo(system: System, request: RunRequest): boolean;
  /** Called once for each test. It should import its code here, because every start loads the row. */
  open(test: ConformanceTest): Promise<Partial<SuiteStages>>;
}

/** What all stages of one `conform` share. */
export interface ConformanceTest {
  nameOrPath: string;
  system: System;
  context: AppContext;
  /** Shows each notice once. The scenarios and the search run the same programs, which would repeat theirs. */
  quietContext: AppContext;
  hooks: ConformHooks;
  /** The value of `performance.now()` after which no further scenario starts. */
  deadline: number;
}

export interface SuiteStages {
  /** Plans and runs the scenarios. Throws UsageError or ScenarioError before any of them runs. */
  run(request: RunRequest): Promise<TestedSuite>;
  /** Adds `results.search`, if a search is due. */
  search(tested: TestedSuite): Promise<TestedSuite>;
  /** Called when the exit code is known, and before the conclusion is printed. */
  planFollowUp(concluded: TestedSuite, code: number): FollowUp;
}

/** The work after the conclusion, such as shrinking a failure. */
export interface FollowUp {
  /** Whether it will explain the failure, so that the conclusion need not. */
  explainsFailure: boolean;
  perform(): Promise<FollowUpResult>;
}

export interface FollowUpResult {
  interrupted: boolean;
  /** Whether it has written a scenario file that shows a failure. */
  hasKeptFile: boolean;
  /** The lines that suggest a further command, or ''. */
  nextStep: string;
  /** Returns what shrinking has made of a failure, for the short report. */
  describeSmallest(layout: TextLayout): SmallestFailure | undefined;
  /** Returns the paragraphs that a verbose report adds to the conclusion. */
  format(layout: TextLayout): string[];
  /** Return further keys of the `--json` document, and further fields of the library's result. */
  toJson(): object;
  toResultFields(): object;
}

export interface SmallestFailure {
  /** The run that was shrunk, and the ID of the finding that was preserved. */
  source: Report | undefined;
  finding: string;
  /** One sentence on the result, for a report that explains another run or the original one. */
  note: string;
  /** Absent if it could not be shrunk. `lines` show its size and its steps, and `rerun` is the command that runs it. */
  smallest?: { summary: string; lines: string[]; steps: readonly ExplanationStep[]; rerun: string } & Pick<
    Report,
    'nodeStates'
  >;
}

export const SUITES: Readonly<Record<string, Suite>> = {};
