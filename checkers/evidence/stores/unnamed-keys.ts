/**
 * If a system file does not name an argument `key`, the writes of different keys seem to overwrite each other. A correct store
 * must not be accused of that. An argument is certainly not part of the key if some read returned a write that had another value of it.
 */

import type { History } from '../../../src/history/history.js';
import { isConvertedLog } from '../../../src/history/transactions/from-history.js';
import { clientOperationsOf } from '../calls/operations.js';
import { firstAboveIn } from './columns.js';
import type { StoreLinks } from './links.js';

/** The fields of an invocation that Touchstone sets, or whose meaning is known. */
const KNOWN_FIELDS = ['do', 'at', 'intended', 'key', 'value', 'from', 'to', 'ops'];

/**
 * Returns an argument that may be part of the key, and in which a stale read differs from the write that it misses. `others` are
 * the anomalies that no such argument explains.
 */
export function findUnnamedKey<Anomaly extends { link: number }>(
  history: History,
  links: StoreLinks,
  anomalies: readonly Anomaly[],
  missedWriteOf: (anomaly: Anomaly) => number,
): { field: string; others: Anomaly[] } | undefined {
  if (isConvertedLog(history)) return undefined;
  const { invoke, args } = clientOperationsOf(history);
  const argsOf = (one: number) => args(firstAboveIn(invoke, 0, invoke.length, links.log.invoke[one] - 1));
  const readerOf = (link: number) => links.owner[links.access[link]];
  function listDifferences(link: number, write: number): string[] {
    const [ofRead, ofWrite] = [readerOf(link), write].map(argsOf);
    const shared = Object.keys(ofRead).filter((name) => name in ofWrite && !KNOWN_FIELDS.includes(name));
    return shared.filter((name) => JSON.stringify(ofRead[name]) !== JSON.stringify(ofWrite[name]));
  }
  const differences = anomalies.map((anomaly) => listDifferences(anomaly.link, missedWriteOf(anomaly)));
  const suspects = new Set(differences.flat());
  for (let link = 0; link < links.source.length && suspects.size > 0; link++)
    if (links.source[link] >= 0) for (const name of listDifferences(link, links.source[link])) suspects.delete(name);
  const [field] = suspects;
  const others = anomalies.filter((_, i) => !differences[i].some((name) => suspects.has(name)));
  return field === undefined ? undefined : { field, others };
}

export function describeUnnamedKey(field: string): string {
  return `a read misses a write with another "${field}", which may be part of the key. If it is the key, add "rename: {key: ${field}}" to the operations, and call it "key" under "args"`;
}
