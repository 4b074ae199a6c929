import { BANK_LEVELS, declaredLevelOf } from '../../../src/history/bank-consistency.js';
import type { Header } from '../../../src/history/header.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { isSameData } from '../../../src/support/data/data-digest.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import type { ModelFailure } from './audit-model.js';
import type { ModelProblem, ModelTask } from './check.js';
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

/** Each search allows one more kind of refusal. */
const MAX_SEARCHES = 8;

/**
 * Searches for an order of the updates that respects real time. A refusal changes nothing, so a replica may give it from an old
 * state, as it does a read. If the search fails at one, all calls of that operation with that result count as reads.
 */
export function orderUpdates(problem: ModelProblem, tasks: readonly ModelTask[]): UpdateOrder {
  const { guarded, calls } = problem;
  const kindOf = ({ operation }: ModelTask) => canonicalJson([calls[operation].f, calls[operation].output]);
  const refusalKinds = new Set<string>();
  const isRefusal = (task: ModelTask) =>
    refusalKinds.size > 0 && task.end !== undefined && refusalKinds.has(kindOf(task));
  for (;;) {
    const updates = tasks
      .filter(({ op }) => !guarded.isRead(op))
      .map((task) => (isRefusal(task) ? { ...task, end: undefined } : task));
    const result = searchLevel(problem, updates, 0.5);
    const reads = tasks.filter((task) => guarded.isRead(task.op) || isRefusal(task));
    if (result.is !== 'refuted' || !mayBeRefusal(problem, result.failure)) return { result, updates, reads };
    if (refusalKinds.size >= MAX_SEARCHES)
      return {
        result: { is: 'undecided', doubt: { reason: 'budget', why: 'too many updates were refused on an old state' } },
        updates,
        reads,
      };
    refusalKinds.add(kindOf(result.failure.task));
  }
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
