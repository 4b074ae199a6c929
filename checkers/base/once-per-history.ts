import type { History } from '../../src/history/history.js';

/**
 * Memoizes an analysis per history, so that checkers share the work of parsing bodies. Histories are immutable, so the
 * result stays valid. Callers must not modify it.
 *
 * The cache is stored in the history, so that both are collected together. Values in a WeakMap survive young-generation
 * garbage collections, which is costly when `explore` creates many short-lived histories.
 */
export function oncePerHistory<T>(compute: (history: History) => T): (history: History) => T {
  return (history) => {
    const { readings } = history;
    let cached = readings.get(compute) as { reading: T } | undefined;
    if (cached === undefined) readings.set(compute, (cached = { reading: compute(history) }));
    return cached.reading;
  };
}
