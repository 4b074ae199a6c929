import { isUpdate } from '../../history/updates.js';
import type { ClientOperation } from './operation.js';

/** Returns the names of the operations that a mix uses, by whether they may change the state. */
export function splitMix(mix: Readonly<Record<string, number>>, operations: Readonly<Record<string, ClientOperation>>) {
  const used = Object.keys(mix).filter((name) => mix[name]! > 0);
  const updates = used.filter((name) => isUpdate({ do: name }, operations[name]!.readOnly));
  return { updates, reads: used.filter((name) => !updates.includes(name)) };
}

/**
 * Returns the draws of one scripted request. The nth choice of every operation gets the same number, so that operations meet on one
 * key or account. Successive choices are far apart, so that `from` differs from `to`, and the first few avoid the ends of a range,
 * such as an amount of 0.
 */
export function createSharedDraw(): (purpose: string) => number {
  const choices = new Map<string, number>();
  return (purpose) => choices.getOrInsertComputed(purpose, () => (0.65 + 0.618 * choices.size) % 1);
}
