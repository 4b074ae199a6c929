/** A model must be able to fail. These functions find the completed calls whose results depend on its state. */

import { addIfAbsent } from '../../../src/support/collections.js';
import type { ModelProblem, ModelTask } from './check.js';
import type { NumberedModel } from './guard-model.js';
import { probeModel } from './model-caller.js';

/** Whether the initial state cannot explain a call, so that it has seen the effect of another. */
export function hasSeenUpdate({ guarded: { plain } }: ModelProblem, { op, end }: ModelTask): boolean {
  return end !== undefined && !probeModel(() => plain.step(plain.initialStates[0], op))?.length;
}

/** Also accepts a call that could not have the same result twice, such as one that returns a new ID. */
export function dependsOnModelState(problem: ModelProblem, task: ModelTask): boolean {
  const { plain } = problem.guarded;
  const repeat = () => plain.step(plain.initialStates[0], task.op).flatMap((state) => plain.step(state, task.op));
  return task.end !== undefined && !probeModel(repeat)?.length;
}

const MAX_OTHER_OUTPUTS = 8;

/**
 * For `step` and another tool's log, whose outputs are plain values. Such a model shows that it checks a completion by rejecting
 * another result, such as one of the log's outputs, or the same call once more, such as the acquire of a lock.
 */
export function watchRejections({ calls, guarded }: ModelProblem) {
  const { plain, operationOf, callOf } = guarded;
  const completed = calls.filter(({ outcome }) => outcome === 'ok');
  const byFunction = Map.groupBy(completed, ({ f }) => f);
  const probed = new Set<number>();
  let hasRejected = false;

  function canReject(before: unknown, after: unknown, op: number): boolean {
    const call = callOf(op);
    // A search tries a call in many states, and one of them is enough for the other outputs.
    const others = addIfAbsent(probed, op) ? (byFunction.get(call.f) ?? []).slice(-MAX_OTHER_OUTPUTS) : [];
    const outputs = [call.output === 0 ? 1 : 0, -1, Number.MAX_SAFE_INTEGER, ...others.map(({ output }) => output)];
    const rejects = (output: unknown) => plain.step(before, operationOf({ ...call, output })).length === 0;
    return probeModel(() => outputs.some(rejects) || plain.step(after, op).length === 0) ?? true;
  }

  return {
    hasRejected: () => hasRejected,
    watch: (model: NumberedModel): NumberedModel => ({
      ...model,
      step(state, op) {
        const next = model.step(state, op);
        hasRejected ||= callOf(op).output !== undefined && (next.length === 0 || canReject(state, next[0], op));
        return next;
      },
    }),
  };
}
