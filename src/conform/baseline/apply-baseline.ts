/**
 * Compares the gaps of a suite with a baseline, or writes them to it. A gap that the baseline lacks has the exit code that it would
 * have without one. A run that did not complete, or that tested nothing, is never excused.
 */

import { isBlocking, type Obligation } from '../../../checkers/base/obligation.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { EXIT, exitCodeOf, worstExitCode } from '../../app/exit-code.js';
import { writeOutputFile } from '../../app/reports/output-paths.js';
import { type ConformanceRun, isInconclusive } from '../../app/run/conformance-run.js';
import type { ExcuseTest } from '../../report/ci/junit.js';
import { escapeTerminal } from '../../report/escape.js';
import { scenarioNameOf } from '../../report/report.js';
import { isFailedGiven } from '../../run/scenario-obligations.js';
import { pluralize } from '../../support/text/pluralize.js';
import type { ConformanceSummary } from '../report/summary.js';
import type { SuiteSearch } from '../suite-search.js';
import { type Baseline, formatBaseline, omitFindingData, scenarioOfBaselineLine } from './baseline-file.js';
import {
  findNewGaps,
  formatGap,
  type Gap,
  GENERATED_SEARCH,
  listGapLines,
  listRunGaps,
  toSuiteGap,
  WHOLE_SUITE,
} from './gaps.js';

/** All that a baseline may excuse. */
export interface SuiteEvidence {
  runs: readonly ConformanceRun[];
  search?: SuiteSearch | undefined;
  /** What the suite must meet beyond its runs. */
  obligations?: readonly Obligation[];
}

export interface BaselineResult {
  /** The exit code of the runs and the search. */
  code: number;
  /** The lines that the baseline lacks. */
  newGaps: string[];
  /** The lines that say what is excused, and whether the file was written. */
  notes: string;
  isExcused: ExcuseTest;
  isSearchExcused: boolean;
  /** The obligations of the suite that the baseline does not excuse. */
  obligations: Obligation[];
}

/** Something that no baseline excuses, as a clause. */
interface Obstacle {
  why: string;
  code: number;
}

/** Returns true if a request of `given` has failed. If a baseline could list such runs, a suite that tests nothing would pass. */
function isUnprepared({ report: { verdict, obligations = [] } }: ConformanceRun): boolean {
  return verdict === 'unknown' && obligations.some(isFailedGiven);
}

/** Returns a clause if no run has failed or tested anything, as with trials of a dead service. */
function whyEmpty(runs: readonly ConformanceRun[]): string | undefined {
  const reasons = runs.map(({ report: { verdict, checks, obligations = [] } }) =>
    verdict === 'unknown'
      ? checks.flatMap((check) => CHECKERS[check.checker]?.ownRuns?.whyEmpty(check, obligations) ?? [])[0]
      : undefined,
  );
  return reasons.includes(undefined) ? undefined : reasons[0];
}

function listObstacles({ runs, search }: SuiteEvidence): Obstacle[] {
  const obstacles: Obstacle[] = [];
  const codes = runs.filter(isInconclusive).map(({ report, interrupted }) => {
    if (interrupted === true) return EXIT.interrupted;
    return report.isUnreadable === true ? EXIT.badInput : EXIT.broken;
  });
  if (codes.length > 0)
    obstacles.push({ why: `${pluralize(codes.length, 'run')} did not complete`, code: worstExitCode(codes) });
  const unprepared = runs.find(isUnprepared);
  const emptiness = whyEmpty(runs);
  if (unprepared !== undefined)
    obstacles.push({ why: 'a request of "given" failed', code: exitCodeOf(unprepared.report) });
  else if (emptiness !== undefined) obstacles.push({ why: emptiness, code: EXIT.undecided });
  if (search?.isIncomplete) {
    const code = search.code === EXIT.notAsExpected ? EXIT.broken : search.code;
    obstacles.push({ why: 'the generated search did not complete', code });
  }
  return obstacles;
}

const isExcusable = (obligation: Obligation) => isBlocking(obligation) && obligation.kind !== 'completion';

/** Returns the gaps of each run that shows how the node behaves, and all gaps of the suite. */
function collectGaps({ runs, search, obligations = [] }: SuiteEvidence) {
  const conclusive = runs.filter((run) => !isInconclusive(run) && !isUnprepared(run));
  const byReport = new Map(conclusive.map(({ report }) => [report, listRunGaps(report)]));
  const ofSearch = (search?.problems ?? []).map((problem): Gap => ({ line: formatGap(GENERATED_SEARCH, problem) }));
  const all = [...[...byReport.values()].flat(), ...ofSearch, ...obligations.filter(isExcusable).map(toSuiteGap)];
  return { byReport, ofSearch, all };
}

/** A finding of the comparison counts once, however many lines it has. */
function countFailures(lines: readonly string[]): string {
  return pluralize(new Set(lines.map(omitFindingData)).size, 'known failure');
}

