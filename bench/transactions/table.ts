import type { ChildMeasurement } from './in-child.js';

/** One line of the results. */
export interface TransactionBenchRow extends ChildMeasurement {
  /** A model, or the name of a hostile log. */
  log: string;
  /** Of a hostile log: events. */
  transactions: number;
  level: string;
  /** By which power of the number of transactions reading and checking, and verifying, grow from the size before. */
  growth?: number;
  growthVerifying?: number;
}

export const BENCH_TABLE_HEADING = `  ${'seconds, and times JSON.parse'.padEnd(33)} parse   read  check verify |   all  check |   MiB growth  verdict`;

/** One line, narrower than a hundred letters for what is as it should be. */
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

/** 1000000 as 1M, 10000 as 10k. */
export function abbreviateCount(count: number): string {
  return count % 1e6 === 0 ? `${count / 1e6}M` : count % 1000 === 0 ? `${count / 1000}k` : String(count);
}
