import type { EventSourceName } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';

/**
 * Returns the indices of all events with source `v` and kind `k`, ascending, from a cached index. Empty if `k` is
 * undefined.
 */
export function rowsOfKind(history: History, v: EventSourceName, k: string | undefined): Int32Array {
  const kind = k === undefined ? -1 : history.kindOf(v, k);
  return kind < 0 ? NONE : byKind(history)[kind];
}

/**
 * Returns, for each entry of `history.kinds`, whether it is one of these kinds of local event.
 *
 * It must call `history.kindOf` for each name. `checkOnSoundEvidence` watches those calls to learn whether a checker
 * depends on a kind of event that a node has reported wrongly.
 */
export function localEventMask(history: History, names: readonly string[]): boolean[] {
  const wanted = names.map((name) => history.kindOf('node', name));
  return history.kinds.map((_, kind) => wanted.includes(kind));
}

/**
 * Returns an event's transaction id from the `tx` column, or else the `tx` field of its body, which may have any type.
 */
export function txAt(history: History, row: number): unknown {
  return history.tx[row] < 0 ? history.body(row).tx : history.txName(history.tx[row]);
}

const NONE = new Int32Array(0);

const byKind: (history: History) => readonly Int32Array[] = oncePerHistory(({ kind, kinds, length }) => {
  const counts = new Int32Array(kinds.length);
  for (let row = 0; row < length; row++) counts[kind[row]]++;
  const rows = Array.from(counts, (count) => new Int32Array(count));
  const filled = new Int32Array(kinds.length);
  for (let row = 0; row < length; row++) {
    const position = filled[kind[row]]++;
    rows[kind[row]][position] = row;
  }
  return rows;
});
