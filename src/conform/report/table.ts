import type { Verdict } from '../../../checkers/base/verdict.js';
import type { ConformanceRun } from '../../app/run/conformance-run.js';
import { nameFindingData } from '../../report/explainer.js';
import { formatUnmetExpectation } from '../../report/report.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { pluralize } from '../../support/text/pluralize.js';

/** The marks of the table and their meanings, most important first. A scenario with several runs shows the first. */
const LEGEND = {
  x: 'failed',
  '!': 'the run did not complete',
  '?': 'could not be checked',
  '+': 'passed',
  '.': 'not exercised',
} as const;
type Mark = keyof typeof LEGEND;
const MARKS = Object.keys(LEGEND) as Mark[];

/** The result of one check in one run. `reason` explains a failure, or a check without a verdict. */
interface Cell {
  mark: Mark;
  reason?: string;
}

/** The row for the results that a scenario expects of its steps. No checker reports those. */
const EXPECTATIONS_ROW = 'expected results';
const MIN_COLUMN_WIDTH = 3;
/** A larger table leaves out the blocks in which everything passed. */
const MAX_FULL_COLUMNS = 60;

/**
 * Formats a table with a row per checker and a column per scenario, split into blocks that fit the line width. A legend
 * follows, and then one reason for each row that did not pass. Returns '' if no check ran.
 */
export function formatConformanceTable(runs: readonly ConformanceRun[], layout: TextLayout = PLAIN_LAYOUT): string {
  const numbers = [...new Set(runs.map(({ number }) => number))];
  const names = [...new Set(runs.flatMap(({ report }) => report.checks.map(({ checker }) => checker)))];
  if (names.length === 0) return '';
  const cellsOf = (toCell: (run: ConformanceRun) => Cell): Cell[] =>
    numbers.map((number) => mostImportant(runs.filter((run) => run.number === number).map(toCell)));
  const rows = names.map((name) => ({ name, cells: cellsOf((run) => checkCell(name, run)) }));
  const expectations = cellsOf(expectationsCell);
  if (expectations.some(({ mark }) => mark === 'x')) rows.push({ name: EXPECTATIONS_ROW, cells: expectations });

  const nameWidth = Math.max(...rows.map(({ name }) => name.length));
  const columnWidth = Math.max(MIN_COLUMN_WIDTH, String(Math.max(...numbers)).length + 1);
  const perBlock = Math.max(Math.floor((layout.width - nameWidth) / columnWidth), 1);
  const lines: string[] = [];
  let omitted = 0;
  for (let start = 0; start < numbers.length; start += perBlock) {
    const hasPassed = rows.every(({ cells }) => cells.slice(start, start + perBlock).every(({ mark }) => mark === '+'));
    if (hasPassed && numbers.length > MAX_FULL_COLUMNS) {
      omitted += Math.min(perBlock, numbers.length - start);
      continue;
    }
    const formatRow = (name: string, cells: readonly string[]) =>
      cells
        .slice(start, start + perBlock)
        .reduce((row, cell) => row + cell.padStart(columnWidth), name.padEnd(nameWidth));
    lines.push(formatRow('', numbers.map(String)));
    for (const { name, cells } of rows)
      lines.push(
        formatRow(
          name,
          cells.map(({ mark }) => mark),
        ),
      );
    lines.push('');
  }
  if (omitted === numbers.length) return `Every check passed in ${omitted} scenarios.\n`;
  if (omitted > 0) lines.push(`Every check passed in ${pluralize(omitted, 'other scenario')}.`, '');
  lines.push(MARKS.map((mark) => `${mark} ${LEGEND[mark]}`).join('   '), '');
  const reasons = rows.flatMap(({ name, cells }) => {
    const explained = cells.filter(({ reason }) => reason !== undefined);
    return explained.length === 0 ? [] : wrapText('', 2, `${name}: ${mostImportant(explained).reason}`, layout, 0);
  });
  return [...lines, ...reasons, ...(reasons.length > 0 ? [''] : [])].join('\n');
}

function mostImportant(cells: readonly Cell[]): Cell {
  return cells.reduce((best, cell) => (MARKS.indexOf(cell.mark) < MARKS.indexOf(best.mark) ? cell : best));
}

/** Returns true if an unknown verdict means that the run gave the checker nothing to check. */
export function isNotExercised({ reason }: Pick<Verdict, 'reason'>): boolean {
  return reason === 'vacuous' || reason === 'precondition';
}

function checkCell(name: string, { report, hasPeers }: ConformanceRun): Cell {
  const { checks, notExercised, broken } = report;
  const own = checks.filter(({ checker }) => checker === name);
  const failed = own.find(({ verdict }) => verdict === 'fail');
  // The summary lists the findings that name their data.
  if (failed?.violations[0] && nameFindingData(failed.violations[0])) return { mark: 'x' };
  if (failed !== undefined) return { mark: 'x', reason: failed.violations[0]?.summary ?? '' };
  if (broken !== undefined) return { mark: '!' };
  // A check that the scenario names must reach a verdict, so it is undecided even if it had nothing to check.
  const unknown = own.find(
    (check) => check.verdict === 'unknown' && !(notExercised.includes(name) && isNotExercised(check)),
  );
  // A scenario may inject a fault that the system does not tolerate, to test that it stays safe. It need not make progress then.
  if (name === 'progress' && unknown?.reason === 'precondition' && report.asExpected)
    return { mark: '.', reason: `not required where ${unknown.why}` };
  // The user cannot supply what a peer withholds.
  if (unknown !== undefined && !(hasPeers && report.asExpected))
    return { mark: '?', reason: [unknown.why, unknown.remedy].filter((part) => part !== undefined).join('; ') };
  return { mark: own.some(({ verdict }) => verdict === 'pass') && !notExercised.includes(name) ? '+' : '.' };
}

function expectationsCell({ report }: ConformanceRun): Cell {
  if (report.broken !== undefined) return { mark: '!' };
  const [first] = report.unmet;
  return first === undefined ? { mark: '+' } : { mark: 'x', reason: formatUnmetExpectation(report, first) };
}
