import type { ChildMeasurement } from './in-child.js';

/** One row of the results table. */
export interface TransactionBenchRow extends ChildMeasurement {
  /** A data model, or the name of a hostile log. */
  log: string;
  /** For a hostile log, this is the number of events. */
  transactions: number;
  level: string;
  /** The exponent with which time grew since the previous size: for reading and checking, and for verification. */
  growth?: number;
  growthVerifying?: number;
}

export const BENCH_TABLE_HEADING = `  ${'seconds | ratio to JSON.parse'.padEnd(33)} parse   read  check verify |   all  check |   MiB growth  verdict`;

/** A row without problems fits into 100 columns. */
export function formatBenchRow(row: TransactionBenchRow): string {
  const { parsing, reading, checking, verifying, peak, growth, level, problem, verdict, answer } = row;
  const name = `  ${level.padEnd(33)}`;
  if (parsing === undefined || reading === undefined || checking === undefined) return `${name} ${problem}`;
  const formatNumber = (value: number | undefined, width: number, digits = 2) =>
    (value === undefined ? '-' : value.toFixed(digits)).padStart(width);
  const seconds = [
    formatNumber(parsing, 5),
    formatNumber(reading, 6),
    formatNumber(checking, 6),
    formatNumber(verifying, 6),
  ].join(' ');
  const ratios = [formatNumber((reading + checking) / parsing, 5), formatNumber(checking / parsing, 6)].join(' ');
  const problems = [problem, answer].filter((text) => text !== undefined && text !== 'holds' && text !== '-');
  const status = [verdict, ...problems].join(', ');
  return `${name} ${seconds} | ${ratios} | ${formatNumber(peak, 5, 0)} ${formatNumber(growth, 6)}  ${status}`;
}

/** Formats 1000000 as 1M and 10000 as 10k. */
export function abbreviateCount(count: number): string {
  return count % 1e6 === 0 ? `${count / 1e6}M` : count % 1000 === 0 ? `${count / 1000}k` : String(count);
}
