import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import {
  computeTransactionStructure,
  INTERNAL_ANOMALY,
  NO_EXTERNAL_READ,
} from '../../../src/history/transactions/structure.js';
import type { DirectAnomaly } from '../result.js';

/** Who read from whom, for registers whose written values are unique: that is all that such a history tells for sure. */
export interface ReadsFromIndex {
  readonly log: Transactions;
  /** 1: it took effect: it is ok, or `info` and somebody who took effect read from it. */
  readonly committed: Uint8Array;
  /** The transaction of each micro-operation. */
  readonly owner: Int32Array;
  /** Reads of what others left behind: those of t are [readFirst[t], readFirst[t + 1]), in the order they were done. */
  readonly readFirst: Int32Array;
  readonly readOp: Int32Array;
  /** From whom: a transaction, or START. */
  readonly readFrom: Int32Array;
  /** Writes that a transaction left behind (the last one of each key), by key: [writeFirst[t], writeFirst[t + 1]). */
  readonly writeFirst: Int32Array;
  readonly writeOp: Int32Array;
  /** The included transactions of session s, in order: inOrder[sessionFirst[s] .. sessionFirst[s + 1]). */
  readonly sessionFirst: Int32Array;
  readonly bySession: Int32Array;
  /** What no level allows. Reads in it are not among the reads above. */
  readonly directAnomalies: DirectAnomaly[];
  /** The first write of a version that had been written before, as a pair of micro-operations. */
  readonly duplicateWrite: [number, number] | undefined;
}

/** The state before any write, as somebody to read from. */
export const INITIAL_STATE = -1;

/** Reads who read from whom; of `only` some transactions, if given (whoever one of them reads from must be among them). Linear. */
export function indexReadsFrom(log: Transactions, only?: Uint8Array): ReadsFromIndex {
  const { count, first, micro, version, outcome } = log;
  const operations = first[count]!;
  const { owner, ownBefore, found } = computeTransactionStructure(log);

  const writer = new Int32Array(log.versions).fill(-1);
  let duplicateWrite: [number, number] | undefined;
  for (let op = 0; op < operations; op++) {
    if (micro[op] !== MICRO_OP.write || version[op]! < 0) continue;
    const before = writer[version[op]!]!;
    if (before < 0) writer[version[op]!] = op;
    else duplicateWrite ??= [before, op];
  }

  const committed = only?.slice() ?? findCommitted(log, owner, writer);
  const { writeFirst, writeOp, isLast } = findLastWrites(log, committed);
  const directAnomalies: DirectAnomaly[] = [];
  const readFirst = new Int32Array(count + 1);
  const readOp = new Int32Array(operations - writeOp.length);
  const readFrom = new Int32Array(operations - writeOp.length);
  let reads = 0;
  for (let t = 0; t < count; t++) {
    readFirst[t] = reads;
    if (committed[t] === 0) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const v = found[op]!;
      if (v === NO_EXTERNAL_READ) continue;
      const source = v === INITIAL_VERSION ? INITIAL_STATE : writer[v]!;
      const anomaly =
        v === INTERNAL_ANOMALY
          ? internalReadAnomaly(log, op, ownBefore[op]!)
          : v === INITIAL_VERSION
            ? undefined
            : externalReadAnomaly(log, t, op, source, owner, isLast);
      if (anomaly !== undefined) directAnomalies.push(anomaly);
      else {
        readOp[reads] = op;
        readFrom[reads++] = source === INITIAL_STATE ? INITIAL_STATE : owner[source]!;
      }
    }
  }
  readFirst[count] = reads;
  return {
    log,
    committed,
    owner,
    readFirst,
    readOp: readOp.subarray(0, reads),
    readFrom: readFrom.subarray(0, reads),
    writeFirst,
    writeOp,
    ...groupBySession(log, committed),
    directAnomalies,
    duplicateWrite,
  };

  function outcomeOf(op: number): number {
    return outcome[owner[op]!]!;
  }

  function externalReadAnomaly(
    { valueName, keyName }: Transactions,
    t: number,
    op: number,
    source: number,
    owners: Int32Array,
    last: Uint8Array,
  ): DirectAnomaly | undefined {
    const read = `read ${keyName(log.key[op]!)} = ${valueName(version[op]!)}`;
    if (source < 0) return { rule: 'thin-air', operations: [op], description: `${read}, which nobody ever wrote` };
    if (owners[source] === t) {
      return { rule: 'future-read', operations: [op, source], description: `${read} before it wrote that itself` };
    }
    if (outcomeOf(source) === TX_OUTCOME.fail) {
      return { rule: 'G1a', operations: [op, source], description: `${read}, a write that had no effect` };
    }
    if (last[source] === 1) return undefined;
    return { rule: 'G1b', operations: [op, source], description: `${read}, which its writer replaced before it ended` };
  }
}

