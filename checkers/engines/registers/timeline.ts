/**
 * Prepares a register's graph (graph.ts) for the sweep, which passes over invocations and completions in time order. To drop
 * hopeless orders early, the sweep must know what later calls need. So each value lists its producers, which can write it, and its
 * consumers, which are the completed calls that must find it.
 */

import { NEVER, NO_VALUE, type RegisterCall, type ValueGraph } from './graph.js';

export interface CallEvent {
  call: RegisterCall;
  isEnd: boolean;
}

/** A graph with its events in time order. */
export interface RegisterTimeline extends ValueGraph {
  /** The invocations and completions of the completed calls. */
  events: CallEvent[];
  /** Ordered by invocation. */
  indeterminate: RegisterCall[];
  /** The open calls of the current sweep, ordered by invocation. A timeline supports one sweep at a time. */
  open: RegisterCall[];
}

/** Orders the events, and fills the tables with which a search looks ahead. Call it once per graph. */
export function buildTimeline(graph: ValueGraph): RegisterTimeline {
  const { values, calls } = graph;
  const byEnd = calls.filter(({ end }) => end < NEVER).sort((a, b) => a.end - b.end);
  const timeline: RegisterTimeline = { ...graph, events: [], indeterminate: [], open: [] };
  let completed = 0;
  const completeBefore = (time: number) => {
    while (completed < byEnd.length && byEnd[completed].end < time)
      timeline.events.push({ call: byEnd[completed++], isEnd: true });
  };
  for (const call of calls) {
    const { effect } = call;
    completeBefore(call.invoke);
    if (call.end === NEVER) {
      timeline.indeterminate.push(call);
      effect.indeterminate.push(call);
    } else {
      timeline.events.push({ call, isEnd: false });
      if (effect.finds !== NO_VALUE) values[effect.finds].consumers.push(call);
    }
    if (effect.writes !== NO_VALUE) values[effect.writes].producers.push(call);
    for (const { to } of effect.edges) values[to].producers.push(call);
  }
  completeBefore(NEVER);
  for (const value of values) {
    const urgent = (value.mostUrgent = [...value.consumers]);
    for (let i = urgent.length - 2; i >= 0; i--) if (urgent[i + 1].end < urgent[i].end) urgent[i] = urgent[i + 1];
  }
  computeLastsUntil(graph, byEnd);
  return timeline;
}

/**
 * If a cas is the only producer of its value, no blind write comes between it and a call that finds that value. This
 * carries over to the cas before it in a chain.
 */
function computeLastsUntil({ values, initialValues }: ValueGraph, byEnd: readonly RegisterCall[]): void {
  const neededUntil = values.map(({ consumers }) => consumers.at(-1)?.invoke ?? -1);
  const isInitial = new Set(initialValues);
  for (const call of byEnd.toReversed()) {
    const { finds, leaves, isObserver } = call.effect;
    if (isObserver || finds === NO_VALUE || isInitial.has(leaves) || values[leaves].producers.length > 1) continue;
    call.lastsUntil = neededUntil[leaves];
    neededUntil[finds] = Math.max(neededUntil[finds], call.lastsUntil);
  }
}

/** Gives each call its bit. A completed call passes its bit on, so the sets are only as wide as the concurrency. */
export function assignCallBits({ events, indeterminate }: RegisterTimeline): void {
  const free: bigint[] = [];
  let width = 0n;
  for (const { call, isEnd } of events) {
    if (isEnd) free.push(call.bit);
    else call.bit = free.pop() ?? 1n << width++;
  }
  for (const [index, call] of indeterminate.entries()) call.bit = 1n << BigInt(index);
}
