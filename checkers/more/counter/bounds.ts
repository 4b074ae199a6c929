import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { firstAbove } from '../../../src/support/numbers.js';
import type { SumRange } from '../../engines/sums/reachable-sums.js';

/** The values that a read may return. */
export interface ReadBounds {
  /** If the read may miss any add. */
  possible: SumRange;
  /** If the read reflects every add that was acknowledged before it began. */
  current: SumRange;
}

/**
 * Returns a function that bounds a read in logarithmic time. `adds` are those that did not fail. An add that began
 * before the read ended is optional: it raises the maximum if it is positive, and lowers the minimum otherwise. Once it
 * is acknowledged, it moves the other bound as well.
 *
 *     add 5 is acknowledged, add -2 is pending     possible: -2 to 5, current: 3 to 5
 */
export function createReadBounds(adds: readonly WorkloadOperation[]): (read: WorkloadOperation) => ReadBounds {
  const invokedBefore = createRunningSums(adds, ({ invoke }) => invoke);
  const acknowledgedBefore = createRunningSums(
    adds.filter(({ outcome }) => outcome === 'ok'),
    ({ end }) => end,
  );
  return (read) => {
    const invoked = invokedBefore(read.end);
    const acknowledged = acknowledgedBefore(read.invoke);
    return {
      possible: { min: invoked.negative, max: invoked.positive },
      current: { min: invoked.negative + acknowledged.positive, max: invoked.positive + acknowledged.negative },
    };
  };
}

/** Returns a function that gives the sums of the positive and of the negative amounts up to an event. */
function createRunningSums(adds: readonly WorkloadOperation[], eventOf: (add: WorkloadOperation) => number) {
  const sorted = adds.toSorted((a, b) => eventOf(a) - eventOf(b));
  const events = sorted.map(eventOf);
  const positive = [0];
  const negative = [0];
  for (const [index, { value }] of sorted.entries()) {
    positive.push(positive[index] + Math.max(value, 0));
    negative.push(negative[index] + Math.min(value, 0));
  }
  return (event: number) => {
    const count = firstAbove(events, event);
    return { positive: positive[count], negative: negative[count] };
  };
}

export function isInRange({ min, max }: SumRange, value: number): boolean {
  return value >= min && value <= max;
}
