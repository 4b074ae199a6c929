import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { listClientTurns } from './operations.js';

/**
 * Returns the position in `steps` of each operation that a step has sent, and its `expect`. The results in a `recorded` scenario
 * do not count as expected, because they show only what happened once.
 */
export const operationStepsOf = oncePerHistory((history) => {
  const { steps, recorded } = Object(history.header.scenario);
  const found = new Map<number, { index: number; expect: unknown; requirement: unknown }>();
  if (!Array.isArray(steps)) return found;
  const planned = steps.flatMap((step, index) => [step?.together ?? step].flat().map((one) => ({ ...one, index })));
  const turns = listClientTurns(history);
  for (const { index, client, expect, requirement } of planned) {
    for (const i of turns.get(client)?.shift()?.attempts ?? [])
      found.set(i, { index, expect: recorded === true ? undefined : expect, requirement });
  }
  return found;
});

/** Whether a step says what becomes of this operation. It may then fail, which excuses no other operation. */
export function isExpected(history: History, operation: number): boolean {
  return operationStepsOf(history).get(operation)?.expect !== undefined;
}
