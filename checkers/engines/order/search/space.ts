/**
 * Defines the graph that the general search walks. A move is one operation of the history. Completed moves are numbered in the
 * order of completion, and indeterminate ones, which need not take effect, follow them (schedule.ts).
 *
 * A node of the graph is a configuration, which stands for a prefix of a linearization. It has the model's state, the position
 * (the first completed move that is not linearized), a bit for each later completed move that is, and the indeterminate moves that
 * were `used`. A move is open if it was invoked before the move at the position completed. Only an open move may come next:
 *
 *     move 0   |-----|              At position 0, moves 0 and 1 are open. Linearizing move 1 only sets its bit.
 *     move 1     |-------|          Linearizing move 0 after that clears the bit, and advances to position 2.
 *     move 2           |-----|
 */

import type { WorkDone } from '../../../base/search-budget.js';
import type { MoveSchedule } from './schedule.js';
import { createTransitionTable, NO_STATE, nextStateOf, numberState, type TransitionTable } from './transitions.js';
import { CONFIG_WORD, type Configuration } from './visited.js';

const { state: STATE, position: POSITION, bits: BITS } = CONFIG_WORD;
const NONE_USED: readonly number[] = [];

/** Reductions that may lose every linearization. Once one has applied, the space `isPruned`, and a search must not refute. */
export interface SpacePruning {
  /**
   * An indeterminate move expires this many positions after it opens. Configurations that differ only in expired moves
   * are then the same, so the graph no longer doubles with every timeout.
   */
  lifetime?: number;
  /** Treats an operation as a read until it is seen to change a state. */
  guessesReads?: boolean;
}

/**
 * The graph of configurations (Wing and Gong 1993). A path from an initial configuration to the final position is a
 * linearization. Without pruning, each reduction keeps at least one linearization if there is any.
 *
 * To allocate nothing per move, the space has two configurations that it overwrites. A traversal loads `current`, and
 * `applyMove` leaves a successor in `next`.
 */
export interface SearchSpace<State = unknown, Op = unknown> {
  readonly schedule: MoveSchedule<State, Op>;
  readonly lifetime: number;
  readonly guessesReads: boolean;
  /** The steps since the search last yielded, and the memory that it keeps until it ends. */
  readonly meter: WorkDone;
  readonly table: TransitionTable<State, Op>;
  readonly current: Configuration;
  readonly next: Configuration;
  isPruned: boolean;
  /**
   * The completed moves from `listedFrom` on, as a circular list in the order of invocation. Its head is the number
   * `completed`. An unlinked move keeps its own links, so relinking in reverse order restores the list.
   */
  readonly after: Int32Array;
  readonly before: Int32Array;
  listedFrom: number;
  /** By operation: the move that stands for it among the candidates, or else -1. */
  readonly chosen: Int32Array;
  readonly candidates: Int32Array;
}

export function createSearchSpace<State, Op>(
  schedule: MoveSchedule<State, Op>,
  { lifetime = schedule.completed, guessesReads = false }: SpacePruning = {},
): SearchSpace<State, Op> {
  const { model, ops, completed, concurrency, byInvocation, taskOf } = schedule;
  const meter = { steps: 0, bytes: 0 };
  const stride = BITS + Math.ceil(concurrency / 32);
  const after = new Int32Array(completed + 1);
  const before = new Int32Array(completed + 1);
  for (let i = 0, last = completed; i <= completed; i++) {
    const move = i < completed ? byInvocation[i] : completed;
    after[last] = move;
    before[move] = last;
    last = move;
  }
  return {
    schedule,
    lifetime,
    guessesReads,
    meter,
    table: createTransitionTable(model, ops, meter),
    current: { words: new Int32Array(stride), used: NONE_USED },
    next: { words: new Int32Array(stride), used: NONE_USED },
    isPruned: false,
    after,
    before,
    listedFrom: 0,
    chosen: new Int32Array(ops.length).fill(-1),
    candidates: new Int32Array(concurrency + taskOf.length - completed),
  };
}

/** Makes `next` the initial configuration with this state. */
export function startFromState(space: SearchSpace, state: unknown): void {
  space.next.words.fill(0);
  space.next.words[STATE] = numberState(space.table, state);
  space.next.used = NONE_USED;
}

/**
 * Pushes the moves that are worth trying from `current`, so that they are popped in the order of invocation. Most
 * operations take effect soon after it, even if they time out.
 */
export function pushMovesToTry(space: SearchSpace, stack: number[]): void {
  const { model, completed, opOf, opensAt, isRead, bitOf, invocationOf, taskOf } = space.schedule;
  const { after, chosen, candidates, table } = space;
  const { words } = space.current;
  const state = words[STATE];
  const position = words[POSITION];
  seek(space, position);
  let count = 0;
  let listed = 0;
  for (let move = after[completed]; move !== completed && opensAt[move] <= position; move = after[move]) {
    listed++;
    if ((words[BITS + (bitOf[move] >> 5)] & (1 << bitOf[move])) !== 0) continue;
    // A read changes nothing, so moving it to the front of a linearization leaves that valid. If it is possible, it
    // is the only move. 31 concurrent reads are thus 31 configurations instead of 2^31.
    if (isRead[move] === 1 || (space.guessesReads && table.hasChangedState[opOf[move]] === 0)) {
      const next = nextStateOf(table, state, opOf[move], 0);
      if (next === state) {
        space.isPruned ||= isRead[move] === 0;
        space.meter.steps += 0.5 + listed / 32;
        stack.push(move);
        return;
      }
      // `precedes` needs the impossible moves, because an indeterminate one may enable them.
      if (next === NO_STATE && model.precedes === undefined) continue;
    }
    candidates[count++] = move;
  }
  space.meter.steps += 0.5 + listed / 8;
  // Of several equal open operations, only the one that completes first is tried. If a linearization starts with
  // another, swapping the two gives the same results, and the other one has more time left.
  for (let i = 0; i < count; i++) {
    const move = candidates[i];
    if (chosen[opOf[move]] < 0 || move < chosen[opOf[move]]) chosen[opOf[move]] = move;
  }
  let open = 0;
  for (let i = 0; i < count; i++) {
    const move = candidates[i];
    if (chosen[opOf[move]] !== move) continue;
    chosen[opOf[move]] = -1;
    candidates[open++] = move;
  }
  // Merges the two sorted runs of candidates. Indeterminate moves that expire are few, so there it pays to try them
  // last: a configuration that has not used one covers those that have.
  let last = (taskOf.length > completed ? listIndeterminate(space, open) : open) - 1;
  if (space.lifetime < completed) while (last >= open) stack.push(candidates[last--]);
  for (let i = open - 1; i >= 0; i--) {
    while (last >= open && invocationOf[candidates[last]] > invocationOf[candidates[i]]) stack.push(candidates[last--]);
    stack.push(candidates[i]);
  }
  while (last >= open) stack.push(candidates[last--]);
}

