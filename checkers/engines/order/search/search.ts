import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import type { LinearizationFailure, SequentialModel, TimedOp } from '../model.js';
import type { PartitionSearch } from '../partition.js';
import { type MoveSchedule, scheduleMoves } from './schedule.js';
import { createSearchSpace, type SpacePruning } from './space.js';
import { searchByPosition, searchDepthFirst, type TraversalResult } from './traversals.js';

/** The first traversal runs alone until it has spent this much per operation, which is enough for most valid histories. */
const HEAD_START_STEPS = 30;

/** Above this total, the largest depth-first traversal is dropped, which leaves the memory to the one that needs less. */
const MAX_SHARED_BYTES = 256 * 2 ** 20;

/** The width of the first search by position, which finds a linearization for most histories that have one. */
const BEAM_WIDTH = 2;

/** An indeterminate operation first lives for this many completions per concurrent client. Each retry multiplies that. */
const LIFETIME_FACTOR = 4;

/** The first pruned pass decides most valid histories, so it gets this many times the work of an exact one. */
const FIRST_PASS_SHARE = 4;

type Pass<State, Op> = () => PartitionSearch<TraversalResult<State, Op>>;

/** A series of passes. Each one starts when the one before it has failed after pruning. */
interface Traversal<State, Op> {
  passes: Pass<State, Op>[];
  search?: ReturnType<Pass<State, Op>> | undefined;
  /** Its part of the work, relative to the others. It halves with each pass, down to 1. */
  share: number;
  /** Its steps divided by its share. The traversal that has spent the least goes next. */
  spent: number;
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
  settleObjectShapes(model);
  const running = planTraversals(scheduleMoves(model, tasks));
  running[0].spent = -HEAD_START_STEPS * tasks.length;
  for (;;) {
    const turn = running.reduce((first, other) => (other.spent < first.spent ? other : first));
    turn.search ??= turn.passes.shift()!();
    const next = turn.search.next();
    if (next.done) {
      if ('order' in next.value || !next.value.wasPruned) return next.value;
      turn.search = undefined;
      turn.share = Math.max(1, turn.share / 2);
      if (turn.passes.length === 0) running.splice(running.indexOf(turn), 1);
      continue;
    }
    turn.spent += next.value.steps / turn.share;
    turn.bytes = next.value.bytes;
    const bytes = running.reduce((sum, one) => sum + one.bytes, 0);
    if (bytes > MAX_SHARED_BYTES && running.length > 1) {
      const largest = running.slice(0, -1).reduce((one, other) => (other.bytes > one.bytes ? other : one));
      running.splice(running.indexOf(largest), 1);
    }
    yield { ...next.value, bytes };
  }
}

let areShapesSettled = false;

/**
 * V8 widens the field types of an object literal when it evaluates it for the second time, and discards all code that
 * relied on them. Without this empty search, the second key of a log would have the whole search compiled again.
 */
function settleObjectShapes(model: SequentialModel<unknown, unknown>): void {
  if (areShapesSettled) return;
  areShapesSettled = true;
  searchDepthFirst(createSearchSpace(scheduleMoves(model, []))).next();
}

/** The last traversal is the one by position, which is never dropped. */
function planTraversals<State, Op>(schedule: MoveSchedule<State, Op>): Traversal<State, Op>[] {
  const depthFirst = (pruning: SpacePruning) => () => searchDepthFirst(createSearchSpace(schedule, pruning));
  const byPosition = (width?: number) => () => searchByPosition(createSearchSpace(schedule), width);
  // Without indeterminate operations, the search by position visits everything that the depth-first search does. It
  // then runs only after that one was dropped.
  const spent = schedule.taskOf.length > schedule.completed ? 0 : Number.POSITIVE_INFINITY;
  return [
    { passes: listPrunings(schedule).map(depthFirst), share: FIRST_PASS_SHARE, spent: 0, bytes: 0 },
    { passes: [depthFirst({})], share: 1, spent: 0, bytes: 0 },
    { passes: [byPosition(BEAM_WIDTH), byPosition()], share: 1, spent, bytes: 0 },
  ].filter(({ passes }) => passes.length > 0);
}

/**
 * Lists assumptions that hold for most valid histories, the strongest first: an operation that has never changed a
 * state is a read, and one that timed out took effect soon or never.
 */
function listPrunings({ model, taskOf, concurrency, completed }: MoveSchedule<unknown, unknown>): SpacePruning[] {
  const prunings: SpacePruning[] = [];
  // With `precedes`, an indeterminate operation is put off until it is needed, which may be after any lifetime.
  if (taskOf.length > completed && model.precedes === undefined)
    for (let lifetime = LIFETIME_FACTOR * concurrency; lifetime < completed; lifetime *= LIFETIME_FACTOR)
      prunings.push({ lifetime });
  return model.isRead === undefined ? [{ ...prunings[0], guessesReads: true }, ...prunings] : prunings;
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
