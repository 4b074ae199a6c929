import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { consumptionOf, possibleConsumptionOf } from '../../evidence/events/consumption.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';

/** Whether the receiver of the message `send` may have consumed it by the event `row`. */
export function mayBeConsumed(history: History, send: number, row: number): boolean {
  // A hand-written history may list only the sends.
  return history.kindOf('relay', 'deliver') < 0 || earliestConsumptionOf(history)[send] <= row;
}

/**
 * Whether the receiver of the message `send` had certainly consumed it by the event `row`. Only then can the receiver be
 * blamed for ignoring it. O(deliveries), so use it only to explain a violation.
 */
export function wasConsumed(history: History, send: number, row: number): boolean {
  if (history.kindOf('relay', 'deliver') < 0) return send < row;
  const { count, at, delivery } = consumptionOf(history);
  for (let i = 0; i < count && at[i] <= row; i++) if (history.ref[delivery[i]] === send) return true;
  return false;
}

/** For each send: the earliest event at which its receiver can have acted on it, or the length of the history. */
const earliestConsumptionOf = oncePerHistory((history) => {
  const { process, ref } = history;
  const earliest = new Int32Array(history.length).fill(history.length);
  const consume = (delivery: number, row: number) => {
    earliest[ref[delivery]] = Math.min(earliest[ref[delivery]], row);
  };
  const { count, at, delivery } = possibleConsumptionOf(history);
  for (let i = 0; i < count; i++) consume(delivery[i], at[i]);

  // A node that replies to a request before it reports consuming it understates Ts-Seen, for example because it counts a
  // delivery only when its handler returns. Only the deliveries limit what such a node knows.
  const understates = new Set<number>();
  for (const row of rowsOfKind(history, 'relay', 'send'))
    if (ref[row] >= 0 && earliest[ref[row]] > row) understates.add(process[row]);
  const { ended } = runMilestonesOf(history);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    if (understates.has(process[row])) consume(row, row);
    // An incarnation may consume a message, write the result to disk, and crash before it publishes anything.
    else if (ended[process[row]] >= 0) consume(row, Math.max(row, ended[process[row]]));
  }
  return earliest;
});
