import type { EventSourceName } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { oncePerHistory } from './once-per-history.js';

/** The rows of all events of one kind, in their order, so that who asks for few need not go through all; none without a name. */
export function rowsOfKind(history: History, v: EventSourceName, k: string | undefined): Int32Array {
  const kind = k === undefined ? -1 : history.kindOf(v, k);
  return kind < 0 ? NONE : byKind(history)[kind];
}

/** The transaction of an event: as the recorder has noted it, or else as its body names it, which may be anything. */
export function txAt(history: History, row: number): unknown {
  return history.tx[row] < 0 ? history.body(row).tx : history.txName(history.tx[row]);
}

const NONE = new Int32Array(0);

const byKind: (history: History) => readonly Int32Array[] = oncePerHistory(({ kind, kinds, length }) => {
  const counts = new Int32Array(kinds.length);
  for (let row = 0; row < length; row++) counts[kind[row]]++;
  const rows = Array.from(counts, (count) => new Int32Array(count));
  counts.fill(0);
  for (let row = 0; row < length; row++) rows[kind[row]][counts[kind[row]]++] = row;
  return rows;
});
