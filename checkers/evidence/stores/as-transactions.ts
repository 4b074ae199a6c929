import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../src/history/transactions/model.js';
import { type StoreLinks, UNRESOLVED } from './links.js';
import { ACCESS } from './log.js';

/**
 * Returns the operations on registers as transactions, one for each. A version is the index of the access that wrote it, so values
 * may repeat. `sources` has the operation that each link read from. A read whose source is unresolved is left out.
 */
export function convertToTransactions(links: StoreLinks, sources: Int32Array): Transactions {
  const { log, owner } = links;
  const keyOf = log.version.map((version) => log.keyOf[version]);
  const versions = log.kind.map((kind, i) => (kind === ACCESS.read ? UNKNOWN_VERSION : i));
  for (const [link, read] of links.access.entries()) {
    if (sources[link] === UNRESOLVED || log.end[owner[read]] < 0) continue;
    versions[read] = INITIAL_VERSION;
    for (let i = log.first[sources[link]]; i < log.first[sources[link] + 1]; i++)
      if (log.kind[i] === ACCESS.write && log.version[i] === log.version[read]) versions[read] = i;
  }
  // The read's own index is a version that nobody wrote.
  for (const { read, version } of links.unwritten)
    if (!log.isStartFree || log.failedWrites.has(version)) versions[read] = read;
  const kept = Int32Array.from(versions.keys()).filter((i) => versions[i] !== UNKNOWN_VERSION);
  const first = new Int32Array(log.count + 1);
  for (const i of kept) first[owner[i] + 1]++;
  for (let operation = 0; operation < log.count; operation++) first[operation + 1] += first[operation];
  return {
    model: 'register',
    count: log.count,
    outcome: Uint8Array.from(log.end, (end) => (end < 0 ? TX_OUTCOME.info : TX_OUTCOME.ok)),
    invoked: log.invoke,
    completed: log.end,
    session: log.session,
    sessions: log.sessions,
    first,
    micro: Uint8Array.from(kept, (i) => (log.kind[i] === ACCESS.read ? MICRO_OP.read : MICRO_OP.write)),
    key: kept.map((i) => keyOf[i]),
    keys: log.keys,
    version: kept.map((i) => versions[i]),
    versions: versions.length,
    keyOf,
    hasRealTime: log.hasRealTime,
    enforcesSessionOrder: true,
    keyName: (key) => log.keyName(key) || 'the register',
    valueName: (version) => (version < 0 ? 'null' : log.valueName(log.version[version])),
  };
}
