import { createRequire } from 'node:module';
import { maskReportText } from '../../history/output-masking.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminalData } from '../escape.js';
import { deriveReportOutcome, type ReportOutcome } from '../outcome.js';
import { formatSeedSuffix, mergeSections, type Report, reportTitle } from '../report.js';
import { countViolations, numberViolations } from '../violations.js';
import type { SkippedSuite } from './junit.js';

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
    name: maskReportText(reportTitle(report)),
    verdict: kind,
    rule: first === undefined ? '' : `${first.checker}/${first.violation.rule}`,
    sentence: maskReportText(sentence),
    line: report.line === undefined ? '' : String(report.line),
  };
}

const COLUMNS = ['name', 'verdict', 'rule', 'sentence', 'line'] as const;

/** Renders RFC 4180 CSV with a header row. Formulas, and control characters other than line feeds, are escaped. */
export function renderCsv(reports: readonly Report[], skipped: readonly SkippedSuite[] = []): string {
  const columns = [...COLUMNS, ...Object.keys(reports[0] ? mergeSections(reports[0], 'columns') : {})];
  const records: Record<string, string>[] = [
    ...reports.map((report) => ({ ...mergeSections(report, 'columns'), ...toTableRow(report) })),
    ...skipped.map(({ name, why }) => ({ name: maskReportText(name), verdict: 'skipped', sentence: why })),
  ];
  const rows = records.map((row) => columns.map((column) => escapeCsvCell(row[column] ?? '')));
  const { stringify }: typeof import('csv-stringify/sync') = createRequire(import.meta.url)('csv-stringify/sync');
  return stringify([columns, ...rows], { record_delimiter: 'windows', quoted_match: '\n' });
}

/** The library's `escape_formulas` misses a formula that follows a space. */
function escapeCsvCell(text: string): string {
  const printable = text.split('\n').map(escapeTerminalData).join('\n');
  return /^\s*[=+\-@]/.test(printable) ? `'${printable}` : printable;
}

const MARKDOWN_COLUMNS = [...COLUMNS, 'seed'] as const;
/** The room for the sentences that say what was left out. */
const OMISSION_BYTES = 200;

/**
 * Renders a Markdown table for a pull request comment or a build summary, followed by `footer`. If the text would exceed `maxBytes`,
 * the rows of unexpected results are the last to be left out.
 */
export function renderMarkdown(reports: readonly Report[], footer?: string, maxBytes = Infinity): string {
  const formatRow = (cells: readonly string[]) => `| ${cells.join(' | ')} |\n`;
  const heading = formatRow(MARKDOWN_COLUMNS) + formatRow(MARKDOWN_COLUMNS.map(() => '---'));
  const rows = reports.map((report) => {
    const row = { ...toTableRow(report), seed: formatSeedSuffix(report) === '' ? '' : String(report.seed) };
    return { report, text: formatRow(MARKDOWN_COLUMNS.map((column) => escapeMarkdown(row[column]))) };
  });
  const room = maxBytes - Buffer.byteLength(heading) - OMISSION_BYTES;
  const footerLines = footer === undefined ? [] : `\n${footer}`.split(/(?<=\n)/);
  const shownFooter = footerLines.slice(0, countFitting(footerLines, room / 2)).join('');
  const byUrgency = rows.toSorted((a, b) => Number(a.report.asExpected) - Number(b.report.asExpected));
  const count = countFitting(
    byUrgency.map(({ text }) => text),
    room - Buffer.byteLength(shownFooter),
  );
  const omitted = new Set(byUrgency.slice(count));
  const unexpected = [...omitted].filter(({ report }) => !report.asExpected).length;
  return [
    heading,
    ...rows.flatMap((row) => (omitted.has(row) ? [] : row.text)),
    omitted.size === 0
      ? ''
      : `\nNot shown for lack of space: ${pluralize(omitted.size, 'row')}, ${unexpected} not as expected.\n`,
    shownFooter,
    shownFooter === footerLines.join('') ? '' : '\nThe rest is not shown for lack of space.\n',
  ].join('');
}

/** Returns how many of the first lines fit. */
function countFitting(lines: readonly string[], maxBytes: number): number {
  let bytes = 0;
  const excess = lines.findIndex((line) => (bytes += Buffer.byteLength(line)) > maxBytes);
  return excess < 0 ? lines.length : excess;
}

/** A run of the characters that occur in addresses, none of which is special in a code span, or any other character. */
const WORD_OR_CHARACTER = /[\p{L}\p{N}_.:/@#%+=?~-]+|./gu;
/** What GitHub turns into a link: a web or email address, a mention, or a reference to an issue. */
const AUTOLINK = /www\.|:\/\/|@|#\d|\bGH-\d/i;
const MARKUP = /[\\`*_{}[\]<>()#+!|~@&:$]/g;

/**
 * Escapes a cell so that it cannot contain markup, a link or a control character. GitHub finds addresses and mentions
 * after it has decoded character references, so only a code span keeps them as text.
 */
export function escapeMarkdown(text: string): string {
  return escapeTerminalData(text.replace(/\s+/g, ' ')).replace(WORD_OR_CHARACTER, (word) =>
    AUTOLINK.test(word) ? `\`${word}\`` : word.replace(MARKUP, (c) => `&#${c.charCodeAt(0)};`),
  );
}
