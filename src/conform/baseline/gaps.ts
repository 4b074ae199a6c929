/**
 * A *gap* is one thing that keeps a suite from passing, written as a line of a baseline, such as `lost-reply: exactly-once/lost`. It
 * contains nothing that varies between runs. A baseline excuses a gap if it has that line.
 *
 * Earlier releases wrote shorter lines, without the name of an invariant or a crash, or without the data that differs. Such a line
 * was written for one finding. It excuses that finding if only one fits, and none if several do, because any of them may be the new one.
 */

import { digestFinding } from '../../../checkers/base/finding-digest.js';
import {
  formatFindingId,
  isDeath,
  listFindingIds,
  parseFindingId,
  ruleOfFinding,
} from '../../../checkers/base/finding-id.js';
import type { Obligation } from '../../../checkers/base/obligation.js';
import { nameFindingData } from '../../report/explainer.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import type { Report } from '../../report/report.js';
import { scenarioNameOf } from '../../report/report.js';
import { followsExit, unmetFindingOf } from '../../report/requirements.js';
import type { Baseline } from './baseline-file.js';
import { omitFindingData } from './baseline-file.js';

export interface Gap {
  line: string;
  /** Set for an unmet expectation: whether its run also violates a rule. */
  expectation?: { isBesideViolation: boolean };
  /** Set for data that differs in the run, but not in the violation that it reports, so that it may show a second bug. */
  isUnreported?: boolean;
}

/** These stand in place of a scenario. The search has no line for each seed, because its scenarios change with the node. */
export const GENERATED_SEARCH = 'generated search';
export const WHOLE_SUITE = 'whole suite';

/** The name of a crash may quote a secret, and a baseline is usually committed. */
export function formatGap(scenario: string, problem: string): string {
  const { rule, name } = parseFindingId(problem);
  const isNamedCrash = isDeath(problem) && name !== undefined;
  return `${scenario}: ${isNamedCrash ? formatFindingId({ rule, name: digestFinding(problem) }) : problem}`;
}

export function listRunGaps(report: Report, scenario = scenarioNameOf(report.file!)): Gap[] {
  if (report.asExpected) return [];
  const toGap = (problem: string): Gap => ({ line: formatGap(scenario, problem) });
  const ids = listFindingIds(report.checks);
  const named = report.checks.flatMap(({ violations }) => violations).flatMap((one) => nameFindingData(one) ?? []);
  const withData = [...new Set(named.flatMap(({ all }) => all))];
  const reported = named.flatMap((one) => one.reported);
  const ofRun = report.sections?.find(({ findings }) => findings)?.findings ?? withData;
  const gaps = [
    ...ids.filter((id) => !withData.some((one) => omitFindingData(one) === id)).map(toGap),
    ...ofRun.map((one) => ({ ...toGap(one), isUnreported: !reported.includes(one) })),
    ...report.unmet
      .filter((step) => !followsExit(report, step))
      .map((step) => ({
        ...toGap(unmetFindingOf(step)),
        expectation: { isBesideViolation: ids.length > 0 },
      })),
  ];
  return gaps.length > 0 ? gaps : [toGap(deriveReportOutcome(report).kind)];
}

/** Takes an obligation that the suite has left open, although none of its runs has. */
export function toSuiteGap({ what }: Obligation): Gap {
  return { line: formatGap(WHOLE_SUITE, formatFindingId({ rule: 'unknown', name: what })) };
}

export function listGapLines(gaps: readonly Gap[]): string[] {
  return [...new Set(gaps.map(({ line }) => line))].sort();
}

/** Returns the lines of the gaps that the baseline does not excuse. */
export function findNewGaps(gaps: readonly Gap[], { lines, listsExpectations }: Baseline): string[] {
  const unlisted = gaps.filter(({ line }) => !lines.has(line));

  function hasShortLine({ line, isUnreported }: Gap): boolean {
    const short = shorten(line).find((one) => lines.has(one));
    if (short === undefined || gaps.some((other) => other.line === short)) return false;
    const fitting = unlisted.filter((other) => shorten(other.line).includes(short));
    return !isUnreported && new Set(fitting.map((other) => omitFindingData(other.line))).size === 1;
  }

  /** In an old file, the violated rules of a run stand for its unmet expectations too. Without a violation, `missed` does. */
  function isImplied({ line, expectation }: Gap): boolean {
    if (listsExpectations || expectation === undefined) return false;
    return expectation.isBesideViolation || lines.has(ruleOfFinding(line));
  }

  // Several runs may have the same gap. It is the reported one if it is so in any of them.
  const excused = listGapLines(unlisted.filter(hasShortLine));
  return listGapLines(unlisted.filter((gap) => !excused.includes(gap.line) && !isImplied(gap)));
}

/** Returns the line without its data, and without its name too. */
function shorten(line: string): string[] {
  const finding = omitFindingData(line);
  return [finding, ruleOfFinding(finding)];
}

/** Returns the findings that a baseline lists with their data for the scenario in `file`. */
export function listKnownFindings({ lines }: Baseline, file: string): string[] {
  const start = `${scenarioNameOf(file)}: `;
  return [...lines].flatMap((line) =>
    line.startsWith(start) && omitFindingData(line) !== line ? line.slice(start.length) : [],
  );
}
