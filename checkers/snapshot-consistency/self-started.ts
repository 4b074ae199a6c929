import type { History } from '../../src/history/history.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { oncePerHistory } from '../analysis/once-per-history.js';

/** In ns. A node may need this long to act on a message. */
const HANDLING_TIME = 1e9;

/** The time at which the oldest message that never arrived was sent, or else the end of the history. */
const cutOffTimeOf = oncePerHistory((history): number => {
  const ended = new Set(
    ['deliver', 'drop'].flatMap((kind) => Array.from(rowsOfKind(history, 'relay', kind), (row) => history.ref[row])),
  );
  const inFlight = rowsOfKind(history, 'relay', 'send').find((row) => !ended.has(row));
  return history.time[inFlight ?? history.length - 1];
});

/**
 * Nodes that begin snapshots by themselves never stop, so the end of a run may interrupt some. Returns whether it may have
 * interrupted an incomplete snapshot whose last event is `row`.
 */
export function mayBeInterrupted(history: History, row: number): boolean {
  return (
    history.header.spec.snapshots!.begin === undefined && cutOffTimeOf(history) - history.time[row] < HANDLING_TIME
  );
}
