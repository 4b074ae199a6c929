import type { History } from '../../src/history/history.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { MEMBER_SILENCE, memberEvidenceOf } from '../evidence/members/member-order.js';

/** In ns. A node may need this long to act on a message. */
const HANDLING_TIME = 1e9;

/**
 * The time at which the oldest message in flight was sent, or else the end of the history. A member need not report a receipt, so its
 * old messages do not count.
 */
const cutOffTimeOf = oncePerHistory((history): number => {
  const ended = new Set(
    ['deliver', 'drop'].flatMap((kind) => Array.from(rowsOfKind(history, 'relay', kind), (row) => history.ref[row])),
  );
  const earliest = memberEvidenceOf(history) === undefined ? 0 : history.time[history.length - 1] - MEMBER_SILENCE;
  const inFlight = rowsOfKind(history, 'relay', 'send').find((row) => !ended.has(row) && history.time[row] >= earliest);
  return history.time[inFlight ?? history.length - 1];
});

/**
 * Nodes that begin snapshots by themselves never stop, so the end of a run may interrupt some. Returns whether it may have
 * interrupted an incomplete snapshot whose last event is `row`. `isOvertaken` is true if another one has begun and completed
 * since then. The nodes have then had their time, and only a message in flight can still hold the first one up.
 */
export function mayBeInterrupted(history: History, row: number, isOvertaken: boolean): boolean {
  if (history.header.spec.snapshots!.begin !== undefined) return false;
  const cutOff = cutOffTimeOf(history);
  if (isOvertaken && cutOff === history.time[history.length - 1]) return false;
  return cutOff - history.time[row] < HANDLING_TIME;
}
