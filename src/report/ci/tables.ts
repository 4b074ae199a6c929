import { deriveReportOutcome, type ReportOutcome } from '../outcome.js';
import { type Report, reportTitle } from '../report.js';
import { countViolations, numberViolations } from '../violations.js';

/** One report as a table row. The field names are the CSV column names. */
export interface TableRow {
  name: string;
  verdict: ReportOutcome['kind'];
  /** The first violated rule, or '' if there is none. */
  rule: string;
  /** The reason for the outcome, or '' for a pass. */
  sentence: string;
  /** The line of the checked file that the sentence refers to, or '' if it is not known. */
  line: string;
}

export function toTableRow(report: Report): TableRow {
  const { kind, summary } = deriveReportOutcome(report);
  const [first] = numberViolations(report.checks);
  const more = report.checks.reduce((sum, check) => sum + countViolations(check), 0) - 1;
  let sentence = kind === 'pass' ? '' : summary;
  if (kind === 'fail' && first !== undefined)
    sentence = `${first.violation.summary}${more > 0 ? ` (and ${more} more)` : ''}`;
  return {
    name: reportTitle(report),
    verdict: kind,
    rule: first === undefined ? '' : `${first.checker}/${first.violation.rule}`,
    sentence,
    line: report.line === undefined ? '' : String(report.line),
  };
}

const COLUMNS = ['name', 'verdict', 'rule', 'sentence', 'line'] as const;

/** Renders RFC 4180 CSV with a header row. Cells that a spreadsheet would run as a formula are escaped. */
export function renderCsv(reports: readonly Report[]): string {
  const rows = reports.map(toTableRow).map((row) => COLUMNS.map((column) => csvCell(row[column])).join(','));
  return `${[COLUMNS.join(','), ...rows].join('\r\n')}\r\n`;
}

function csvCell(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Renders a Markdown table for a pull request comment or a build summary. */
export function renderMarkdown(reports: readonly Report[]): string {
  const rows = reports
    .map(toTableRow)
    .map((row) => `| ${COLUMNS.map((column) => escapeMarkdown(row[column])).join(' | ')} |`);
  return `${[`| ${COLUMNS.join(' | ')} |`, `|${' --- |'.repeat(COLUMNS.length)}`, ...rows].join('\n')}\n`;
}

/** Escapes a cell so that it cannot contain markup, a link or a mention. */
export function escapeMarkdown(text: string): string {
  return text.replace(/\s+/g, ' ').replace(/[\\`*_{}[\]<>()#+!|~@&:]/g, (c) => `&#${c.charCodeAt(0)};`);
}
