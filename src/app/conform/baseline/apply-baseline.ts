/**
 * A baseline is a file of known failures, with which `conform` fails only for new ones. Each line is a *gap*: a scenario and
 * something in it that did not pass, such as `lost-reply: exactly-once/lost`. The first `conform --baseline FILE` writes the gaps of its
 * runs, and later ones compare their gaps with the file. A run that did not complete, or that tested nothing, is never excused.
 */

import { hasComparedChange } from '../../../../checkers/compare/obligations.js';
import { listFindingIds, ruleOfFinding } from '../../../../checkers/core/finding-id.js';
import { isDeath } from '../../../engine/explore/tally.js';
import { isFailedGiven } from '../../../engine/run/scenario-obligations.js';
import type { ExcuseTest } from '../../../report/ci/junit.js';
import {
  type ConformanceRun,
  DERIVED_PREFIX,
  isInconclusive,
  scenarioNameOf,
} from '../../../report/conformance/conformance-run.js';
import { listDataFindings, omitFindingData } from '../../../report/conformance/data-findings.js';
import type { ConformanceSummary } from '../../../report/conformance/summary.js';
import { escapeTerminal } from '../../../report/escape.js';
import { deriveReportOutcome } from '../../../report/outcome.js';
import { pluralize } from '../../../support/pluralize.js';
import { EXIT, exitCodeOf, worstExitCode } from '../../exit-code.js';
import { writeOutputFile } from '../../reports/output-paths.js';
import { type Baseline, DERIVED_FORMAT_LINE, formatSeenLine, listAddedScenarios } from './parse-baseline.js';

/**
 * Lists what did not pass as `SCENARIO: FINDING`, or `SCENARIO: OUTCOME` if no rule was violated. These are the lines of a
 * baseline file, so they contain nothing that varies between runs. An inconclusive run says nothing about the node.
 * A finding of the comparison has a line for each table, column or key that differs.
 */
export function listGaps(runs: readonly ConformanceRun[], baseline?: Baseline): string[] {
  const gaps = runs.flatMap((run) => {
    const { report } = run;
    if (report.asExpected || isInconclusive(run) || isUnprepared(run)) return [];
    const problems = report.verdict === 'fail' ? listProblems(report, baseline) : [deriveReportOutcome(report).kind];
    return problems.map((problem) => formatGap(report, problem));
  });
  return [...new Set(gaps)].sort();
}

function listProblems(report: ConformanceRun['report'], baseline: Baseline | undefined): string[] {
  const ids = listFindingIds(report.checks);
  const reported = listDataFindings(report.checks);
  const compared = new Set(reported.map(omitFindingData));
  // A line that names no data excuses the whole finding, including the other differences that the screening run saw behind it.
  const isExcusedWhole = baseline && [...compared].every((id) => !isNewGap(formatGap(report, id), baseline));
  return [...ids.filter((id) => !compared.has(id)), ...(isExcusedWhole ? reported : (report.dataFindings ?? reported))];
}

/** Returns the findings that a baseline lists with their data for the scenario in `file`. */
export function listKnownFindings({ listed, inherited }: Baseline, file: string): string[] {
  const start = `${scenarioNameOf(file)}: `;
  return [...listed, ...inherited].flatMap((line) =>
    line.startsWith(start) && omitFindingData(line) !== line ? line.slice(start.length) : [],
  );
}

/** Returns true if a request of `given` has failed. If a baseline could list such runs, a suite that tests nothing would pass. */
function isUnprepared({ report: { verdict, obligations = [] } }: ConformanceRun): boolean {
  return verdict === 'unknown' && obligations.some(isFailedGiven);
}

/** Whether the suite consists of trials that neither failed nor compared anything, as with a dead service. */
function comparesNothing(runs: readonly ConformanceRun[]): boolean {
  const isEmpty = ({ report: { verdict, checks, obligations = [] } }: ConformanceRun) =>
    verdict === 'unknown' && checks.some(({ coverage }) => coverage.comparison) && !hasComparedChange(obligations);
  return runs.length > 0 && runs.every(isEmpty);
}

/** A crash is listed without its name, which may quote a secret, and changes when a function is renamed. */
export function formatGap({ file }: ConformanceRun['report'], problem: string): string {
  return `${scenarioNameOf(file!)}: ${isDeath(problem) ? ruleOfFinding(problem) : problem}`;
}

/** Returns the gaps of these runs that the baseline does not excuse. */
export function findNewGaps(runs: readonly ConformanceRun[], baseline: Baseline): string[] {
  return listGaps(runs, baseline).filter((gap) => isNewGap(gap, baseline));
}

export function isNewGap(gap: string, { listed, inherited }: Baseline): boolean {
  return !isCovered(gap, listed) && !isCovered(gap, inherited);
}

/** A line without the name of an invariant covers every name, and one without data covers all data. */
function isCovered(gap: string, lines: ReadonlySet<string>): boolean {
  const finding = omitFindingData(gap);
  return [gap, finding, ruleOfFinding(finding)].some((line) => lines.has(line));
}

/** Returns whether a baseline excuses one finding of a run, or by default the whole run. */
export function createExcuseTest(baseline: Baseline, runs: readonly ConformanceRun[]): ExcuseTest {
  const excusable = comparesNothing(runs) ? [] : runs.filter((run) => !isInconclusive(run) && !isUnprepared(run));
  const byReport = new Map(excusable.map((run) => [run.report, run]));
  return (report, finding) => {
    const run = byReport.get(report);
    if (run === undefined || report.asExpected) return false;
    // The one violation of the comparison stands for all of its findings.
    const isPart = (gap: string) =>
      finding === undefined ||
      gap === formatGap(report, finding) ||
      (finding.startsWith('compare/') && omitFindingData(gap) !== gap);
    return !findNewGaps([run], baseline).some(isPart);
  };
}

