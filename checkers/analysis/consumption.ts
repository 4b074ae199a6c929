import { type Consumption, computeConsumption } from '../../src/history/consumption.js';
import type { History } from '../../src/history/history.js';
import { oncePerHistory } from './once-per-history.js';

/** What had certainly been consumed by when: the bound `must`. */
export const consumptionOf: (history: History) => Consumption = oncePerHistory((history) =>
  computeConsumption(history, 'must'),
);

/** What can have been consumed by when: the bound `may`. The same, entry by entry, for a process that is exact. */
export const possibleConsumptionOf: (history: History) => Consumption = oncePerHistory((history) =>
  computeConsumption(history, 'may'),
);

/**
 * Which deliveries a process had consumed by each of its own events, as a stream of rows, to be taken in in index order. At
 * an event of a process's own, `consumed` is told of each delivery that came to be consumed since the event before: as
 * certain as soon as it is, and once before that as only possible, if there is a before.
 */
export function createConsumptionCursor(
  history: History,
  onConsumed: (process: number, deliverRow: number, isCertain: boolean) => void,
) {
  const certain = consumptionOf(history);
  const possible = certain.exact.includes(0) ? possibleConsumptionOf(history) : undefined;
  let [nextCertain, nextPossible] = [0, 0];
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
