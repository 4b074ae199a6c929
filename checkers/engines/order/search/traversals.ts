/**
 * Two ways to walk the graph of space.ts. A configuration stands for a prefix of a linearization, and a move adds one operation to
 * it. Its position counts the operations, in the order of completion, up to the first that it lacks. A configuration at the
 * position `completed` is therefore a whole linearization. If none is reached, the operation at the furthest position is reported.
 */

import type { LinearizationFailure } from '../model.js';
import type { PartitionSearch, SearchProgress } from '../partition.js';
import { applyMove, pushMovesToTry, type SearchSpace, startFromState } from './space.js';
import { addVisited, bytesOfVisited, CONFIG_WORD, createVisitedSet, loadVisited, type VisitedSet } from './visited.js';

/** A linearization as indexes into the tasks, or the point beyond which there is none. */
export type TraversalResult<State, Op> = { order: number[] } | LinearizationFailure<State, Op>;

const { state: STATE, position: POSITION } = CONFIG_WORD;
const STEPS_PER_YIELD = 2000;
const BYTES_PER_PATH_NODE = 56;

/**
 * Searches depth first, as Porcupine does. It finds most linearizations after little backtracking, however many
 * operations are concurrent. It must remember every configuration that it has visited.
 */
export function* searchDepthFirst<State, Op>(
  space: SearchSpace<State, Op>,
): PartitionSearch<TraversalResult<State, Op>> {
  const { model, completed, taskOf } = space.schedule;
  const walk: Walk<State, Op> = {
    visited: createVisitedSet(space.next.words.length, space.meter),
    frontier: { space, furthest: 0, states: [] },
    frames: [],
    moves: [],
  };
  for (const state of model.initialStates) {
    if (completed === 0) return { order: [] };
    startFromState(space, state);
    enter(space, walk);
    while (walk.frames.length > 0) {
      if (walkUntilYield(space, walk)) return { order: listTasks(walk.frames, taskOf) };
      if (space.meter.steps >= STEPS_PER_YIELD)
        yield takeProgress(walk.frontier, bytesOfVisited(walk.visited) + 12 * (walk.frames.length + walk.moves.length));
    }
  }
  return toFailure(walk.frontier, false);
}

interface Walk<State = unknown, Op = unknown> {
  visited: VisitedSet;
  frontier: Frontier<State, Op>;
  /** One frame for each configuration on the current path. */
  frames: number[];
  /** The untried moves of all frames. */
  moves: number[];
}

/**
 * The fields of a frame: the number of its configuration, where its untried moves begin, the move that it tried last,
 * and that move's next choice, or 0 if it has none.
 */
const FRAME = { config: 0, movesFrom: 1, move: 2, choice: 3, size: 4 } as const;

function listTasks(frames: readonly number[], taskOf: Int32Array): number[] {
  const order: number[] = [];
  for (let at = FRAME.move; at < frames.length; at += FRAME.size) order.push(taskOf[frames[at]]);
  return order;
}

/** Pushes a frame for `space.next` and makes it current, unless it needs no visit. */
function enter(space: SearchSpace, { visited, frontier, frames, moves }: Walk): void {
  const number = addVisited(visited, space.next);
  if (number < 0) return;
  loadVisited(visited, number, space.current);
  recordCurrent(frontier);
  frames.push(number, moves.length, 0, 0);
  pushMovesToTry(space, moves);
}

/** Returns true if the frames are a linearization. This is no generator, because V8 optimizes plain loops sooner. */
function walkUntilYield(space: SearchSpace, walk: Walk): boolean {
  const { visited, frames, moves } = walk;
  while (frames.length > 0 && space.meter.steps < STEPS_PER_YIELD) {
    const top = frames.length - FRAME.size;
    const choice = frames[top + FRAME.choice];
    if (choice === 0) {
      if (moves.length === frames[top + FRAME.movesFrom]) {
        for (let i = 0; i < FRAME.size; i++) frames.pop();
        // Nothing replaces a configuration on the path, because its descendants have used at least as much.
        if (top > 0) loadVisited(visited, frames[top - FRAME.size + FRAME.config], space.current);
        continue;
      }
      frames[top + FRAME.move] = moves.pop()!;
    }
    const isPossible = applyMove(space, frames[top + FRAME.move], choice);
    frames[top + FRAME.choice] = isPossible && space.table.choices.length > 0 ? choice + 1 : 0;
    if (!isPossible) continue;
    if (space.next.words[POSITION] === space.schedule.completed) return true;
    enter(space, walk);
  }
  return false;
}

