/**
 * The levels below linearizability (serial-order.ts, prefix-reads.ts) change the times of the calls or wrap the model, and then ask
 * the general search. Such a level may hold for each key and still not for all together, so the keys form one state here.
 */

import type { LinearizationFailure, SearchDoubt, SequentialModel, TimedOp } from '../order/model.js';
import type { PartitionSearch } from '../order/partition.js';
import { searchAnyModel } from '../order/search/search.js';
import { DEFAULT_SEARCH_LIMITS, searchInTurns } from '../order/take-turns.js';
import { type ModelFailure, type ModelProblem, type ModelTask, shareOfVariant } from './check.js';
import type { NumberedModel } from './guard-model.js';

/** A model whose state has all keys. */
export interface WholeModel extends NumberedModel {
  /** Returns the part of a state that the user's model sees for an operation. */
  partOf(state: unknown, op: number): unknown;
}

/** A model with further data in its states. Its operations are indexes into the searched tasks. */
export interface WrappedModel<State> extends SequentialModel<State, number> {
  /** Returns undefined for a state that stands for none of the inner model. */
  unwrap(state: State): unknown;
}

export type LevelResult =
  | { is: 'found'; order: ModelTask[]; model: WholeModel; usedAnytime: boolean }
  /** The states of `failure` are those that the user's model sees for its task. */
  | { is: 'refuted'; failure: ModelFailure }
  | { is: 'undecided'; doubt: SearchDoubt };

/** Searches for an order of the tasks, with this share of the steps. */
export function searchLevel<State>(
  problem: ModelProblem,
  tasks: readonly ModelTask[],
  share: number,
  wrap?: (model: WholeModel) => WrappedModel<State>,
): LevelResult {
  const numbered = wrap === undefined ? tasks : tasks.map((task, op) => ({ ...task, op }));
  let result!: LevelResult;
  let usedAnytime = false;
  for (const [index, variant] of problem.guarded.variants.entries()) {
    const whole = joinKeys(problem, variant);
    const wrapped = wrap?.(whole) as WrappedModel<unknown> | undefined;
    const steps = problem.steps * share * shareOfVariant(problem, index);
    problem.allowWork(steps);
    const found = runSearch(wrapped ?? whole, numbered, steps, problem.timeLimit?.isOver);
    if ('order' in found) return { is: 'found', order: found.order.map((i) => tasks[i]), model: whole, usedAnytime };
    if ('why' in found) result = { is: 'undecided', doubt: found };
    else {
      // Only a refuted search without moves shows that one was made. An undecided one may have had too few steps.
      usedAnytime = true;
      const task = tasks[numbered.indexOf(found.task)];
      const unwrap = (states: readonly unknown[]) =>
        states.flatMap((state) => {
          const inner = wrapped === undefined ? state : wrapped.unwrap(state);
          return inner === undefined ? [] : [whole.partOf(inner, task.op)];
        });
      result = { is: 'refuted', failure: { task, states: unwrap(found.states), seen: unwrap(found.seen) } };
    }
  }
  return result;
}

/** An order that it returns has been replayed. */
function runSearch(
  model: NumberedModel,
  tasks: readonly TimedOp<number>[],
  steps: number,
  isTimeUp: (() => boolean) | undefined,
): { order: readonly number[] } | LinearizationFailure<unknown, number> | SearchDoubt {
  let failure!: LinearizationFailure<unknown, number>;
  function* search(): PartitionSearch {
    const found = yield* searchAnyModel(model, tasks);
    if ('order' in found) return { is: 'linearizable', order: found.order };
    failure = found;
    return { is: 'violation', explain: () => [''] };
  }
  const limits = { ...DEFAULT_SEARCH_LIMITS, steps, isTimeUp };
  const [[, outcome]] = searchInTurns([{ subject: 'the state', model, tasks, search }], limits);
  if (outcome.is === 'linearizable') return { order: outcome.order! };
  return outcome.is === 'undecided' ? outcome : failure;
}

type KeyStates = readonly (readonly [key: string, state: unknown])[];

function joinKeys({ guarded }: ModelProblem, model: NumberedModel): WholeModel {
  if (!guarded.hasPartitions) return { ...model, partOf: (state) => state };
  const keys: string[] = [];
  const keyOf = (op: number) => (keys[op] ??= guarded.partitionOf(guarded.callOf(op)));
  const partOf = (state: unknown, op: number) =>
    ((state as KeyStates).find(([key]) => key === keyOf(op)) ?? ['', model.initialStates[0]])[1];
  return {
    initialStates: [[]],
    isRead: model.isRead,
    partOf,
    step(state, op) {
      const before = partOf(state, op);
      const others = (state as KeyStates).filter(([key]) => key !== keyOf(op));
      // In the order of the keys, updates that commute lead to the same state.
      const withPart = (part: unknown) => [...others, [keyOf(op), part] as const].sort(([a], [b]) => (a < b ? -1 : 1));
      return model.step(before, op).map((next) => (next === before ? state : withPart(next)));
    },
  };
}
