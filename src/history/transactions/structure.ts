import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/** How micro-operations stand to each other within their transactions. */
export interface TransactionStructure {
  /** By micro-operation: its transaction. */
  owner: Int32Array;
  /** By micro-operation: the last write of its key before it in its transaction, or -1. */
  ownBefore: Int32Array;
  /** By micro-operation: 1 for a write after which its transaction writes the key again. */
  overwritten: Uint8Array;
  /**
   * By micro-operation: the version of others that a read of an `ok` transaction found, or NOTHING; NONE where it tells of no
   * others, and for writes; INTERNAL where it contradicts what its transaction wrote before. Of a list, that is the last
   * element before its reader's own.
   */
  found: Int32Array;
}

export const NO_EXTERNAL_READ = -3;
export const INTERNAL_ANOMALY = -4;

export function computeTransactionStructure(log: Transactions): TransactionStructure {
  const { count, first, micro, key, keys, outcome, version, list, lists } = log;
  const owner = new Int32Array(micro.length);
  const ownBefore = new Int32Array(micro.length).fill(-1);
  const overwritten = new Uint8Array(micro.length);
  const found = new Int32Array(micro.length).fill(NO_EXTERNAL_READ);
  const lastWrite = new Int32Array(keys).fill(-1);
  for (let t = 0; t < count; t++) {
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const before = lastWrite[key[op]!]!;
      owner[op] = t;
      if (before >= first[t]!) ownBefore[op] = before;
      if (micro[op] === MICRO_OP.write) {
        if (before >= first[t]!) overwritten[before] = 1;
        lastWrite[key[op]!] = op;
      } else if (outcome[t] === TX_OUTCOME.ok && version[op]! >= INITIAL_VERSION) {
        found[op] = list === undefined ? externalRegisterRead(op) : externalListRead(op, list[op]!, list[op + 1]!);
      }
    }
  }
  return { owner, ownBefore, overwritten, found };

  function externalRegisterRead(op: number): number {
    const own = ownBefore[op]!;
    if (own < 0) return version[op]!;
    return version[op] === version[own] ? NO_EXTERNAL_READ : INTERNAL_ANOMALY;
  }

  function externalListRead(op: number, begin: number, listEnd: number): number {
    let end = listEnd;
    for (let own = ownBefore[op]!; own >= 0; own = ownBefore[own]!)
      if (end === begin || lists![--end] !== version[own]) return INTERNAL_ANOMALY;
    return end > begin ? lists![end - 1]! : INITIAL_VERSION;
  }
}
