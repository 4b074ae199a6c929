import { type Consumption, computeConsumption } from '../../../src/history/consumption.js';
import { HANDLING_TIMER, NODE_KINDS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from './event-index.js';

/** For each delivered message, the event by which its receiver had certainly consumed it (the `must` bound). */
export const consumptionOf: (history: History) => Consumption = oncePerHistory((history) =>
  computeConsumption(history, 'must'),
);

/**
 * For each delivered message, the earliest event by which its receiver may have consumed it (the `may` bound). The two
 * bounds are equal for a process that reports exactly what it consumes.
 */
export const possibleConsumptionOf: (history: History) => Consumption = oncePerHistory((history) =>
  computeConsumption(history, 'may'),
);

/**
 * Returns a cursor whose `step` must be called for each event in history order. At each event of a process, it calls
 * `onConsumed` for the deliveries that the process has consumed since its previous event. A delivery is reported once
 * as certain, and before that once as possible if the two bounds differ.
 */
export function createConsumptionCursor(
  history: History,
  onConsumed: (process: number, deliverRow: number, isCertain: boolean) => void,
) {
  const certain = consumptionOf(history);
  const possible = certain.exact.includes(0) ? possibleConsumptionOf(history) : undefined;
  let nextCertain = 0;
  let nextPossible = 0;
  return {
    step(row: number): void {
      const process = history.process[row];
      const first = nextCertain;
      for (; nextCertain < certain.count && certain.at[nextCertain] === row; nextCertain++)
        onConsumed(process, certain.delivery[nextCertain], true);
      for (
        ;
        possible !== undefined && nextPossible < possible.count && possible.at[nextPossible] === row;
        nextPossible++
      ) {
        const delivery = possible.delivery[nextPossible];
        if (certain.exact[process] === 0 && !certain.delivery.subarray(first, nextCertain).includes(delivery))
          onConsumed(process, delivery, false);
      }
    },
  };
}

/**
 * Returns the `deliver` event that the simulator had passed to a program when it produced the event `row`, or `timer`.
 * Returns undefined if that is not recorded, or if the program reports in which order it consumes its messages.
 */
export function findHandledDelivery(history: History, row: number): number | 'timer' | undefined {
  const { handling, process, kind, seq } = history;
  if (handling[row] < 0 || selfReportingProcessesOf(history).has(process[row])) return undefined;
  if (handling[row] === HANDLING_TIMER) return 'timer';
  const deliver = history.kindOf('relay', 'deliver');
  for (let earlier = row - 1; earlier >= 0; earlier--)
    if (kind[earlier] === deliver && process[earlier] === process[row] && seq[earlier] === handling[row])
      return earlier;
  return undefined;
}

const selfReportingProcessesOf = oncePerHistory(
  (history) => new Set(rowsOfKind(history, 'node', NODE_KINDS.recv).map((row) => history.process[row])),
);

/**
 * For each `deliver` event: the event by which the receiver had the message. That is when it consumed the message, if it
 * reports that exactly, and otherwise the delivery itself.
 */
export const receiptRowsOf = oncePerHistory((history) => {
  const { count, at, delivery, exact } = consumptionOf(history);
  const receipts = new Int32Array(history.length);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) receipts[row] = row;
  for (let k = 0; k < count; k++) if (exact[history.process[at[k]]] === 1) receipts[delivery[k]] = at[k];
  return receipts;
});
