import type { SequentialModel, TimedOp } from '../../../checkers/engines/order/model.js';

/** The reference for the linearizability search: it tries every order. */
export function isLinearizableByBruteForce<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): boolean {
  const search = (state: State, remaining: readonly TimedOp<Op>[]): boolean => {
    if (remaining.every(({ end }) => end === undefined)) return true;
    const firstEnd = Math.min(...remaining.map(({ end = Number.POSITIVE_INFINITY }) => end));
    return remaining
      .filter(({ invoke }) => invoke < firstEnd)
      .some((next) => {
        const rest = remaining.filter((task) => task !== next);
        return model.step(state, next.op).some((after) => search(after, rest));
      });
  };
  return model.initialStates.some((start) => search(start, tasks));
}