function internalReadAnomaly(log: Transactions, op: number, own: number): DirectAnomaly {
  const name = log.keyName(log.key[op]!);
  const found = log.version[op] === INITIAL_VERSION ? 'nothing' : log.valueName(log.version[op]!);
  const description = `read ${name} = ${found} after it had itself written ${name} = ${log.valueName(log.version[own]!)}`;
  return { rule: 'internal', operations: [op, own], description };
}

/** Which transactions took effect: the ok ones, and those of unknown end from which one that took effect read. */
function findCommitted(log: Transactions, owner: Int32Array, writer: Int32Array): Uint8Array {
  const committed = new Uint8Array(log.count);
  const pending: number[] = [];
  const markWritersReadBy = (t: number) => {
    for (let op = log.first[t]!; op < log.first[t + 1]!; op++) {
      if (log.micro[op] !== MICRO_OP.read || log.version[op]! < 0) continue;
      const source = writer[log.version[op]!]!;
      const from = source < 0 ? t : owner[source]!;
      if (committed[from] === 1 || log.outcome[from] !== TX_OUTCOME.info) continue;
      committed[from] = 1;
      pending.push(from);
    }
  };
  for (let t = 0; t < log.count; t++) if (log.outcome[t] === TX_OUTCOME.ok) committed[t] = 1;
  for (let t = 0; t < log.count; t++) if (log.outcome[t] === TX_OUTCOME.ok) markWritersReadBy(t);
  while (pending.length > 0) markWritersReadBy(pending.pop()!);
  return committed;
}

/** The last write of each key by each included transaction, in each by key; and whether a micro-operation is one. */
function findLastWrites(
  { count, first, micro, key, keys }: Transactions,
  committed: Uint8Array,
): { writeFirst: Int32Array; writeOp: Int32Array; isLast: Uint8Array } {
  const operations = first[count]!;
  const isLast = new Uint8Array(operations);
  const writeFirst = new Int32Array(count + 1);
  let writes = 0;
  const seen = new Int32Array(keys).fill(-1);
  for (let t = 0; t < count; t++) {
    writeFirst[t] = writes;
    for (let op = first[t + 1]! - 1; op >= first[t]!; op--) {
      if (micro[op] !== MICRO_OP.write || seen[key[op]!] === t) continue;
      seen[key[op]!] = t;
      isLast[op] = 1;
      if (committed[t] === 1) writes++;
    }
  }
  writeFirst[count] = writes;
  const writeOp = new Int32Array(writes);
  let at = 0;
  for (let t = 0; t < count; t++) {
    if (committed[t] === 0) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) if (isLast[op] === 1) writeOp[at++] = op;
    sortByKey(writeOp, writeFirst[t]!, at, key);
  }
  return { writeFirst, writeOp, isLast };
}

function sortByKey(ops: Int32Array, from: number, to: number, key: Int32Array): void {
  if (to - from > 32) {
    ops.subarray(from, to).sort((a, b) => key[a]! - key[b]!);
    return;
  }
  for (let i = from + 1; i < to; i++) {
    const op = ops[i]!;
    let at = i;
    for (; at > from && key[ops[at - 1]!]! > key[op]!; at--) ops[at] = ops[at - 1]!;
    ops[at] = op;
  }
}

function groupBySession(
  { count, session, sessions }: Transactions,
  committed: Uint8Array,
): { sessionFirst: Int32Array; bySession: Int32Array } {
  const sessionFirst = new Int32Array(sessions + 1);
  for (let t = 0; t < count; t++) sessionFirst[session[t]! + 1]! += committed[t]!;
  for (let s = 0; s < sessions; s++) sessionFirst[s + 1]! += sessionFirst[s]!;
  const next = sessionFirst.slice(0, sessions);
  const bySession = new Int32Array(sessionFirst[sessions]!);
  for (let t = 0; t < count; t++) if (committed[t] === 1) bySession[next[session[t]!]!++] = t;
  return { sessionFirst, bySession };
}

/** The write of a key that a transaction left behind, or -1. */
export function finalWriteOf({ log, writeFirst, writeOp }: ReadsFromIndex, t: number, key: number): number {
  let low = writeFirst[t]!;
  let high = writeFirst[t + 1]!;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (log.key[writeOp[middle]!]! < key) low = middle + 1;
    else high = middle;
  }
  return low < writeFirst[t + 1]! && log.key[writeOp[low]!] === key ? writeOp[low]! : -1;
}
