import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
} from '../../../../src/history/transactions/model.js';
import {
  computeTransactionStructure,
  INTERNAL_ANOMALY,
  NO_EXTERNAL_READ,
} from '../../../../src/history/transactions/structure.js';
import type { DirectAnomaly } from '../result.js';

/**
 * The reads-from relation of a register log with unique written values. It is all that such a log shows for certain.
 */
export interface ReadsFromIndex {
  readonly log: Transactions;
  /** For each transaction, 1 if it is `ok`, or if it is `info` and a committed transaction read from it. */
  readonly committed: Uint8Array;
  /** The transaction of each micro-operation. */
  readonly owner: Int32Array;
  /** The external reads of t are readOp[readFirst[t] .. readFirst[t + 1]), in program order. */
  readonly readFirst: Int32Array;
  readonly readOp: Int32Array;
  /** Parallel to `readOp`: the transaction that was read from, or INITIAL_STATE. */
  readonly readFrom: Int32Array;
  /** The final writes of t, one per key and sorted by key, are writeOp[writeFirst[t] .. writeFirst[t + 1]). */
  readonly writeFirst: Int32Array;
  readonly writeOp: Int32Array;
  /** The committed transactions of session s are bySession[sessionFirst[s] .. sessionFirst[s + 1]), in order. */
  readonly sessionFirst: Int32Array;
  readonly bySession: Int32Array;
  /** Anomalies that every level forbids. Their reads are not in `readOp`. */
  readonly directAnomalies: DirectAnomaly[];
  /** The first pair of micro-operations that wrote the same value, if any. */
  readonly duplicateWrite: [number, number] | undefined;
}

/** Stands for the writer of a key's initial value. */
export const INITIAL_STATE = -1;

/**
 * Builds the index in linear time. `only` selects some transactions, and must include every transaction that they read
 * from.
 */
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
    if (source < 0) {
      const hint = valueName(version[op]!) === '0' ? '. If a key has no value, answer null' : '';
      return { rule: 'thin-air', operations: [op], description: `${read}, which no transaction wrote${hint}` };
    }
    if (owners[source] === t) {
      return { rule: 'future-read', operations: [op, source], description: `${read} before writing that value itself` };
    }
    if (outcomeOf(source) === TX_OUTCOME.fail) {
      return { rule: 'G1a', operations: [op, source], description: `${read}, which an aborted transaction wrote` };
    }
    if (last[source] === 1) return undefined;
    return {
      rule: 'G1b',
      operations: [op, source],
      description: `${read}, an intermediate write of another transaction`,
    };
  }
}

function internalReadAnomaly(log: Transactions, op: number, own: number): DirectAnomaly {
  const name = log.keyName(log.key[op]!);
  const found = log.version[op] === INITIAL_VERSION ? 'nil' : log.valueName(log.version[op]!);
  const description = `read ${name} = ${found} after writing ${name} = ${log.valueName(log.version[own]!)} itself`;
  return { rule: 'internal', operations: [op, own], description };
}

/** A transaction committed if it is `ok`, or if it is `info` and a committed transaction read from it. */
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

/**
 * Lists each committed transaction's final writes, sorted by key. `isLast` marks the final writes of all transactions.
 */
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

/** Returns the final write of a key by a committed transaction, or -1. */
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

/** Returns the last write of a key by transaction t, which must have one. */
export function findWriteOfKey({ log }: ReadsFromIndex, t: number, key: number): number {
  let op = log.first[t + 1]! - 1;
  while (log.micro[op] !== MICRO_OP.write || log.key[op] !== key) op--;
  return op;
}

/** Returns the write by transaction t of the version that `read` returned. */
export function findWriteOfVersion({ log }: ReadsFromIndex, t: number, read: number): number {
  let op = log.first[t + 1]! - 1;
  while (log.micro[op] !== MICRO_OP.write || log.version[op] !== log.version[read]) op--;
  return op;
}
