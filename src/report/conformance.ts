import { basename, extname } from 'node:path';
import { violatedRules } from '../../checkers/core/expected-verdict.js';
import type { Verdict } from '../../checkers/core/verdict.js';
import { escapeTerminal } from './escape.js';
import { deriveReportOutcome } from './outcome.js';
import type { Report } from './report.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './terminal/layout.js';

/** One run of a conformance test. `number` is the scenario's column in the table. */
export interface ConformanceRun {
  number: number;
  report: Report;
}

const MARKS = { pass: '+', fail: 'x', unknown: '?' } as const;

/**
 * Formats a table with a row per checker and a column per scenario: `+` passed, `x` failed, `?` undecided, `.` not
 * exercised. Below the table, each checker that did not pass gets one line with the reason.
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

/** Reasons that mean that the check was exercised, but the node reported too little to decide it. */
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

/**
 * Lists what did not pass as `SCENARIO: RULE`, or `SCENARIO: OUTCOME` if no rule was violated. These are the lines of a
 * baseline file, so they contain nothing that varies between runs. `SCENARIO` is the scenario's file name without its
 * extension, which stays the same when a title is reworded.
 */
export function conformanceGaps(runs: readonly ConformanceRun[]): string[] {
  const gaps = runs.flatMap(({ report }) => {
    if (report.asExpected) return [];
    const scenario = report.file === undefined ? report.scenario : basename(report.file, extname(report.file));
    // Existing baselines list every broken run as `broken`, even one that also missed an expectation.
    const outcome = report.broken === undefined ? deriveReportOutcome(report).kind : 'broken';
    const problems = report.verdict === 'fail' ? violatedRules(report.checks) : [outcome];
    return problems.map((problem) => `${scenario}: ${problem}`);
  });
  return [...new Set(gaps)].sort();
}
