import type { Verdict } from '../../checkers/core/verdict.js';
import { escapeTerminal } from './escape.js';
import { describeMissedExpectation, type Report, reportOutcome } from './report.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './terminal/layout.js';

/** One run of a node in one scenario, by the scenario's number. */
export interface ConformanceRun {
  number: number;
  report: Report;
}

const MARKS = { pass: '+', fail: 'x', unknown: '?' } as const;

/**
 * What holds in which scenario: a line for each check, a column for each scenario. `+` it holds, `x` it does not, `?` nobody can say, `.`
 * it was not put to the test. Below it the reason for every gap, once.
 */
export function formatConformanceTable(runs: readonly ConformanceRun[], layout: TextLayout = PLAIN_LAYOUT): string {
  const numbers = [...new Set(runs.map(({ number }) => number))];
  const names = [...new Set(runs.flatMap(({ report }) => report.checks.map(({ checker }) => checker)))];
  const width = Math.max(...names.map((name) => name.length), 0);
  const columns = (cells: readonly string[]) => cells.map((cell) => cell.padStart(3)).join('');
  const lines = [`${' '.repeat(width)}${columns(numbers.map(String))}`];
  const reasons = new Map<string, string>();
  for (const name of names) {
    const cells = numbers.map((number) => {
      const reports = runs.filter((run) => run.number === number).map(({ report }) => report);
      const mark = markOf(name, reports);
      if (mark === MARKS.fail || mark === MARKS.unknown)
        reasons.set(name, reasons.get(name) ?? reasonOf(name, reports));
      return mark;
    });
    lines.push(`${name.padEnd(width)}${columns(cells)}`);
  }
  const reasonLines = [...reasons].flatMap(([name, reason]) => wrapText('', 2, `${name}: ${reason}`, layout, 0));
  return [...lines, '', ...reasonLines, ...(reasonLines.length > 0 ? [''] : [])].join('\n');
}

/** Why nobody can say of a check that was put to the test: the node tells too little. */
const LACKS_EVIDENCE: readonly Verdict['reason'][] = ['ambiguous', 'unsupported'];

function markOf(name: string, reports: readonly Report[]): string {
  const checks = reports.flatMap(({ checks, notExercised }) =>
    checks.filter(
      ({ checker, reason }) => checker === name && (!notExercised.includes(name) || LACKS_EVIDENCE.includes(reason)),
    ),
  );
  if (checks.length === 0) return '.';
  if (checks.some(({ verdict }) => verdict === 'fail')) return MARKS.fail;
  return checks.some(({ verdict }) => verdict === 'unknown') ? MARKS.unknown : MARKS.pass;
}

function reasonOf(name: string, reports: readonly Report[]): string {
  const checks = reports.flatMap(({ checks }) => checks.filter(({ checker }) => checker === name));
  const failed = checks.flatMap(({ violations }) => violations)[0];
  const undecided = checks.find(({ verdict }) => verdict === 'unknown');
  return escapeTerminal(
    failed?.summary ?? [undecided?.why, undecided?.remedy].filter((part) => part !== undefined).join('; '),
  );
}

/** What is missing, a line each, in words that stay the same from run to run: the scenario, and the rule. */
export function conformanceGaps(runs: readonly ConformanceRun[]): string[] {
  const gaps = runs.flatMap(({ report }) => {
    if (report.asExpected) return [];
    const rules = report.checks.flatMap(({ checker, violations }) =>
      violations.map(({ rule }) => `${checker}/${rule}`),
    );
    const others = report.verdict === 'fail' ? [] : [reportOutcome(report)];
    return [...rules, ...others].map((what) => `${report.scenario}: ${what}`);
  });
  return [...new Set(gaps)].sort();
}

/** Of a run that was not as expected: what is to be mended. */
export function firstProblemOf(report: Report): string {
  return report.broken ?? describeMissedExpectation(report) ?? report.because;
}
