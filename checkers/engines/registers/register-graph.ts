import type { TimedOp } from '../order/model.js';
import { createGraphBuilder, type RegisterEffect, type ValueGraph } from './graph.js';
import type { RegisterOp } from './model.js';

/** Builds the graph of a register or a lock. `tasks` must be ordered by invocation, and must not append. */
export function buildRegisterGraph(
  tasks: readonly TimedOp<RegisterOp>[],
  initialStates: readonly (string | null)[],
): ValueGraph {
  const { graph, numberOf, read, write, cas, failedCas, addCall } = createGraphBuilder();
  function effectOf({ expected, unexpected, written }: RegisterOp): RegisterEffect {
    if (unexpected !== undefined) return failedCas(numberOf(unexpected));
    if (written === undefined) return read(numberOf(expected!));
    return expected === undefined ? write(numberOf(written)) : cas(numberOf(expected), numberOf(written));
  }
  graph.initialValues = [...new Set(initialStates.map(numberOf))];
  for (const [task, { op, invoke, end }] of tasks.entries()) addCall(task, effectOf(op), invoke, end);
  return graph;
}
