import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { integerRange } from './restrict-log.js';

/**
 * Returns a copy of the log in which one external read returns the initial state, or undefined if there is no such
 * read.
 */
export function withInitialRead(log: Transactions): Transactions | undefined {
  for (let t = log.count - 1; t >= 0; t--) {
    const op = externalReadsOf(t, log).at(0);
    if (op === undefined) continue;
    return log.list === undefined ? { ...log, version: log.version.with(op, INITIAL_VERSION) } : withList(log, op, []);
  }
  return undefined;
}

/**
 * Returns a copy of the log in which a list has `element` at index `at`. If `at` is the list's length, it is appended.
 */
export function withListElement(log: Transactions, op: number, at: number, element: number): Transactions {
  return withList(log, op, [...log.lists!.subarray(log.list![op]!, log.list![op + 1]!)].toSpliced(at, 1, element));
}

function withList(log: Transactions, op: number, elements: number[]): Transactions {
  const begin = log.list![op]!;
  const end = log.list![op + 1]!;
  const lists = Int32Array.from([...log.lists!.subarray(0, begin), ...elements, ...log.lists!.subarray(end)]);
  const list = log.list!.map((offset, i) => (i > op ? offset - (end - begin) + elements.length : offset));
  return { ...log, version: log.version.with(op, elements.at(-1) ?? INITIAL_VERSION), lists, list };
}

/** The reads of an `ok` transaction that returned a written version of a key that it had not written itself. */
export function externalReadsOf(t: number, { outcome, micro, key, version, first }: Transactions): number[] {
  if (outcome[t] !== TX_OUTCOME.ok) return [];
  const written = new Set<number>();
  return integerRange(first[t]!, first[t + 1]!).filter((op) => {
    if (micro[op] === MICRO_OP.write) written.add(key[op]!);
    return micro[op] === MICRO_OP.read && version[op]! >= 0 && !written.has(key[op]!);
  });
}
