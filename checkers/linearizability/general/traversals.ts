import { getOrCreate } from '../../../src/support/collections.js';
import type { PartitionSearch, SearchProgress } from '../partition.js';
import type { LinearizationFailure } from '../search.js';
import { type Configuration, linearizedOrderOf, type SearchSpace } from './space.js';
import { createVisitedSet } from './visited.js';

/** A linearization as indexes into the tasks, or the point beyond which there is none. */
export type TraversalResult<State, Op> = { order: number[] } | LinearizationFailure<State, Op>;

const STEPS_PER_YIELD = 2000;
const BYTES_PER_STACK_FRAME = 500;

/**
 * Searches depth first, as Porcupine does. It finds most linearizations after little backtracking, however many
 * operations are concurrent. It must remember every configuration that it has visited.
 */
export function* searchDepthFirst<State, Op>(
  space: SearchSpace<State, Op>,
): PartitionSearch<TraversalResult<State, Op>> {
  const visited = createVisitedSet(space.meter);
  const frontier = createFrontier(space);
  const stack: Iterator<Configuration>[] = [space.initial.values()];
  while (stack.length > 0) {
    if (space.meter.steps >= STEPS_PER_YIELD)
      yield frontier.takeProgress(visited.bytes + stack.length * BYTES_PER_STACK_FRAME);
    const { done, value: config } = stack[stack.length - 1].next();
    if (done) stack.pop();
    else if (config.position === space.completed.length) return { order: linearizedOrderOf(config) };
    else if (visited.add(config)) {
      frontier.record(config);
      stack.push(space.successors(config));
    }
  }
  return frontier.toFailure(false);
}

/**
 * Visits all configurations at one position before any at the next, and then forgets them. So its memory does not grow
 * with the length of the history, and an early wrong choice costs no backtracking. See `createVisitedSet` for
 * `width`.
 *
 *     a: write 1 |-----|          before a completes: {}, {2, b done}
 *     b:     write 2 |-----|      before b completes: {1}
 *     c:                 read 1   afterwards: {2}, {1}; c is possible only in the second
 */
export function* searchByPosition<State, Op>(
  space: SearchSpace<State, Op>,
  width?: number,
): PartitionSearch<TraversalResult<State, Op>> {
  const levels = new Map<number, { visited: ReturnType<typeof createVisitedSet>; queue: Configuration[] }>();
  const frontier = createFrontier(space);
  const createLevel = () => ({ visited: createVisitedSet(space.meter, width), queue: [] });
  const enqueue = (config: Configuration): void => {
    const { visited, queue } = getOrCreate(levels, config.position, createLevel);
    if (visited.add(config)) queue.push(config);
  };
  space.initial.forEach(enqueue);
  let wasPruned = false;
  for (let position = 0; levels.size > 0; position++) {
    const level = levels.get(position);
    if (level === undefined) continue;
    // The queue grows during the loop.
    for (const config of level.queue) {
      const final = levels.get(space.completed.length)?.queue[0];
      if (final !== undefined) return { order: linearizedOrderOf(final) };
      if (!level.visited.has(config)) continue;
      frontier.record(config);
      for (const next of space.successors(config)) enqueue(next);
      if (space.meter.steps >= STEPS_PER_YIELD)
        yield frontier.takeProgress([...levels.values()].reduce((sum, { visited }) => sum + visited.bytes, 0));
    }
    wasPruned ||= level.visited.isPruned;
    levels.delete(position);
  }
  return frontier.toFailure(wasPruned);
}

/** The furthest position that a traversal has reached, and the states in which it was there. */
function createFrontier<State, Op>({ meter, completed, states: seen }: SearchSpace<State, Op>) {
  let furthest = 0;
  const states = new Set<number>();
  return {
    record({ position, state }: Configuration): void {
      if (position < furthest) return;
      if (position > furthest) states.clear();
      furthest = position;
      states.add(state);
    },
    /** Resets the count of steps. */
    takeProgress(traversalBytes: number): SearchProgress {
      const progress = { steps: meter.steps, linearized: furthest, bytes: meter.bytes + traversalBytes };
      meter.steps = 0;
      return progress;
    },
    toFailure(wasPruned: boolean): LinearizationFailure<State, Op> {
      return { task: completed[furthest], states: [...states].map((state) => seen[state]), seen, wasPruned };
    },
  };
}
