import { BANK_LEVELS, declaredLevelOf } from '../../../src/history/bank-consistency.js';
import type { Header } from '../../../src/history/header.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { isSameData } from '../../../src/support/data/data-digest.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import type { ModelFailure, ModelProblem, ModelTask } from './check.js';
import { type LevelResult, searchLevel } from './level-search.js';
import { probeModel } from './model-caller.js';

export function declaresOneOrder(header: Header): boolean {
  const level = declaredLevelOf(header);
  return level !== undefined && BANK_LEVELS[level].hasOneOrder;
}

export interface UpdateOrder {
  result: LevelResult;
  /** The tasks that were searched. A refusal among them has no end, so the order need not have it. */
  updates: ModelTask[];
  /** The reads, and the refusals that may have come from an old state. */
  reads: ModelTask[];
}

/** Each search but the first allows further refusals. */
const MAX_SEARCHES = 8;
const TOO_MANY_REFUSALS: LevelResult = {
  is: 'undecided',
  doubt: { reason: 'budget', why: 'too many updates were refused on an old state' },
};

/**
 * Searches for an order of the updates that respects real time. A refusal changes nothing, so a replica may give it from an old
 * state, as it does a read. If the search fails, the refusals that may have caused that count as reads, and it starts again.
 */
export function orderUpdates(problem: ModelProblem, tasks: readonly ModelTask[]): UpdateOrder {
  const { guarded } = problem;
  const refusals = new Set<number>();
  const isRefusal = ({ operation }: ModelTask) => refusals.has(operation);
  for (let searches = 1; ; searches++) {
    const updates = tasks
      .filter(({ op }) => !guarded.isRead(op))
      .map((task) => (isRefusal(task) ? { ...task, end: undefined } : task));
    const result = searchLevel(problem, updates, 0.5);
    const reads = tasks.filter((task) => guarded.isRead(task.op) || isRefusal(task));
    if (result.is !== 'refuted') return { result, updates, reads };
    const found = listRefusals(problem, updates, result.failure);
    if (found.length === 0 && mayBeRefusal(problem, result.failure)) found.push(result.failure.task);
    if (found.length === 0) return { result, updates, reads };
    if (searches === MAX_SEARCHES) return { result: TOO_MANY_REFUSALS, updates, reads };
    for (const { operation } of found) refusals.add(operation);
  }
}

const SAMPLED_STATES = 24;

/**
 * Lists the calls that seem to be refusals, because a search may fail at another call than the refusal that has misled it.
 * Calls with the same operation and result are alike. They are refusals if some sampled state allows one, and none changes a state.
 */
function listRefusals(problem: ModelProblem, updates: readonly ModelTask[], { task, seen }: ModelFailure): ModelTask[] {
  const { guarded, calls } = problem;
  const states = new Set([...seen.slice(0, SAMPLED_STATES), ...seen.slice(-SAMPLED_STATES)]);
  const kindOf = ({ operation }: ModelTask) => canonicalJson([calls[operation].f, calls[operation].output]);
  const hasEndedByFailure = ({ end }: ModelTask) => end! <= task.end!;

  function areRefusals(alike: readonly ModelTask[]): boolean {
    let isAllowed = false;
    for (const op of new Set(alike.map((one) => one.op)))
      for (const state of states) {
        const results = probeModel(() => guarded.plain.step(state, op)) ?? [];
        if (results.some((next) => !isSameData(next, state))) return false;
        isAllowed ||= results.length > 0;
      }
    return isAllowed;
  }

  problem.allowWork(Infinity);
  const completed = updates.filter(({ end }) => end !== undefined);
  return [...Map.groupBy(completed, kindOf).values()]
    .filter((alike) => alike.some(hasEndedByFailure) && areRefusals(alike))
    .flat();
}

/** Whether some state so far gives the call its result, and is left as it is. It may be so if there are too many to try. */
function mayBeRefusal({ guarded, allowWork, steps }: ModelProblem, { task, seen }: ModelFailure): boolean {
  const { plain, variants } = guarded;
  const isRefusedIn = (state: unknown) =>
    probeModel(() => plain.step(state, task.op))?.some((next) => isSameData(next, state));
  // A refusal may need a move of `anytime` first, and then leads to the state after that move.
  const withMoves = (state: unknown) =>
    variants.length === 1 ? [state] : (probeModel(() => variants.at(-1)!.step(state, task.op)) ?? []);
  allowWork(steps);
  return unlessOutOfBudget(() => seen.some((state) => withMoves(state).some(isRefusedIn))) ?? true;
}
