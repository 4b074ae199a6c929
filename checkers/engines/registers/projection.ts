import { createGraphBuilder, NO_VALUE, type RegisterEffect } from './graph.js';
import { assignCallBits, buildTimeline, type RegisterTimeline } from './timeline.js';

/**
 * Returns the same events on a register with two values: `value`, and one that stands for all others. Every order of
 * the history is an order of the projection, so refuting the projection refutes the history. That is far cheaper,
 * because most calls become equal. The timeline must not have ambiguous effects.
 *
 *     write 1, cas 1→2, cas 2→3, read 3      projected to 1:      write 1, cas 1→other, read other, read other
 */
export function projectOntoValue(timeline: RegisterTimeline, value: number): RegisterTimeline {
  const { graph, numberOf, write, cas, failedCas, noOp, addCall } = createGraphBuilder();
  const same = numberOf('same');
  const other = numberOf('other');
  const project = (original: number) => (original === value ? same : other);
  function projectEffect({ finds, avoids, writes, leaves }: RegisterEffect): RegisterEffect {
    if (avoids !== NO_VALUE) return avoids === value ? failedCas(same) : noOp();
    return writes === NO_VALUE ? cas(project(finds), project(leaves)) : write(project(writes));
  }
  graph.initialValues = [...new Set(timeline.initialValues.map(project))];
  for (const { task, effect, invoke, end } of timeline.calls) addCall(task, projectEffect(effect), invoke, end);
  const projection = buildTimeline(graph);
  assignCallBits(projection);
  return projection;
}
