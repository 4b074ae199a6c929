/**
 * Decides the exit code of `conform`. No other stage does.
 *
 * Without a baseline, the code is the worst of the runs, of the generated search, and of what the suite must meet as a whole.
 * For example, if every run passes but the steps of the operation "book" are unknown, the suite is undecided.
 *
 * A baseline is a file of known failures. With `--baseline`, the code says only whether the runs have a failure that the file
 * lacks, or whether the file could be written. Members that do not repeat in the simulator break the suite in either case.
 */

import { decide, type Obligation, obligate, sortObligations } from '../../../checkers/core/obligations/obligation.js';
import type { ShrunkFile } from '../../engine/explore/shrink/scenario-file.js';
import type { ExcuseTest } from '../../report/ci/junit.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import type { System } from '../../systems/api/system.js';
import { EXIT, exitCodeOf, worstExitCode } from '../exit-code.js';
import { asPathArgument } from '../options/command-line.js';
import { formatOptions, type RunRequest } from '../options/run-request.js';
import { compareWithBaseline, createBaseline, createExcuseTest } from './baseline/apply-baseline.js';
import { chooseRunToFix, formatSearchConclusion } from './conclusion.js';
import type { ConformanceResults } from './conform-hooks.js';
import { completedSearchOf } from './generated-search.js';
import type { PlannedSuite } from './plan-suite.js';
import type { FinishedSuite } from './run-suite.js';
import { reportOnStop, reportOnSuite } from './suite-report.js';

/** A suite whose runs have ended, with the request that led to it. */
export interface TestedSuite extends FinishedSuite {
  nameOrPath: string;
  system: System;
  request: RunRequest;
  suite: PlannedSuite;
  /** The first run that failed in the generated search. */
  searchFailure?: Report | undefined;
}

export interface SuiteVerdict {
  code: number;
  /** The results of the runs, with `suiteReport` and `isExcused` added. */
  results: ConformanceResults;
  /** The lines that say what the baseline excuses, or whether it was written. */
  baselineNotes: string;
  /** The text that says what to fix next, if that is not a run of the suite. */
  advice: string | undefined;
  /** What to fix next: a run, or else an explanation. */
  toFix: Report | string | undefined;
}

const STEPS_KNOWN = obligate('search', 'the steps of every operation are known', 'operations');

/** Writes the baseline file if it is requested and does not exist. `program` begins the commands that reports suggest. */
export function concludeSuite(tested: TestedSuite, program: Report['program']): SuiteVerdict {
  const { request, suite, guard, searchFailure } = tested;
  const { runs, summary, interrupted } = tested.results;
  const search = completedSearchOf(tested.results.search);
  const command = { program, again: formatConformArguments(tested) };
  const whyStepsUnknown = escapeTerminal(suite.plan.derived?.whyUnknown ?? '');
  const lacksSteps = whyStepsUnknown !== '' && doUnknownStepsCount(tested);

  const obligations: Obligation[] = [...tested.obligations, ...(lacksSteps ? [STEPS_KNOWN.open(whyStepsUnknown)] : [])];
  const searchOutcome = searchFailure ? undefined : search?.report.outcome;
  let suiteReport = reportOnSuite({ system: summary.system, obligations, search: searchOutcome, interrupted }, command);

  let code = worstExitCode(tested.codes);
  if (suiteReport !== undefined) code = worstExitCode([code, exitCodeOf(suiteReport)]);
  if (search !== undefined) code = worstExitCode([code, search.code]);
  const baseline = applyBaseline(tested);
  if (baseline !== undefined) code = baseline.code;
  // A baseline lists only runs, so it would hide members that do not repeat.
  if (guard.stopReason() === 'nondeterministic') code = worstExitCode([code, EXIT.broken]);

  let baselineNotes = baseline?.notes ?? '';
  if (request.baseline !== undefined && code === EXIT.asExpected && whyStepsUnknown !== '')
    baselineNotes += `The suite is incomplete, which does not count with --baseline: ${whyStepsUnknown}\n`;

  // Every exit code but 0 needs a report that explains it.
  const isExcused = baseline?.isExcused;
  const hasFailingRun = runs.some(({ report }) => exitCodeOf(report) !== EXIT.asExpected && !isExcused?.(report));
  if (code !== EXIT.asExpected && !hasFailingRun && searchFailure === undefined)
    suiteReport ??= reportOnStop(summary.system, guard.explain() ?? baselineNotes.trim(), command);

  const searchAdvice =
    formatSearchConclusion(search) ??
    (lacksSteps && !interrupted ? `Fix next: no scenario failed, but ${whyStepsUnknown}` : undefined);
  const searchFix = searchAdvice === undefined || interrupted ? undefined : (searchFailure ?? searchAdvice);
  return {
    code,
    results: { ...tested.results, suiteReport, ...(isExcused && { isExcused }) },
    baselineNotes,
    advice: guard.explain() ?? searchAdvice,
    toFix: guard.explain() ?? searchFix ?? chooseRunToFix(runs, suite.baseline)?.report,
  };
}

/** Returns the final exit code. Shrinking comes after the verdict is printed, and the user may interrupt that too. */
export function concludeAfterShrinking({ code, results }: SuiteVerdict, shrunk: readonly ShrunkFile[]): number {
  return results.interrupted || shrunk.some((file) => 'interrupted' in file) ? EXIT.interrupted : code;
}

function formatConformArguments({ nameOrPath, request: { flags } }: TestedSuite): string[] {
  return [
    'conform',
    asPathArgument(nameOrPath),
    ...formatOptions(flags, ['sim', 'config', 'seeds']),
    ...formatOptions(flags),
  ];
}

/** Unknown steps are reported only if the user has asked for the whole suite, and no run shows a more specific problem. */
function doUnknownStepsCount({ request, suite, results: { runs, summary }, codes }: TestedSuite): boolean {
  const isSelection = summary.notRun.some(({ reason }) => ['first', 'only', 'for'].includes(reason));
  if (request.baseline !== undefined || isSelection) return false;
  const worstRunCode = worstExitCode(codes);
  if (worstRunCode === EXIT.asExpected) return true;
  // A diagnostic suite has one scenario, which should show why no trials could be derived. If it runs without a problem, it is
  // undecided only because it has no safety check, and that advice would mislead.
  return (
    suite.plan.derived?.isDiagnostic === true &&
    worstRunCode === EXIT.undecided &&
    runs.every(({ report }) => decide(sortObligations(report.obligations ?? [])).reason?.kind === 'safety')
  );
}

interface AppliedBaseline {
  code: number;
  notes: string;
  isExcused: ExcuseTest | undefined;
}

/** Compares the runs with the baseline, or writes it if the file does not exist. Returns undefined without `--baseline`. */
function applyBaseline({ system, request, suite, results, guard }: TestedSuite): AppliedBaseline | undefined {
  const { runs, summary, interrupted } = results;
  let notes = '';
  function addNote(text: string): void {
    notes += text;
  }
  if (suite.baseline !== undefined) {
    const code = compareWithBaseline(suite.baseline, runs, addNote);
    return { code, notes, isExcused: createExcuseTest(suite.baseline, runs) };
  }
  if (request.baseline === undefined) return undefined;
  const scope = {
    system: system.inheritsScenariosOf ?? system.name,
    notRun: summary.notRun,
    hasStopped: guard.stopReason() === 'nondeterministic',
  };
  const code = createBaseline(request.baseline, runs, scope, interrupted, addNote);
  // A baseline that has just been written lists every failure of these runs.
  return { code, notes, isExcused: code === EXIT.asExpected ? ({ asExpected }) => !asExpected : undefined };
}
