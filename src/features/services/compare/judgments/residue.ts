import { sum } from '../../../../support/numbers.js';
import { TIME_MASK } from '../noise/hide-words.js';
import { type ChangedRow, KEY_COLUMN } from '../state/rows.js';
import { listChangedCells, type NetState, toNetState } from '../state/states.js';

/**
 * Residue is what a failed attempt at a request may leave behind without doing any of the request's work. For example, a booking
 * crashes before it inserts its row, but the service has already set `users.last_seen_at` and counted the call in a rate limiter.
 * No serial run leaves that state, and yet nothing is wrong with it. Two kinds of change are residue:
 *
 * - The current time, stored in a row that already existed. A time in the future, such as `paid_until`, is not residue.
 * - A higher count or a further entry in a key that expires.
 *
 * Residue only adds, so a missing time or a lower count is not residue. This file recognizes it by its form alone.
 * compare-trial.ts also requires that it does not keep a retry from doing the work.
 *
 * All values are already masked, so the current time appears as `<time>`. A Redis key is represented as a row too. If the rate limiter
 * is at 3 after the trial and at 2 after the serial run, the difference has these two rows:
 *
 *   sign  1: {(key): 'hits', value: '3', expires: true}
 *   sign -1: {(key): 'hits', value: '2', expires: true}
 *
 * `listChangedCells` cancels the cells that both sides have. That leaves the value 3 with the `count` 1, and 2 with the `count` -1.
 */

const NUMBER = /^-?\d+(?:\.\d+)?$/;
/** Matches a value that has only masks and punctuation, such as `<time>:<id>`. */
const ONLY_MASKS = /^(?:<[^>]+>|[\W_])+$/;

/**
 * Returns whether the difference between a trial and a serial run consists of residue. A row of `difference` has the sign 1 if
 * only the trial has it, and -1 if only the serial run has it. `written` is the trial's whole net change, by the text of each row.
 */
export function isResidue(difference: readonly ChangedRow[], written: NetState): boolean {
  return [...Map.groupBy(difference, ({ table }) => table).values()].every((rows) => isResidueInTable(rows, written));
}

/** Like `isResidue`, for rows that all belong to one table. */
export function isResidueInTable(rows: readonly ChangedRow[], written: NetState): boolean {
  // The trial must have written the extra rows. One that it only failed to remove, such as a stale cache entry, is not residue.
  const extra = toNetState(rows.filter(({ sign }) => sign > 0));
  const wasWritten = (rowText: string) => (written.get(rowText)?.count ?? 0) > 0;
  if (![...extra.keys()].every(wasWritten)) return false;
  return rows.every(isExpiringKey) ? onlyCountsUp(rows) : onlySetsTimes(rows);
}

export function isExpiringKey({ source, cells }: ChangedRow): boolean {
  return source.kind === 'key' && cells.some(({ column, value }) => column === 'expires' && value === true);
}

/**
 * Returns whether the number of rows is the same, and the only change is that some cells have gained a time. A null has no cell, so
 * setting an empty `last_seen_at` adds one cell and removes none.
 */
function onlySetsTimes(rows: readonly ChangedRow[]): boolean {
  const addedRows = sum(rows.map(({ sign }) => sign));
  const cells = listChangedCells(rows);
  const areAddedTimes = cells.every(({ count, value }) => count > 0 && `${value}`.startsWith(TIME_MASK));
  return addedRows === 0 && cells.length > 0 && areAddedTimes;
}

/** A rate limiter either raises a counter, or adds an entry that has nothing but a time or an ID. */
function onlyCountsUp(rows: readonly ChangedRow[]): boolean {
  const addedRows = sum(rows.map(({ sign }) => sign));
  const cells = listChangedCells(rows).filter(({ column }) => column !== KEY_COLUMN && column !== 'expires');
  // A column with a dot is a field within JSON, so its number is not a plain counter.
  const counters = cells.filter(({ column, value }) => !column.includes('.') && NUMBER.test(`${value}`));
  const hasOtherData = cells.some((cell) => !counters.includes(cell) && !ONLY_MASKS.test(`${cell.value}`));
  if (hasOtherData || addedRows < 0) return false;
  // If the trial has the count 3 and the serial run has 2, this is 3 - 2.
  const increase = sum(counters.map(({ count, value }) => count * Number(value)));
  return counters.length > 0 ? increase > 0 : addedRows > 0;
}
