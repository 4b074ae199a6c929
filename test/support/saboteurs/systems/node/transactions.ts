import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import type { Blueprint } from '../blueprint.js';
import type { Command, Outcome } from './service.js';

interface OpenTransaction {
  snapshot: Map<unknown, unknown>;
  reads: Set<unknown>;
  writes: Map<unknown, unknown>;
}

/**
 * Returns a function that executes a step of an interactive transaction. With `isKept`, a commit stores its writes. Values are
 * unique, so a key is unchanged if it still has its value.
 *
 * No step waits, because the steps are entries of a log. A lock therefore aborts its holder instead.
 */
export function createTransactionalStore({ isolation, sabotage, has, operations }: Blueprint) {
  const values = new Map<unknown, unknown>();
  const open = new Map<unknown, OpenTransaction>();
  const isLocking = isolation === 'locking';
  const checksWrites = sabotage !== 'loses an update to a race';
  const checksReads = checksWrites && isolation !== 'snapshot' && sabotage !== 'allows write skew';
  const readsLatest = isLocking || sabotage === 'reads past its snapshot';
  const commitHasWords = operations.some(({ kind, words }) => kind === 'commit' && words !== undefined);
  let count = 0;

  function abortHolders(own: OpenTransaction, holds: (other: OpenTransaction) => boolean): void {
    if (!isLocking || sabotage === 'reads past its snapshot') return;
    for (const [id, other] of open) if (other !== own && holds(other)) open.delete(id);
  }

  function read(own: OpenTransaction, key: unknown): unknown {
    if (own.writes.has(key)) return own.writes.get(key);
    const writer =
      sabotage === 'shows uncommitted writes' ? open.values().find(({ writes }) => writes.has(key)) : undefined;
    if (writer !== undefined) return writer.writes.get(key);
    abortHolders(own, ({ writes }) => checksWrites && writes.has(key));
    own.reads.add(key);
    return (readsLatest ? values : own.snapshot).get(key);
  }

  function commit({ snapshot, reads, writes }: OpenTransaction, isKept: boolean): Outcome {
    const checked = [...(checksWrites ? writes.keys() : []), ...(checksReads && writes.size > 0 ? reads : [])];
    if (!isLocking && checked.some((key) => values.get(key) !== snapshot.get(key)))
      return commitHasWords ? { fields: { result: 'refused' } } : { code: ERROR_CODES.txnConflict.code };
    for (const [key, value] of isKept ? writes : []) values.set(key, value);
    return { fields: commitHasWords ? { result: 'applied' } : {} };
  }

  return ({ kind, args: { txn, key, value } }: Command, _stamp: string | undefined, isKept: boolean): Outcome => {
    if (kind === 'scan') return { fields: { values: Object.fromEntries(values) } };
    if (kind === 'begin') {
      const id = has.largeTokens ? `t-${++count}` : ++count;
      open.set(id, { snapshot: new Map(values), reads: new Set(), writes: new Map() });
      return { fields: { txn: id } };
    }
    const own = open.get(txn);
    if (own === undefined) return { code: ERROR_CODES.txnConflict.code };
    if (kind === 'getInTxn') return { fields: { value: read(own, key) ?? null } };
    if (kind === 'putInTxn') {
      abortHolders(own, ({ reads, writes }) => (checksWrites && writes.has(key)) || (checksReads && reads.has(key)));
      own.writes.set(key, value);
      return { fields: {} };
    }
    open.delete(txn);
    if (kind === 'commit') return commit(own, isKept);
    if (sabotage === 'keeps the writes of an abort') commit(own, true);
    return { fields: {} };
  };
}
