import { NEVER, NO_VALUE, type RegisterCall, type ValueGraph } from './graph.js';

/** Event indexes are integers, so a time this much earlier than an event is still later than the one before. */
const INSTANT = 2 ** -20;
/** A sweep uses the midpoints between events, and no deadline may reach one. */
const MAX_SHIFT = 0.25;

/**
 * Moves completions earlier where the history implies it. If only one call produces a value, it took effect before any
 * call that finds the value completed. That holds for an indeterminate call too, which thereby becomes a completed one.
 *
 *     write 1 |------------ (timed out)      becomes      write 1 |------|
 *         read 1 |-----|                                      read 1 |----|
 *
 * If the producer is a cas, its new deadline applies in turn to the producer of the value that it finds.
 */
export function tightenDeadlines(graph: ValueGraph): void {
  const producers = findSoleProducers(graph);
  /** For each value, the first to complete of the calls that find it. */
  const observers = new Array<RegisterCall | undefined>(graph.values.length).fill(undefined);
  const deadlineOf = (value: number) => observers[value]?.end ?? NEVER;
  for (const call of graph.calls) {
    const { finds } = call.effect;
    if (finds !== NO_VALUE && call.end < deadlineOf(finds)) observers[finds] = call;
  }
  const valuesFound = [...observers.keys()].filter((value) => producers[value] && observers[value]);
  for (let value of valuesFound.sort((a, b) => deadlineOf(a) - deadlineOf(b))) {
    for (let call = producers[value]; call; call = producers[value]) {
      const end = deadlineOf(value) - INSTANT;
      if (end >= call.end || end <= call.invoke || Math.ceil(end) - end > MAX_SHIFT) break;
      call.end = end;
      call.observedBy = observers[value];
      value = call.effect.finds;
      if (value === NO_VALUE || deadlineOf(value) < end) break;
      observers[value] = call;
    }
  }
}

/** For each value, the call that must have produced it. Null if it may have another origin. */
function findSoleProducers({ values, calls, initialValues }: ValueGraph): (RegisterCall | null | undefined)[] {
  const producers = new Array<RegisterCall | null | undefined>(values.length).fill(undefined);
  for (const value of initialValues) producers[value] = null;
  const add = (value: number, call: RegisterCall) => {
    producers[value] = producers[value] === undefined && call.effect.leaves === value ? call : null;
  };
  for (const call of calls) {
    if (call.effect.writes !== NO_VALUE) add(call.effect.writes, call);
    for (const { to } of call.effect.edges) add(to, call);
  }
  return producers;
}