function countFailures(gaps: readonly string[]): number {
  return new Set(gaps.map(omitFindingData)).size;
}

/** Returns an exit code that counts only new gaps, inconclusive runs and a suite that tests nothing. */
export function compareWithBaseline(
  baseline: Baseline,
  runs: readonly ConformanceRun[],
  print: (text: string) => void,
): number {
  const gaps = listGaps(runs, baseline);
  const newGaps = findNewGaps(runs, baseline);
  for (const gap of gaps.filter((one) => !isCovered(one, baseline.listed))) {
    const label = newGaps.includes(gap) ? 'not in the baseline' : 'known problem in a scenario newer than the baseline';
    print(`${label}: ${escapeTerminal(gap)}\n`);
  }
  const known = gaps.filter((gap) => !newGaps.includes(gap));
  const excused = countFailures(known);
  if (excused > 0) print(`The baseline excuses ${pluralize(excused, 'known failure')}.\n`);
  const excusedWithoutData = countFailures(
    known.filter((gap) => omitFindingData(gap) !== gap && !isNewGap(omitFindingData(gap), baseline)),
  );
  if (excusedWithoutData > 0)
    print(
      `Note: the baseline names no data for ${pluralize(excusedWithoutData, 'finding')} of the comparison, so it would also excuse a new bug in the same requests. To end that, delete the file and let conform write it again.\n`,
    );
  const codes = inconclusiveExitCodes(runs);
  if (codes.length > 0) print(`${pluralize(codes.length, 'run')} did not complete. A baseline never excuses that.\n`);
  const unprepared = runs.find(isUnprepared);
  if (unprepared !== undefined) {
    print('A request of "given" failed. A baseline never excuses that.\n');
    codes.push(exitCodeOf(unprepared.report));
  } else if (comparesNothing(runs)) {
    print('The trials compared nothing. A baseline never excuses that.\n');
    codes.push(EXIT.undecided);
  }
  return worstExitCode([...codes, newGaps.length === 0 ? EXIT.asExpected : EXIT.notAsExpected]);
}

/**
 * Writes the current gaps to a new baseline file and returns the exit code. If a planned run is missing or inconclusive,
 * nothing is written, because its gaps would later be mistaken for regressions.
 */
export function createBaseline(
  file: string,
  runs: readonly ConformanceRun[],
  { system, notRun, hasStopped }: Pick<ConformanceSummary, 'system' | 'notRun'> & { hasStopped?: boolean },
  interrupted: boolean,
  print: (text: string) => void,
): number {
  const refuse = (why: string, code: number): number => {
    print(`Did not write the baseline ${escapeTerminal(file)}: ${why}.\n`);
    return code;
  };
  const countSkipped = (reason: string) => notRun.filter((entry) => entry.reason === reason).length;
  if (interrupted) return refuse('the test was interrupted', EXIT.interrupted);
  const codes = inconclusiveExitCodes(runs);
  if (codes.length > 0) return refuse(`${pluralize(codes.length, 'run')} did not complete`, worstExitCode(codes));
  const unprepared = runs.find(isUnprepared);
  if (unprepared !== undefined) return refuse('a request of "given" failed', exitCodeOf(unprepared.report));
  if (comparesNothing(runs)) return refuse('the trials compared nothing', EXIT.undecided);
  if (countSkipped('fail-fast') > 0)
    return refuse('--fail-fast skipped some runs. Run once without it', EXIT.notAsExpected);
  if (hasStopped || ['not-started', 'hang', 'nondeterministic'].some((reason) => countSkipped(reason) > 0))
    return refuse('the test stopped early', EXIT.broken);
  const gaps = listGaps(runs);
  const lines = gaps.length > 0 ? [...describeSuite(system, runs), ...gaps] : [];
  writeOutputFile('--baseline', file, lines.map((line) => `${line}\n`).join(''));
  print(
    `Wrote ${pluralize(countFailures(gaps), 'known failure')} to ${escapeTerminal(file)}. From now on, only new failures count.\n`,
  );
  for (const flag of ['first', 'only', 'for']) {
    const omitted = countSkipped(flag);
    if (omitted > 0)
      print(`The baseline does not cover the ${pluralize(omitted, 'scenario')} that --${flag} left out.\n`);
  }
  return EXIT.asExpected;
}

/** Returns the comments from which a later version sees which scenarios the baseline cannot know. */
function describeSuite(system: string, runs: readonly ConformanceRun[]): string[] {
  const hasDerived = runs.some(({ report }) => scenarioNameOf(report.file!).startsWith(DERIVED_PREFIX));
  // A scenario that did not run is named too, or it would inherit the others' problems.
  return hasDerived ? [DERIVED_FORMAT_LINE] : listAddedScenarios(system).map(formatSeenLine);
}

function inconclusiveExitCodes(runs: readonly ConformanceRun[]): number[] {
  return runs.filter(isInconclusive).map(({ report, interrupted }) => {
    if (interrupted === true) return EXIT.interrupted;
    return report.isUnreadable === true ? EXIT.badInput : EXIT.broken;
  });
}
