/**
 * Decides the exit code of `conform`. No other stage does.
 *
 * Without a baseline, the code is the worst of the runs, of the generated search, and of what the suite must meet as a whole.
 * For example, if every run passes but the steps of the operation "book" are unknown, the suite is undecided.
 *
 * A baseline is a file of known failures. What it lists is left out of that code, and everything else counts as it does without one.
 */

import type { Obligation } from '../../checkers/base/obligation.js';
import { listOpenInSuite } from '../../checkers/verdict/obligations/many-runs.js';
import { EXIT, exitCodeOf, worstExitCode } from '../app/exit-code.js';
import { asPathArgument } from '../app/options/command-line.js';
import { formatOptions, type RunRequest } from '../app/options/run-request.js';
import { isInconclusive } from '../app/run/conformance-run.js';
import { escapeTerminal } from '../report/escape.js';
import type { Report } from '../report/report.js';
import {
  type BaselineResult,
  compareWithBaseline,
  isSelection,
  type SuiteEvidence,
  updateBaseline,
} from './baseline/apply-baseline.js';
import { chooseRunToFix } from './conclusion.js';
import type { SuiteVerdict } from './conform-hooks.js';
import type { PlannedSuite } from './plan-suite.js';
import type { FinishedSuite } from './run-suite.js';
import { reportOnStop, reportOnSuite } from './suite-report.js';

/** A suite whose runs have ended, with the request that led to it. */
export interface TestedSuite extends FinishedSuite {
  request: RunRequest;
  suite: PlannedSuite;
  /** What a whole suite must show, and this one has not, although no run has a more specific problem. */
  lacking: Obligation[];
  /** Whether a finding has a scenario file already. */
  hasKeptFile: boolean;
}

/** Writes the baseline file if that is requested. `program` begins the commands that reports suggest. */
export function concludeSuite(tested: TestedSuite, nameOrPath: string, program: Report['program']): SuiteVerdict {
  const { guard } = tested;
  const { runs, summary, interrupted } = tested.results;
  const command = { program, again: formatConformArguments(nameOrPath, tested.request) };
  const ofSuite = [...tested.lacking, ...listUndecidedChecks(tested)];
  const evidence = {
    runs,
    search: tested.results.search,
    obligations: [...tested.obligations, ...ofSuite],
  };

  const baseline = applyBaseline(tested, evidence);
  const { isExcused, notes: baselineNotes = '', newGaps = [], obligations = evidence.obligations } = baseline ?? {};
  const search = baseline?.isSearchExcused ? undefined : evidence.search;
  const searchFailure = search?.failures.find((report) => !isExcused?.(report));
  const lacking = ofSuite.find((one) => obligations.includes(one));
  const searchOutcome = searchFailure ? undefined : search?.passes;
  let suiteReport = reportOnSuite({ system: summary.system, obligations, search: searchOutcome, interrupted }, command);

  const code = worstExitCode([
    baseline?.code ?? worstExitCode([...tested.codes, search?.code ?? EXIT.asExpected]),
    suiteReport === undefined ? EXIT.asExpected : exitCodeOf(suiteReport),
    // A baseline may list the run at which the suite has stopped, but not the scenarios after it.
    guard.stopReason() === 'nondeterministic' || (baseline && hasStoppedEarly(tested)) ? EXIT.broken : EXIT.asExpected,
  ]);

  // Every exit code but 0 needs a report that explains it.
  const hasFailingRun = runs.some(({ report }) => exitCodeOf(report) !== EXIT.asExpected && !isExcused?.(report));
  if (code !== EXIT.asExpected && !hasFailingRun && searchFailure === undefined)
    suiteReport ??= reportOnStop(summary.system, guard.explain() ?? baselineNotes.trim(), command);

  const searchAdvice =
    search?.advice ?? (lacking && !interrupted ? `Fix next: no scenario failed, but ${lacking.why}` : undefined);
  const searchFix = searchAdvice === undefined || interrupted ? undefined : (searchFailure ?? searchAdvice);
  return {
    code,
    results: { ...tested.results, suiteReport, ...(isExcused && { isExcused }) },
    baselineNotes,
    newGaps,
    advice: guard.explain() ?? searchAdvice,
    toFix: guard.explain() ?? searchFix ?? chooseRunToFix(runs, isExcused)?.report,
  };
}

function formatConformArguments(nameOrPath: string, { flags }: RunRequest): string[] {
  return [
    'conform',
    asPathArgument(nameOrPath),
    ...formatOptions(flags, ['sim', 'config', 'seeds', 'mutant']),
    ...formatOptions(flags),
  ];
}

/** A check that the system file lists must decide somewhere in a whole suite. That is reported if no run shows another problem. */
function listUndecidedChecks(tested: TestedSuite): Obligation[] {
  const { runs, summary, search, interrupted } = tested.results;
  if (isSelection(summary) || interrupted || exitCodeOfRuns(tested) !== EXIT.asExpected) return [];
  const ofSearch = search?.obligations ?? [];
  const open = listOpenInSuite([...runs.flatMap(({ report }) => report.obligations ?? []), ...ofSearch]);
  return open.map((one) => ({ ...one, why: escapeTerminal(one.why!) }));
}

/** Returns the exit code of the scenarios alone, without the failures that a baseline lists or is about to list. */
export function exitCodeOfRuns({ suite, codes, results: { runs, summary } }: TestedSuite): number {
  if (suite.baseline !== undefined) return compareWithBaseline(suite.baseline, { runs }).code;
  const hasAllResults = !runs.some(isInconclusive) && summary.notRun.every(({ reason }) => reason !== 'fail-fast');
  return suite.outdatedBaseline !== undefined && hasAllResults ? EXIT.asExpected : worstExitCode(codes);
}

function hasStoppedEarly({ guard, results: { summary } }: TestedSuite): boolean {
  const isCutShort = summary.notRun.some(({ reason }) =>
    ['not-started', 'not-serving', 'flood', 'workers'].includes(reason),
  );
  return isCutShort || guard.stopReason() !== undefined;
}

/** Compares the suite with the baseline, or updates the file. Returns undefined without `--baseline`. */
function applyBaseline(tested: TestedSuite, evidence: SuiteEvidence): BaselineResult | undefined {
  const { request, suite, results } = tested;
  if (suite.outdatedBaseline === undefined) return suite.baseline && compareWithBaseline(suite.baseline, evidence);
  return updateBaseline(request.baseline!, suite.outdatedBaseline, evidence, {
    scenarios: suite.plan.scenarios.map(({ name }) => name),
    notRun: results.summary.notRun,
    interrupted: results.interrupted,
    hasStopped: hasStoppedEarly(tested),
  });
}