export function compareWithBaseline(baseline: Baseline, evidence: SuiteEvidence): BaselineResult {
  const { runs, search, obligations = [] } = evidence;
  const { byReport, ofSearch, all } = collectGaps(evidence);
  const newLines = findNewGaps(all, baseline);
  const isNew = ({ line }: Gap) => newLines.includes(line);
  const obstacles = listObstacles(evidence);

  const isEmptySuite = whyEmpty(runs) !== undefined;
  const isExcused: ExcuseTest = (report, finding) => {
    const isOfSearch = search?.failures.includes(report) === true;
    if (report.asExpected || isEmptySuite || !(isOfSearch || byReport.has(report))) return false;
    const scenario = isOfSearch ? GENERATED_SEARCH : scenarioNameOf(report.file!);
    // The one violation of the comparison stands for all of its findings.
    const isPart = ({ line }: Gap) =>
      finding === undefined ||
      line === formatGap(scenario, finding) ||
      (finding.startsWith('compare/') && omitFindingData(line) !== line);
    return !listRunGaps(report, scenario).filter(isPart).some(isNew);
  };

  const excused = all.filter((gap) => !isNew(gap));
  const isExact = excused.every(({ line }) => baseline.lines.has(line));
  const known = listGapLines(
    excused.filter(({ line, expectation }) => baseline.lines.has(line) || !expectation?.isBesideViolation),
  );
  const notes = [
    ...(known.length > 0 ? [`The baseline excuses ${countFailures(known)}.`] : []),
    ...(isExact ? [] : ['Some of its lines do not name their finding in full. --update-baseline completes them.']),
    ...obstacles.map(({ why }) => `A baseline never excuses that ${why}.`),
  ];
  const runCodes = [...byReport].flatMap(([report, gaps]) => (gaps.some(isNew) ? exitCodeOf(report) : []));
  // A search that fails for a reason that has no line is not excused either.
  const isSearchKnown = ofSearch.length > 0 && !ofSearch.some(isNew);
  const searchCodes = search === undefined || isSearchKnown ? [] : [search.code];
  return {
    code: worstExitCode([...runCodes, ...searchCodes, ...obstacles.map(({ code }) => code)]),
    newGaps: newLines,
    notes: notes.map((note) => `${note}\n`).join(''),
    isExcused,
    isSearchExcused: isSearchKnown && !search!.isIncomplete,
    obligations: obligations.filter((one) => !isExcusable(one) || isNew(toSuiteGap(one))),
  };
}

/** Which runs of a suite are missing, and why. */
export interface SuiteScope extends Pick<ConformanceSummary, 'notRun'> {
  /** The names of the scenarios of the suite, including those of `notRun`. */
  scenarios: readonly string[];
  interrupted: boolean;
  hasStopped: boolean;
}

/**
 * Replaces the lines of the scenarios that ran with their current gaps, and keeps all other lines. If a planned run is missing or
 * inconclusive, nothing is written, because its gaps would later be mistaken for regressions.
 */
export function updateBaseline(
  file: string,
  old: Baseline,
  evidence: SuiteEvidence,
  scope: SuiteScope,
): BaselineResult {
  const [obstacle] = [...(scope.interrupted ? [INTERRUPT] : []), ...listObstacles(evidence), ...listStops(scope)];
  if (obstacle !== undefined)
    return {
      code: obstacle.code,
      newGaps: [],
      notes: `Did not write the baseline ${escapeTerminal(file)}: ${obstacle.why}.\n`,
      isExcused: () => false,
      isSearchExcused: false,
      obligations: [...(evidence.obligations ?? [])],
    };
  const tested = new Set<string | undefined>(scope.scenarios);
  for (const { scenario } of scope.notRun) tested.delete(scenario);
  if (evidence.search !== undefined) tested.add(GENERATED_SEARCH);
  if (!isSelection(scope)) tested.add(WHOLE_SUITE);
  const current = listGapLines(collectGaps(evidence).all);
  const kept = [...old.lines].filter((line) => current.includes(line) || !tested.has(scenarioOfBaselineLine(line)));
  const lines = new Set([...kept, ...current]);
  writeOutputFile('--baseline', file, formatBaseline(lines));
  const untested = kept.filter((line) => !current.includes(line) && scenarioOfBaselineLine(line) !== undefined);
  const rest = untested.length > 0 ? `, and kept ${pluralize(untested.length, 'line')} for what did not run` : '';
  const notes = `Wrote ${countFailures(current)} to ${escapeTerminal(file)}${rest}.\n`;
  return { ...compareWithBaseline({ lines, listsExpectations: true }, evidence), notes };
}

/** Whether the user has asked for only a part of the suite. */
export function isSelection({ notRun }: Pick<ConformanceSummary, 'notRun'>): boolean {
  return notRun.some(({ reason }) => ['first', 'only', 'last-failed', 'for'].includes(reason));
}

const INTERRUPT: Obstacle = { why: 'the test was interrupted', code: EXIT.interrupted };

function listStops({ notRun, hasStopped }: SuiteScope): Obstacle[] {
  if (notRun.some(({ reason }) => reason === 'fail-fast'))
    return [{ why: '--fail-fast skipped some runs. Run once without it', code: EXIT.notAsExpected }];
  return hasStopped ? [{ why: 'the test stopped early', code: EXIT.broken }] : [];
}
