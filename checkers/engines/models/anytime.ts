/**
 * Before each operation, a model with `anytime` may make any number of moves, such as the expiry of a hold. Ten holds give a thousand
 * states, so there are two ways to add the moves to a step. The lazy one makes few moves, and only if the operation needs them. It
 * finds an order for most valid histories, but cannot refute one. The exact one tries every state, and so works only if there are few.
 */

import { isSameData } from '../../../src/support/data/data-digest.js';
import { createDataSet, listDistinctData } from '../../../src/support/data/data-set.js';
import { BudgetExhaustedError } from '../../base/search-budget.js';

type Step = (state: unknown, op: number) => readonly unknown[];
/** Returns the states that one move leads to, before the operation. */
export type ListMoves = (state: unknown, op: number) => readonly unknown[];

/** The states that one step may visit. */
const MAX_STATES = { lazy: 100, exact: 2000 };

export function withLazyMoves(step: Step, listMoves: ListMoves): Step {
  /** Timers usually fire in the order in which they were set, which is the order in which a model tends to list them. */
  function followFirstMoves(start: unknown, op: number): readonly unknown[] {
    const seen = createDataSet();
    for (let [state] = listMoves(start, op); state !== undefined && seen.add(state); [state] = listMoves(state, op)) {
      const next = step(state, op);
      if (next.length > 0 || seen.values.length > MAX_STATES.lazy) return next;
    }
    return [];
  }

  function tryFewestMoves(start: unknown, op: number): readonly unknown[] {
    const seen = createDataSet();
    seen.add(start);
    for (let level = [start]; level.length > 0 && seen.values.length < MAX_STATES.lazy;) {
      const isNew = (state: unknown) => seen.values.length < MAX_STATES.lazy && seen.add(state);
      level = level.flatMap((state) =>
        seen.values.length < MAX_STATES.lazy ? listMoves(state, op).filter(isNew) : [],
      );
      const next = level.flatMap((state) => step(state, op));
      if (next.length > 0) return next;
    }
    return [];
  }

  return (state, op) => {
    const direct = step(state, op);
    return direct.length > 0
      ? direct
      : listDistinctData([...followFirstMoves(state, op), ...tryFewestMoves(state, op)]);
  };
}

/** Throws BudgetExhaustedError if the moves lead to too many states. */
export function withAllMoves(step: Step, listMoves: ListMoves): Step {
  return (start, op) => {
    const seen = createDataSet();
    seen.add(start);
    const kept = [...step(start, op)];
    const queue = [{ state: start, results: [...kept] }];
    for (const { state, results } of queue) {
      // A move that can also be made after the operation is left for later, or the search would branch on each hold at each step.
      const postponed = [...results, ...results.flatMap((result) => listMoves(result, op))];
      for (const moved of listMoves(state, op).filter(seen.add)) {
        const next = [...step(moved, op)];
        kept.push(...next.filter((one) => !postponed.some((other) => isSameData(one, other))));
        queue.push({ state: moved, results: next });
      }
      if (queue.length > MAX_STATES.exact)
        throw new BudgetExhaustedError(`anytime() leads to more than ${MAX_STATES.exact} states`);
    }
    return listDistinctData(kept);
  };
}
