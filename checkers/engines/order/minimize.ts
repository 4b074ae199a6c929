import { ddmin } from '../../../src/support/ddmin.js';
import { BudgetExhaustedError, createSearchBudget } from '../../base/search-budget.js';
import type { LinearizationFailure, SequentialModel, TimedOp } from './model.js';
import { searchLinearization } from './search/search.js';

const STEPS_PER_TRIAL = 20_000;
/** A fraction of a second. The verdict is already known, and the user's time limit does not apply here. */
const MAX_TOTAL_STEPS = 400_000;
/** Minimization is skipped if the object had more states than this, because each is a possible start of the window. */
const MAX_STATES = 5_000;

/**
 * Finds a small set of operations that cannot be linearized from any state that the object ever had. The other
 * operations are relaxed: reads are dropped, and writes may or may not happen. Returns an empty list if the steps run
 * out first.
 */
export function minimizeCounterexample<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
  { task: stuck, seen }: LinearizationFailure<State, Op>,
): TimedOp<Op>[] {
  if (seen.length > MAX_STATES) return [];
  let stepsLeft = MAX_TOTAL_STEPS;
  const before = tasks.filter(({ invoke }) => invoke <= stuck.end!).sort((a, b) => endOf(a) - endOf(b));
  const last = before.indexOf(stuck);
  for (let size = 1; ; size *= 2) {
    const from = Math.max(0, last + 1 - size);
    const since = from === 0 ? Number.NEGATIVE_INFINITY : endOf(before[from - 1]);
    const window = before.flatMap((task) => {
      if (endOf(task) <= since) return [];
      return task.invoke < since ? relax(task, since) : [task];
    });
    const initialStates = from === 0 ? model.initialStates : seen;
    const fails = (kept: readonly TimedOp<Op>[]) => hasNoOrder({ ...model, initialStates }, window, new Set(kept));
    if (fails(window)) return ddmin(window, fails);
    if (from === 0 || stepsLeft <= 0) return [];
  }

  /** Drops a read. Makes any other operation indeterminate, and moves its invocation up to `since`. */
  function relax({ end: _, ...task }: TimedOp<Op>, since = task.invoke): TimedOp<Op>[] {
    return model.isRead?.(task.op) ? [] : [{ ...task, invoke: Math.max(task.invoke, since) }];
  }

  /** A trial that runs out of steps counts as linearizable. */
  function hasNoOrder(
    from: SequentialModel<State, Op>,
    window: readonly TimedOp<Op>[],
    kept: ReadonlySet<TimedOp<Op>>,
  ): boolean {
    if (stepsLeft <= 0) return false;
    const budget = createSearchBudget(Math.min(STEPS_PER_TRIAL, stepsLeft));
    stepsLeft -= budget.steps;
    const all = window.flatMap((task) => (kept.has(task) ? [task] : relax(task)));
    try {
      return searchLinearization(from, all, budget) !== undefined;
    } catch (error) {
      if (!(error instanceof BudgetExhaustedError)) throw error;
      return false;
    } finally {
      stepsLeft += budget.steps;
    }
  }
}

function endOf<Op>({ end = Number.POSITIVE_INFINITY }: TimedOp<Op>): number {
  return end;
}
