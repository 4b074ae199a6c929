import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/** How the micro-operations within each transaction relate to each other. */
export interface TransactionStructure {
  /** For each micro-operation, its transaction. */
  owner: Int32Array;
  /** For each micro-operation, the latest earlier write to the same key in the same transaction, or -1. */
  ownBefore: Int32Array;
  /** For each micro-operation, 1 for a write that its own transaction later overwrites. */
  overwritten: Uint8Array;
  /**
   * For each micro-operation, the version that a read in an `ok` transaction observed from outside that transaction, or
   * INITIAL_VERSION. For a list, this is the last element before the transaction's own appends.
   */
  found: Int32Array;
}

/** In `found`: a write, a read with an unknown result, or a read that returns only the transaction's own write. */
export const NO_EXTERNAL_READ = -3;
/** In `found`: a read that contradicts an earlier write in the same transaction. */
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
