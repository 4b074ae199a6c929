import { describeMissedExpectation, type Report, reportOutcome, reportTitle, violatedRulesOf } from '../report.js';
import { countViolations } from '../violations.js';

/** What a table says of one report. */
export interface TableRow {
  name: string;
  /** `pass`, `fail`, `unknown`, `missed`, or `unreadable`. */
  verdict: string;
  /** The first rule that is broken; '' where none is. */
  rule: string;
  sentence: string;
  /** Where in the file that was judged; '' where nobody can say. */
  line: string;
}

export function toTableRow(report: Report): TableRow {
  const [rule = ''] = violatedRulesOf(report.checks);
  const [first] = report.checks.flatMap(({ violations }) => violations);
  const more = report.checks.reduce((sum, check) => sum + countViolations(check), 0) - 1;
  const summary = first === undefined ? report.because : `${first.summary}${more > 0 ? ` (and ${more} more)` : ''}`;
  return {
    name: reportTitle(report),
    verdict: report.broken !== undefined ? 'unreadable' : reportOutcome(report),
    rule,
    sentence: report.broken ?? describeMissedExpectation(report) ?? (report.verdict === 'pass' ? '' : summary),
    line: report.line === undefined ? '' : String(report.line),
  };
}

const COLUMNS = ['name', 'verdict', 'rule', 'sentence', 'line'] as const;

/** RFC 4180, with a heading. What a spreadsheet would take for a formula stays text. */
export function renderCsv(reports: readonly Report[]): string {
  const rows = reports.map(toTableRow).map((row) => COLUMNS.map((column) => csvCell(row[column])).join(','));
  return `${[COLUMNS.join(','), ...rows].join('\r\n')}\r\n`;
}

function csvCell(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** A table for a comment, or for the summary of a build. */
export function renderMarkdown(reports: readonly Report[]): string {
  const rows = reports
    .map(toTableRow)
    .map((row) => `| ${COLUMNS.map((column) => markdownCell(row[column])).join(' | ')} |`);
  return `${[`| ${COLUMNS.join(' | ')} |`, `|${' --- |'.repeat(COLUMNS.length)}`, ...rows].join('\n')}\n`;
}

/** Nothing in a cell is markup, a link or a mention. */
function markdownCell(text: string): string {
  return text.replace(/\s+/g, ' ').replace(/[\\`*_{}[\]<>()#+!|~@&:]/g, (c) => `&#${c.charCodeAt(0)};`);
}
