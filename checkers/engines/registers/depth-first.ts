/**
 * A quick attempt to linearize a register, before the exact search (the sweep). It places one call after another, and always works
 * toward the unplaced call that completes first. An observer, such as a read, is placed as soon as the value suits it. Otherwise
 * it tries the edges from the current value, such as a compare-and-set, then the blind writes, and last the indeterminate calls.
 *
 * Each placement costs credit, and only getting further than ever before earns some. So the attempt takes about linear time.
 */

import {
  acceptsValue,
  NEVER,
  NO_VALUE,
  type RegisterCall,
  type RegisterEffect,
  type ValueGraph,
  type ValueNode,
} from './graph.js';
import { isTurnOver, type RegisterWork } from './meter.js';

/** The search earns this many steps for each completion that it gets past, and can save up to MAX_CREDIT. */
const STEPS_PER_CALL = 20;
const MAX_CREDIT = 4000;
/** The sweep is weak on texts with repeated strings, so this search gets that many times more credit there. */
const AMBIGUITY_FACTOR = 25;
const MAX_MEMO_BITS = 16;

/** A point of the search. Calls are indexes into the graph's calls. */
interface Frame {
  /** The call that led here, or -1 at the start. */
  call: number;
  value: number;
  /** How many calls, in completion order, are all placed. */
  progress: number;
  /** A hash of the set of completed calls that are placed. */
  hash: number;
  /** The calls that are still to be tried next. The most promising is last. */
  moves: number[];
}

/**
 * Looks for an order depth first, and gives up as soon as it stops making progress. It decides easy histories faster
 * than the sweep does. Its failure proves nothing, so it may skip moves and remember dead ends by their hash alone.
 */
export function* findOrderDepthFirst(
  graph: ValueGraph,
  meter: RegisterWork,
): Generator<void, RegisterCall[] | undefined> {
  const { calls } = graph;
  const pool = createCallPool(graph);
  const { byEnd, isPlaced } = pool;
  const memoBits = Math.min(MAX_MEMO_BITS, 38 - Math.clz32(calls.length));
  const deadEnds = new Int32Array(2 ** memoBits);
  const keyOf = ({ hash, value }: Frame) => (hash ^ scramble(calls.length + value)) | 1;
  const slotOf = (key: number) => key >>> (32 - memoBits);
  const stepCost = graph.hasAmbiguousEffects ? 1 / AMBIGUITY_FACTOR : 1;
  let credit = MAX_CREDIT / 2;
  if (byEnd.length === 0) return [];
  for (const value of graph.initialValues) {
    const stack: Frame[] = [{ call: -1, value, progress: 0, hash: 0, moves: listMoves(pool, byEnd[0], value) }];
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const call = top.moves.pop();
      if (call === undefined) {
        deadEnds[slotOf(keyOf(top))] = keyOf(top);
        if (top.call >= 0) pool.putBack(top.call);
        stack.pop();
        continue;
      }
      pool.take(call);
      const { effect, end } = calls[call];
      const frame: Frame = {
        call,
        value: valueAfter(graph.values, effect, top.value),
        progress: top.progress,
        hash: end < NEVER ? top.hash ^ scramble(call) : top.hash,
        moves: [],
      };
      stack.push(frame);
      while (frame.progress < byEnd.length && isPlaced[byEnd[frame.progress]] === 1) frame.progress++;
      if (frame.progress === byEnd.length) return stack.slice(1).map((one) => calls[one.call]);
      credit =
        Math.min(MAX_CREDIT, credit + STEPS_PER_CALL * Math.max(0, frame.progress - meter.linearized)) - stepCost;
      meter.linearized = Math.max(meter.linearized, frame.progress);
      if (credit < 0) return undefined;
      const key = keyOf(frame);
      if (deadEnds[slotOf(key)] !== key) frame.moves = listMoves(pool, byEnd[frame.progress], frame.value);
      meter.steps += 1 + (frame.moves.length >> 4);
      if (isTurnOver(meter)) yield;
    }
  }
  return undefined;
}

