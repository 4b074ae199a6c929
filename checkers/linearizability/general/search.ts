import { type SearchBudget, spendSteps } from '../../core/search-budget.js';
import type { PartitionSearch } from '../partition.js';
import type { LinearizationFailure, SequentialModel, TimedOp } from '../search.js';
import { type MoveSchedule, scheduleMoves } from './schedule.js';
import { createSearchSpace } from './space.js';
import { searchByPosition, searchDepthFirst, type TraversalResult } from './traversals.js';

/** The first traversal runs alone for this many steps per operation, which is enough for most valid histories. */
const HEAD_START_STEPS = 100;

/** Above this total, the largest depth-first traversal is dropped, which leaves the memory to the one that needs less. */
const MAX_SHARED_BYTES = 256 * 2 ** 20;

/** The width of the first search by position, which finds a linearization for most histories that have one. */
const BEAM_WIDTH = 2;

/** An indeterminate operation first lives for this many completions per concurrent client. Each retry multiplies that. */
const LIFETIME_FACTOR = 4;

interface Traversal<State, Op> {
  /** It returns undefined if it gives up. */
  search: PartitionSearch<TraversalResult<State, Op> | undefined>;
  /** Its part of the work, relative to the others. With 0 it runs only when no other is left. */
  share: number;
  steps: number;
  bytes: number;
}

/**
 * The general search for a linearization (Herlihy and Wing 1990), which works for any model. Traversals of the same
 * graph take turns, because each is fast on histories on which the others take exponential time. A traversal that
 * prunes may find a linearization, but it never refutes.
 */
export function* searchAnyModel<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): PartitionSearch<TraversalResult<State, Op>> {
  const running = planTraversals(scheduleMoves(model, tasks));
  running[0].steps = -HEAD_START_STEPS * tasks.length;
  const isBehind = (one: Traversal<State, Op>, other: Traversal<State, Op>) =>
    one.share > 0 && one.steps * other.share < other.steps * one.share;
  for (;;) {
    const turn = running.reduce((first, other) => (isBehind(other, first) ? other : first));
    const next = turn.search.next();
    if (next.done) {
      if (next.value !== undefined) return next.value;
      running.splice(running.indexOf(turn), 1);
      continue;
    }
    turn.steps += next.value.steps;
    turn.bytes = next.value.bytes;
    const bytes = running.reduce((sum, one) => sum + one.bytes, 0);
    if (bytes > MAX_SHARED_BYTES && running.length > 1) {
      const largest = running.slice(0, -1).reduce((one, other) => (other.bytes > one.bytes ? other : one));
      running.splice(running.indexOf(largest), 1);
    }
    yield { ...next.value, bytes };
  }
}

/** The last traversal is the one by position, which is never dropped. */
function planTraversals<State, Op>(schedule: MoveSchedule<State, Op>): Traversal<State, Op>[] {
  const traversal = (search: Traversal<State, Op>['search'], share: number) => ({ search, share, steps: 0, bytes: 0 });
  const depthFirst = traversal(searchExactly(schedule), 1);
  // Without indeterminate operations, the search by position visits everything that the depth-first search does.
  if (schedule.taskOf.length === schedule.completed) return [depthFirst, traversal(searchWidening(schedule), 0)];
  // Such a model puts off an indeterminate operation until it is needed, which may be after any lifetime.
  if (schedule.model.precedes !== undefined) return [depthFirst, traversal(searchWidening(schedule), 1)];
  return [traversal(searchWithExpiry(schedule), 4), depthFirst, traversal(searchWidening(schedule), 2)];
}

function* searchExactly<State, Op>(schedule: MoveSchedule<State, Op>): PartitionSearch<TraversalResult<State, Op>> {
  return yield* searchDepthFirst(createSearchSpace(schedule));
}

/** Assumes that an operation that timed out took effect soon or never, and relaxes "soon" after each failure. */
function* searchWithExpiry<State, Op>(schedule: MoveSchedule<State, Op>): Traversal<State, Op>['search'] {
  const { concurrency, completed } = schedule;
  for (let lifetime = LIFETIME_FACTOR * concurrency; lifetime < completed; lifetime *= LIFETIME_FACTOR) {
    const result = yield* searchDepthFirst(createSearchSpace(schedule, lifetime));
    if (isConclusive(result)) return result;
  }
  return undefined;
}

function* searchWidening<State, Op>(schedule: MoveSchedule<State, Op>): PartitionSearch<TraversalResult<State, Op>> {
  const space = createSearchSpace(schedule);
  const result = yield* searchByPosition(space, BEAM_WIDTH);
  return isConclusive(result) ? result : yield* searchByPosition(space);
}

function isConclusive<State, Op>(result: TraversalResult<State, Op>): boolean {
  return 'order' in result || !result.wasPruned;
}

/** Runs the general search to its end. Returns undefined if a linearization exists. Throws BudgetExhaustedError. */
export function searchLinearization<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
  budget: SearchBudget,
): LinearizationFailure<State, Op> | undefined {
  spendSteps(budget, tasks.length, 'the budget ran out');
  const search = searchAnyModel(model, tasks);
  for (;;) {
    const next = search.next();
    if (next.done) return 'order' in next.value ? undefined : next.value;
    spendSteps(budget, next.value.steps, 'the budget ran out');
  }
}