/**
 * Makes `next` the result of a move from `current`. `choice` selects among the next states of a nondeterministic
 * model. Returns false if there is no such state.
 */
export function applyMove(space: SearchSpace, move: number, choice: number): boolean {
  const { completed, opOf, bitOf, opensAt } = space.schedule;
  const { current, next } = space;
  const state = nextStateOf(space.table, current.words[STATE], opOf[move], choice);
  space.meter.steps += 0.25;
  if (state === NO_STATE) return false;
  const { words } = next;
  for (let i = POSITION; i < words.length; i++) words[i] = current.words[i];
  words[STATE] = state;
  next.used = current.used;
  space.meter.steps += 0.5 + words.length / 64;
  if (move >= completed) {
    // An indeterminate move that changes nothing may as well not have happened, so `current` covers the result.
    if (state !== current.words[STATE]) next.used = withMove(current.used, move);
    space.meter.steps += 0.5 + current.used.length / 32;
    return true;
  }
  words[BITS + (bitOf[move] >> 5)] |= 1 << bitOf[move];
  let position = words[POSITION];
  for (; position < completed; position++) {
    const word = BITS + (bitOf[position] >> 5);
    if ((words[word] & (1 << bitOf[position])) === 0) break;
    words[word] ^= 1 << bitOf[position];
  }
  words[POSITION] = position;
  while (next.used.length > 0 && position - opensAt[next.used[0]] > space.lifetime) next.used = next.used.slice(1);
  return true;
}

/** Unlinks or relinks moves, so that the list has exactly the completed moves from `position` on. */
function seek(space: SearchSpace, position: number): void {
  const { after, before } = space;
  for (; space.listedFrom < position; space.listedFrom++) {
    const move = space.listedFrom;
    after[before[move]] = after[move];
    before[after[move]] = before[move];
  }
  while (space.listedFrom > position) {
    const move = --space.listedFrom;
    after[before[move]] = move;
    before[after[move]] = move;
  }
}

/**
 * Appends the indeterminate moves to the `open` completed candidates, and returns the new count. Equal ones are
 * interchangeable once invoked, so they are used in the order of invocation.
 */
function listIndeterminate(space: SearchSpace, open: number): number {
  const { completed, opOf, opensAt, model } = space.schedule;
  const { chosen, candidates } = space;
  const { words, used } = space.current;
  const position = words[POSITION];
  const first = firstUnexpired(space, position);
  if (first > completed) space.isPruned = true;
  let count = open;
  let move = first;
  for (let passed = 0; move < opensAt.length && opensAt[move] <= position; move++) {
    if (passed < used.length && used[passed] === move) passed++;
    else if (chosen[opOf[move]] < 0) {
      chosen[opOf[move]] = move;
      candidates[count++] = move;
    }
  }
  space.meter.steps += (move - first) / 64;
  for (let i = open; i < count; i++) chosen[opOf[candidates[i]]] = -1;
  return model.precedes === undefined || count === open ? count : keepNeeded(space, open, count);
}

function firstUnexpired(space: SearchSpace, position: number): number {
  const { completed, opensAt } = space.schedule;
  let low = completed;
  for (let high = opensAt.length; low < high;) {
    const middle = (low + high) >> 1;
    if (position - opensAt[middle] > space.lifetime) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * An indeterminate move has no deadline, so it can wait until an open operation needs it, directly or through
 * another indeterminate one. For a read of 2 that is "cas 1 2", and for that "write 1", but not "write 3".
 */
function keepNeeded(space: SearchSpace, open: number, count: number): number {
  const { model, ops, opOf } = space.schedule;
  const { candidates, table } = space;
  const state = space.current.words[STATE];
  let needed = open;
  for (let i = 0; i < needed && needed < count; i++) {
    const op = opOf[candidates[i]];
    const isPossible = nextStateOf(table, state, op, 0) !== NO_STATE;
    space.meter.steps += (1 + count - needed) / 8;
    for (let k = needed; k < count; k++) {
      const move = candidates[k];
      if (!model.precedes!(table.states[state], ops[opOf[move]], ops[op], isPossible)) continue;
      candidates[k] = candidates[needed];
      candidates[needed++] = move;
    }
  }
  if (needed > open + 1) candidates.subarray(open, needed).sort();
  return needed;
}

function withMove(sorted: readonly number[], move: number): number[] {
  let at = sorted.length;
  while (at > 0 && sorted[at - 1] > move) at--;
  return sorted.toSpliced(at, 0, move);
}
