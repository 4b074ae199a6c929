import { listDistinctData } from '../../../src/support/data/data-set.js';
import type { SearchPartition } from './partition.js';

/**
 * Replays a witness on the plain model, without any of the reductions that found it. Returns what is wrong with it, or
 * undefined if it is a linearization.
 */
export function findWitnessError<State, Op>(
  { model, tasks }: Pick<SearchPartition<State, Op>, 'model' | 'tasks'>,
  order: readonly number[],
): string | undefined {
  const isPlaced = new Uint8Array(tasks.length);
  let latestInvoke = Number.NEGATIVE_INFINITY;
  let states = model.initialStates;
  for (const index of order) {
    const task = tasks[index];
    if (task === undefined || isPlaced[index] === 1) return `operation ${index} is repeated or does not exist`;
    isPlaced[index] = 1;
    if (task.end !== undefined && task.end < latestInvoke)
      return `operation ${index} follows an operation that was invoked after it completed`;
    latestInvoke = Math.max(latestInvoke, task.invoke);
    states =
      states.length === 1
        ? model.step(states[0], task.op)
        : listDistinctData(states.flatMap((state) => model.step(state, task.op)));
    if (states.length === 0) return `operation ${index} cannot have its result at its position`;
  }
  const missing = tasks.findIndex(({ end }, index) => end !== undefined && isPlaced[index] === 0);
  return missing < 0 ? undefined : `operation ${missing} completed but is missing`;
}