function valueAfter(values: readonly ValueNode[], effect: RegisterEffect, value: number): number {
  if (effect.isObserver) return value;
  if (effect.leaves !== NO_VALUE) return effect.leaves;
  return values[value].outgoing.find((edge) => edge.effect === effect)?.to ?? effect.writes;
}

/** The calls that can come next. `goal` is the unplaced call that completes first, so later invocations cannot. */
function listMoves(pool: CallPool, goal: number, value: number): number[] {
  const { calls, values, next } = pool;
  const deadline = calls[goal].end;
  const wanted = calls[goal].effect.finds === value ? NO_VALUE : calls[goal].effect.finds;
  const changes: number[] = [];
  for (let call = next[calls.length]; call < calls.length && calls[call].invoke < deadline; call = next[call]) {
    const { effect, end } = calls[call];
    if (effect.isObserver) {
      if (acceptsValue(effect, value)) return [call];
    } else if (effect.finds === value || effect.finds === NO_VALUE) {
      // Of equal calls, the one that completes first can stand in for the others.
      const equal = changes.findIndex((other) => calls[other].effect === effect);
      if (equal < 0) changes.push(call);
      else if (end < calls[changes[equal]].end) changes[equal] = call;
    }
  }
  const otherWrites: number[] = [];
  const usefulWrites: number[] = [];
  const edges: number[] = [];
  for (const call of changes) {
    const { effect } = calls[call];
    if (valueAfter(values, effect, value) !== effect.writes) edges.push(call);
    else (call === goal || effect.writes === wanted ? usefulWrites : otherWrites).push(call);
  }
  return listIndeterminateMoves(pool, value, wanted, deadline).concat(otherWrites, usefulWrites, edges);
}

/** The indeterminate calls that produce the wanted value, or that append toward a text that was read. */
function listIndeterminateMoves(pool: CallPool, value: number, wanted: number, deadline: number): number[] {
  const { calls, values, isPlaced, indeterminateByEffect } = pool;
  if (indeterminateByEffect.size === 0) return [];
  const effects = values[value].outgoing
    .filter(({ effect, to }) => to === wanted || effect.leaves === NO_VALUE)
    .map(({ effect }) => effect);
  if (wanted !== NO_VALUE) effects.push(...values[wanted].writes);
  return effects.flatMap((effect) => {
    const call = indeterminateByEffect.get(effect)?.find((one) => isPlaced[one] === 0);
    return call !== undefined && calls[call].invoke < deadline ? [call] : [];
  });
}

type CallPool = ReturnType<typeof createCallPool>;

/** Keeps the unplaced completed calls in a circular linked list, whose head is `calls.length`. */
function createCallPool({ calls, values }: ValueGraph) {
  const next = new Int32Array(calls.length + 1);
  const previous = new Int32Array(calls.length + 1);
  const isPlaced = new Uint8Array(calls.length);
  const completed: number[] = [];
  const indeterminateByEffect = new Map<RegisterEffect, number[]>();
  for (const [call, { end, effect }] of calls.entries())
    (end < NEVER ? completed : indeterminateByEffect.getOrInsertComputed(effect, (): number[] => [])).push(call);
  let last = calls.length;
  for (const call of [...completed, calls.length]) {
    next[last] = call;
    previous[call] = last;
    last = call;
  }
  return {
    calls,
    values,
    next,
    isPlaced,
    indeterminateByEffect,
    byEnd: completed.sort((a, b) => calls[a].end - calls[b].end),
    take(call: number): void {
      isPlaced[call] = 1;
      if (calls[call].end === NEVER) return;
      next[previous[call]] = next[call];
      previous[next[call]] = previous[call];
    },
    /** Undoes the latest `take`. */
    putBack(call: number): void {
      isPlaced[call] = 0;
      if (calls[call].end === NEVER) return;
      next[previous[call]] = call;
      previous[next[call]] = call;
    },
  };
}

function scramble(n: number): number {
  return Math.imul(Math.imul(n + 1, 0x9e3779b1) ^ ((n + 1) >>> 3), 0x85ebca6b + 2 * n);
}
