/** What the final reads of a store, a set and a counter need to know about the workload that has ended. */

import { findReachableSums } from '../../checkers/engines/sums/reachable-sums.js';
import type { EndedOperation } from './system.js';

/** Returns each key once. A scenario's steps may use any JSON value as a key. */
export function distinctKeys(keys: readonly unknown[]): unknown[] {
  return [...new Map(keys.flatMap((key) => (key === undefined ? [] : [[JSON.stringify(key), key]]))).values()];
}

/** Whether a list that a node has returned includes the element of every acknowledged `add` or `broadcast`. */
export function hasAllElements(list: unknown, ended: readonly EndedOperation[]): boolean {
  const elements = new Set(serializeElements(list));
  return ended
    .filter(({ name, kind }) => kind === 'ok' && (name === 'add' || name === 'broadcast'))
    .every(({ name, arguments: args }) => elements.has(JSON.stringify(name === 'add' ? args.element : args.message)));
}

export function serializeElements(list: unknown): string[] {
  return [list].flat().map((one) => JSON.stringify(one));
}

/** Whether a read is the sum of all acknowledged adds and some of the indefinite ones. */
export function isPossibleSum({ value }: Record<string, unknown>, ended: readonly EndedOperation[]): boolean {
  const deltasOf = (outcome: EndedOperation['kind']) =>
    ended.filter(({ name, kind }) => name === 'add' && kind === outcome).map((add) => Number(add.arguments.delta));
  const acknowledged = deltasOf('ok').reduce((sum, delta) => sum + delta, 0);
  const ranges = findReachableSums(acknowledged, deltasOf('info')) ?? [];
  return ranges.some(({ min, max }) => min <= Number(value) && Number(value) <= max);
}
