import type { TrafficExchange } from '../../../history/exchange.js';
import { withoutCounters } from './caused-exchanges.js';

/**
 * Finds loops in the traffic of a request, so that not every iteration needs faults of its own. In a loop, a machine sends the
 * same requests again and again with nothing in between, and only their numbers change. If an order with 50 items causes 50
 * INSERTs, the first three and the last are tested, and the 46 in the middle are assumed to behave like them.
 */

/** How many iterations at the start of a loop are tested. */
const FIRST_ITERATIONS = 3;
/** The most exchanges that one iteration may have. */
const MAX_ITERATION_LENGTH = 30;

/** Returns the exchanges in the middle iterations of loops. */
export function findMiddleIterations(exchanges: readonly TrafficExchange[]): Set<TrafficExchange> {
  const middle = new Set<TrafficExchange>();
  for (const sent of Map.groupBy(exchanges, ({ from }) => from).values()) {
    // Two exchanges have the same shape if they differ only in their numbers and UUIDs.
    // Of a request that is not decoded, only the size is known. That is no evidence of a loop, so it gets a unique shape.
    const shapes = sent.map(({ to, label, request }, i) =>
      label === undefined ? `${i}` : `${to} ${label} ${withoutCounters(request)}`,
    );
    for (let at = 0; at < sent.length;) {
      const { length, iterations } = findLoopAt(shapes, at);
      for (const one of sent.slice(at + FIRST_ITERATIONS * length, at + (iterations - 1) * length)) middle.add(one);
      at += iterations * length;
    }
  }
  return middle;
}

/**
 * Returns the longest loop that begins at index `at` and has middle iterations. `length` is the number of exchanges in one
 * iteration. If there is no such loop, it returns one iteration of one exchange, so that the caller moves on by one.
 */
function findLoopAt(shapes: readonly string[], at: number): { length: number; iterations: number } {
  let longest = { length: 1, iterations: 1 };
  for (let length = 1; length <= MAX_ITERATION_LENGTH; length++) {
    let end = at + length;
    while (end < shapes.length && shapes[end] === shapes[end - length]) end++;
    const iterations = Math.floor((end - at) / length);
    const hasMiddle = iterations > FIRST_ITERATIONS + 1;
    if (hasMiddle && iterations * length > longest.iterations * longest.length) longest = { length, iterations };
  }
  return longest;
}