/** The linearized moves, last first. */
interface PathNode {
  move: number;
  previous: PathNode | undefined;
}

/**
 * Visits all configurations at one position before any at the next, and then forgets them. So it holds few at a time,
 * and an early wrong choice costs no backtracking. See `VisitedSet` for `width`.
 *
 *     a: write 1 |-----|          before a completes: {}, {2, b done}
 *     b:     write 2 |-----|      before b completes: {1}
 *     c:                 read 1   afterwards: {2}, {1}; c is possible only in the second
 */
export function* searchByPosition<State, Op>(
  space: SearchSpace<State, Op>,
  width?: number,
): PartitionSearch<TraversalResult<State, Op>> {
  const { model, completed, taskOf } = space.schedule;
  const { current, next, meter, table } = space;
  const levels = new Map<number, { visited: VisitedSet; paths: (PathNode | undefined)[] }>();
  const frontier: Frontier<State, Op> = { space, furthest: 0, states: [] };
  const createLevel = () => ({ visited: createVisitedSet(next.words.length, meter, width), paths: [] });
  const levelOfNext = () => levels.getOrInsertComputed(next.words[POSITION], createLevel);
  const moves: number[] = [];

  function expandCurrent(previous: PathNode | undefined): void {
    recordCurrent(frontier);
    pushMovesToTry(space, moves);
    while (moves.length > 0) {
      const move = moves.pop()!;
      for (let choice = 0; (choice === 0 || table.choices.length > 0) && applyMove(space, move, choice); choice++) {
        const { visited, paths } = levelOfNext();
        if (addVisited(visited, next) >= 0) paths.push({ move, previous });
      }
    }
  }

  function heldBytes(): number {
    let bytes = 0;
    for (const { visited } of levels.values())
      bytes += bytesOfVisited(visited) + visited.used.length * BYTES_PER_PATH_NODE;
    return bytes;
  }

  for (const state of model.initialStates) {
    startFromState(space, state);
    const { visited, paths } = levelOfNext();
    if (addVisited(visited, next) >= 0) paths.push(undefined);
  }
  let wasPruned = false;
  for (let position = 0; levels.size > 0 && !levels.has(completed); position++) {
    const level = levels.get(position);
    if (level === undefined) continue;
    // The level grows during the loop.
    for (let number = 0; number < level.visited.used.length && !levels.has(completed); number++) {
      if (loadVisited(level.visited, number, current)) expandCurrent(level.paths[number]);
      if (meter.steps >= STEPS_PER_YIELD) yield takeProgress(frontier, heldBytes());
    }
    wasPruned ||= level.visited.isPruned;
    levels.delete(position);
  }
  const final = levels.get(completed);
  if (final === undefined) return toFailure(frontier, wasPruned);
  const order: number[] = [];
  for (let node = final.paths[0]; node !== undefined; node = node.previous) order.push(taskOf[node.move]);
  return { order: order.reverse() };
}

/** The furthest position that a traversal has reached, and the states in which it was there. */
interface Frontier<State = unknown, Op = unknown> {
  readonly space: SearchSpace<State, Op>;
  furthest: number;
  states: number[];
}

function recordCurrent(frontier: Frontier): void {
  const { words } = frontier.space.current;
  if (words[POSITION] < frontier.furthest) return;
  if (words[POSITION] > frontier.furthest) frontier.states = [];
  frontier.furthest = words[POSITION];
  frontier.states.push(words[STATE]);
}

/** Resets the count of steps. */
function takeProgress(frontier: Frontier, traversalBytes: number): SearchProgress {
  const { meter } = frontier.space;
  const bytes = meter.bytes + traversalBytes + 12 * frontier.states.length;
  const progress = { steps: Math.ceil(meter.steps), linearized: frontier.furthest, bytes };
  meter.steps = 0;
  return progress;
}

function toFailure<State, Op>(frontier: Frontier<State, Op>, wasPruned: boolean): LinearizationFailure<State, Op> {
  const { schedule, table, isPruned } = frontier.space;
  return {
    task: schedule.tasks[schedule.taskOf[frontier.furthest]],
    states: [...new Set(frontier.states)].map((state) => table.states[state]),
    seen: table.states,
    wasPruned: wasPruned || isPruned,
  };
}
