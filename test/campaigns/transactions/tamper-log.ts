import type { Certificate } from '../../../src/history/certificate.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { integerRange } from './restrict-log.js';
import type { TamperedCase } from './tamper-certificate.js';

/**
 * The log with one read that found its key as it was at the start: at the levels at which a read finds one version and no
 * other, no order explains that as well.
 */
export function tamperWithRead(certificate: Certificate, log: Transactions): TamperedCase[] {
  if (!/serializable|snapshot-isolation/.test(certificate.level)) return [];
  for (let t = log.count - 1; t >= 0; t--) {
    const op = externalReadsOf(t, log).at(0);
    if (op === undefined) continue;
    const tampered =
      log.list === undefined ? { ...log, version: log.version.with(op, INITIAL_VERSION) } : withList(log, op, []);
    return [{ method: 'a value changed', certificate, log: tampered, isCertainlyInvalid: true }];
  }
  return [];
}

/** The log with one more element in a list (`at` its end), or another in the place of one. */
export function withListElement(log: Transactions, op: number, at: number, element: number): Transactions {
  return withList(log, op, [...log.lists!.subarray(log.list![op]!, log.list![op + 1]!)].toSpliced(at, 1, element));
}

function withList(log: Transactions, op: number, elements: number[]): Transactions {
  const [begin, end] = [log.list![op]!, log.list![op + 1]!];
  const lists = Int32Array.from([...log.lists!.subarray(0, begin), ...elements, ...log.lists!.subarray(end)]);
  const list = log.list!.map((offset, i) => (i > op ? offset - (end - begin) + elements.length : offset));
  return { ...log, version: log.version.with(op, elements.at(-1) ?? INITIAL_VERSION), lists, list };
}

/** Reads, with an answer that is not the start, of keys that an ok transaction has not written before. */
export function externalReadsOf(t: number, { outcome, micro, key, version, first }: Transactions): number[] {
  if (outcome[t] !== TX_OUTCOME.ok) return [];
  const written = new Set<number>();
  return integerRange(first[t]!, first[t + 1]!).filter((op) => {
    if (micro[op] === MICRO_OP.write) written.add(key[op]!);
    return micro[op] === MICRO_OP.read && version[op]! >= 0 && !written.has(key[op]!);
  });
}
