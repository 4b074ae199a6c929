import type { History } from '../../src/history/history.js';

/**
 * Reads something off a history once, however many checkers ask: bodies are parsed once, not once a checker. Histories
 * never change, so the answer is a function of the history alone; whoever gets it only reads it. It is kept in the history, so
 * that both go together: what a WeakMap holds outlives the young, and there are many in an exploration.
 */
export function oncePerHistory<T>(compute: (history: History) => T): (history: History) => T {
  return (history) => {
    const { readings } = history;
    let cached = readings.get(compute) as { reading: T } | undefined;
    if (cached === undefined) readings.set(compute, (cached = { reading: compute(history) }));
    return cached.reading;
  };
}
