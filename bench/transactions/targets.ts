import type { IsolationLevel } from '../../checkers/engines/transactions/levels.js';
import type { DataModel } from '../../test/generators/transactions/log.js';
import type { TransactionBenchRow } from './table.js';

/** The levels that have a performance target. */
export const TARGET_LEVELS: Readonly<Record<DataModel, readonly IsolationLevel[]>> = {
  append: ['serializable', 'strict-serializable'],
  versioned: ['serializable', 'strict-serializable'],
  register: ['read-committed', 'read-atomic', 'causal'],
};

const MILLION = 1_000_000;
/** Limits for a hostile log. The search budget alone allows about a minute, and 512 MiB on top of the log. */
const MAX_HOSTILE_SECONDS = 120;
const MAX_HOSTILE_MIB = 2048;

/** A target's description, whether it was met, and its worst row. */
export interface PerformanceTarget {
  says: string;
  met: boolean;
  worst: string;
}

/** Evaluates each target for which there are rows. */
export function evaluateTargets(
  generated: readonly TransactionBenchRow[],
  hostile: readonly TransactionBenchRow[],
): PerformanceTarget[] {
  const hasTarget = ({ log, level }: TransactionBenchRow) =>
    (TARGET_LEVELS[log as DataModel] as readonly string[]).includes(level);
  const large = generated.filter((row) => row.transactions === MILLION);
  const targeted = large.filter(hasTarget);
  // Growth is known only if the previous size was measured too.
  const withGrowth = (rows: readonly TransactionBenchRow[]) =>
    rows.filter(({ growth, problem }) => growth !== undefined || problem !== undefined);
  const ordered = targeted.filter(({ log }) => log !== 'register');
  const registers = targeted.filter(({ log }) => log === 'register');
  const all = [...generated, ...hostile];
  return [
    atMost('append and versioned, serializable and strict, 1M: ratio to JSON.parse', 2, ordered, totalRatio),
    atMost('append and versioned, serializable and strict, 1M: MiB', 1536, ordered, ({ peak }) => peak),
    atMost('registers, read-committed to causal, 1M: ratio of checking to JSON.parse', 3, registers, checkRatio),
    atMost('all of the above: growth exponent from 100k to 1M', 1.2, withGrowth(targeted), ({ growth }) => growth),
    atMost(
      'verification, all levels: growth exponent from 100k to 1M',
      1.2,
      withGrowth(large),
      (row) => row.growthVerifying ?? 0,
    ),
    atMost('hostile logs: seconds from file to verdict', MAX_HOSTILE_SECONDS, hostile, ({ reading, checking }) =>
      checking === undefined ? undefined : reading! + checking,
    ),
    atMost('hostile logs: MiB', MAX_HOSTILE_MIB, hostile, ({ peak }) => peak),
    atMost('all logs: certificates not verified', 0, all, ({ answer }) => Number(answer !== 'holds' && answer !== '-')),
  ].filter((target) => target !== undefined);
}

/** A row without a measurement, for example after a timeout, misses the target. */
function atMost(
  description: string,
  limit: number,
  rows: readonly TransactionBenchRow[],
  measure: (row: TransactionBenchRow) => number | undefined,
) {
  if (rows.length === 0) return undefined;
  const values = rows.map((row) => measure(row) ?? Number.POSITIVE_INFINITY);
  const worst = Math.max(...values);
  const { log, level, transactions } = rows[values.indexOf(worst)]!;
  const formatted = Number.isInteger(worst) ? String(worst) : worst.toFixed(2);
  return {
    says: `${description} at most ${limit}`,
    met: worst <= limit,
    worst: `${formatted}: ${log} ${transactions} ${level}`,
  };
}

function totalRatio({ parsing, reading, checking }: TransactionBenchRow): number | undefined {
  return parsing === undefined ? undefined : (reading! + checking!) / parsing;
}

function checkRatio({ parsing, checking }: TransactionBenchRow): number | undefined {
  return parsing === undefined ? undefined : checking! / parsing;
}
