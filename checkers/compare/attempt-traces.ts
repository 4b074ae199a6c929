import { groupByKey } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import { type ChangedRow, KEY_COLUMN } from './rows.js';
import { listChangedCells, type NetState, toNetState } from './states.js';
import { TIME_MASK } from './variation.js';

/**
 * An attempt that did not do its work may still leave a trace: a time in a row that existed, such as `last_seen_at`, or more in a
 * key that expires, such as the counter of a rate limiter. A trace only adds, so a missing time or a lost count is none.
 * Neither is a time in the future, such as `paid_until`.
 */

const NUMBER = /^-?\d+(?:\.\d+)?$/;
const MASKS = /^(?:<[^>]+>|[\W_])+$/;

/** `difference` has the rows that only the trial has with the sign 1. `written` is the state of that trial. */
export function areAttemptTraces(difference: readonly ChangedRow[], written: NetState): boolean {
  return [...groupByKey(difference, ({ table }) => table).values()].every((rows) => isAttemptTrace(rows, written));
}

/** `rows` are the difference in one table. */
export function isAttemptTrace(rows: readonly ChangedRow[], written: NetState): boolean {
  // A row that the trial has only failed to remove, such as a stale cache entry, is no trace.
  const extra = toNetState(rows.filter(({ sign }) => sign > 0));
  if (![...extra.keys()].every((text) => (written.get(text)?.count ?? 0) > 0)) return false;
  const cells = listChangedCells(rows);
  const growth = sum(rows.map(({ sign }) => sign));
  if (!rows.every(expires))
    return (
      growth === 0 &&
      cells.length > 0 &&
      cells.every(({ count, value }) => count > 0 && `${value}`.startsWith(TIME_MASK))
    );
  const values = cells.filter(({ column }) => column !== KEY_COLUMN && column !== 'expires');
  const numbers = values.filter(({ column, value }) => !column.includes('.') && NUMBER.test(`${value}`));
  const increase = sum(numbers.map(({ count, value }) => count * Number(value)));
  const arePlain = values.every((cell) => numbers.includes(cell) || MASKS.test(`${cell.value}`));
  return arePlain && growth >= 0 && (numbers.length > 0 ? increase > 0 : growth > 0);
}

function expires({ source, cells }: ChangedRow): boolean {
  return source.kind === 'key' && cells.some(({ column, value }) => column === 'expires' && value === true);
}
