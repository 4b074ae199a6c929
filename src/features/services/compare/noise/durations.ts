import type { TrialEvent } from '../../../../history/trial-events.js';
import { sum } from '../../../../support/numbers.js';
import { type ChangedRow, pathOfCell } from '../state/rows.js';
import { listWords, readAmount } from './words.js';

/**
 * A service may store how long its work took, as in `jobs.elapsed_ms`. Such a column needs a mask, but it looks like
 * any other number, and equal runs often agree on it by chance. So the request is also run twice with a slowed
 * network, and then at normal speed again. A duration goes, for example, 3, 40, 80, 3. A balance does not depend on the
 * delay, and a counter in a member's memory does not fall back.
 *
 * `mayDifferInDuration` returns whether these extra runs are worth making, `findDurations` evaluates them, and `maskDurations`
 * hides the columns that were found. A row has the sign 1 if a run has added it, and -1 if it has removed it.
 */

/**
 * Returns the columns that hold durations. `slowed` are the runs of one request with a short and a long delay, and
 * `usual` are its serial runs.
 */
export function findDurations(
  slowed: readonly TrialEvent[],
  usual: readonly TrialEvent[],
  rowsOf: (run: TrialEvent) => readonly ChangedRow[],
): string[] {
  if (slowed.length < 2) return [];
  // Runs are numbered in their order. Without a usual run after the slowed ones, a growing counter would look like a duration.
  const hasLaterUsualRun = usual.some(({ number }) => number > slowed[1].number);
  if (!hasLaterUsualRun) return [];
  const slow = groupNumbers(rowsOf(slowed[0]));
  const slower = groupNumbers(rowsOf(slowed[1]));
  const normal = usual.map((run) => groupNumbers(rowsOf(run)));
  const exceeds = (a: readonly number[] = [], b: readonly number[] = []) => a.length === b.length && sum(a) > sum(b);
  const growsWithDelay = (path: string) =>
    exceeds(slower.get(path), slow.get(path)) && normal.every((columns) => exceeds(slow.get(path), columns.get(path)));
  return [...slow.keys()].filter(growsWithDelay);
}

export function maskDurations(rows: ChangedRow[], durations: ReadonlySet<string>): ChangedRow[] {
  if (durations.size === 0) return rows;
  return rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => (durations.has(pathOfCell(row, cell)) ? { ...cell, value: '<duration>' } : cell)),
  }));
}

/** Returns the numbers in each column of the added rows. */
function groupNumbers(rows: readonly ChangedRow[]): Map<string, number[]> {
  const columns = new Map<string, number[]>();
  for (const row of rows.filter(({ sign }) => sign > 0))
    for (const cell of row.cells) {
      // A text with several numbers says more than how long something took.
      const [number, ...others] = listWords(cell.value).filter((word) => /\d/.test(word));
      if (number === undefined || others.length > 0 || !/^\d[\d.,:]*[a-z]*$/i.test(number)) continue;
      columns.getOrInsertComputed(pathOfCell(row, cell), () => []).push(readAmount(number)!);
    }
  return columns;
}

/**
 * Returns whether the difference of two states may be due to a duration: some column has equally many numbers in both,
 * but their values differ. A row of `difference` has the sign 1 if only the first state has it, and -1 if only the second has it.
 */
export function mayDifferInDuration(difference: readonly ChangedRow[]): boolean {
  const extra = groupNumbers(difference);
  const missing = groupNumbers(difference.map((row) => ({ ...row, sign: -row.sign })));
  const textOf = (values: readonly number[] = []) => values.toSorted().join();
  return [...extra].some(
    ([path, values]) => values.length === missing.get(path)?.length && textOf(values) !== textOf(missing.get(path)),
  );
}
