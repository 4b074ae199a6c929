import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../history/transactions/model.js';
import { computeTransactionStructure, NO_EXTERNAL_READ } from '../../../history/transactions/structure.js';
import type { LevelDefinition } from './level-definition.js';

/** What the verifier derives from a log. It takes nothing from the checker that issued the certificate. */
export interface LogFacts {
  readonly log: Transactions;
  readonly level: LevelDefinition;
  /** For each micro-operation, its transaction. */
  readonly owner: Int32Array;
  /**
   * For each micro-operation, the version that an external read returned, or INITIAL_VERSION for the initial state.
   * INTERNAL_ANOMALY marks a read that contradicts its transaction's own writes. NO_EXTERNAL_READ marks every other
   * micro-operation.
   */
  readonly versionRead: Int32Array;
  /**
   * For each micro-operation, `log.version`, plus the versions that the certificate assigns to indeterminate writes.
   */
  readonly version: Int32Array;
  /** For each version, the micro-operation that wrote it, or -1. */
  readonly writer: Int32Array;
  /**
   * For each version, the version that it directly follows according to the log, INITIAL_VERSION, UNKNOWN_VERSION or
   * CONFLICTING.
   */
  readonly predecessor: Int32Array;
  /** For each transaction, 1 if it is `ok`, or if it is `info` and an `ok` transaction observed one of its writes. */
  readonly committed: Uint8Array;
}

/** The position of something that does not occur in an order. It is greater than every real position. */
export const NO_POSITION = 2 ** 31 - 1;

/** The predecessor of a version for which the log reports several. It equals no version, so no order can match it. */
const CONFLICTING = 2 ** 31 - 1;

/** `assignments` are the certificate's claims about which indeterminate write created which version. */
export function deriveLogFacts(
  log: Transactions,
  level: LevelDefinition,
  assignments: readonly (readonly [operation: number, version: number])[] = [],
): LogFacts {
  const { owner, found: versionRead } = computeTransactionStructure(log);
  const version = log.version.slice();
  for (const [op, v] of assignments) {
    // A claim is ignored unless it gives an indeterminate write a version of the key that it wrote.
    if (isIndeterminateWrite({ log, owner, version }, op) && log.key[op] === log.keyOf[v]) version[op] = v;
  }
  const writer = findWriters(log, owner, version);
  return { log, level, owner, versionRead, version, writer, ...collectObservations(log, owner, version, writer) };
}

/** If several writes claim one version, the last `ok` one counts. If none of them is `ok`, the first one counts. */
function findWriters(log: Transactions, owner: Int32Array, version: Int32Array): Int32Array {
  const writer = filledInt32Array(log.versions, -1);
  for (let op = 0; op < version.length; op++) {
    const v = version[op]!;
    if (!isWriteOp(log, op) || v < 0) continue;
    if (writer[v] === -1 || log.outcome[owner[op]!] === TX_OUTCOME.ok) writer[v] = op;
  }
  return writer;
}

/**
 * Collects what `ok` transactions observed. A version is observed when it is read, occurs in a list, or is reported as
 * replaced, and that proves that its writer committed. Adjacent list elements and replacements give the version order.
 */
function collectObservations(
  log: Transactions,
  owner: Int32Array,
  version: Int32Array,
  writer: Int32Array,
): Pick<LogFacts, 'committed' | 'predecessor'> {
  const { outcome, list, lists, replaced } = log;
  const committed = outcome.map((status) => Number(status === TX_OUTCOME.ok));
  const predecessor = filledInt32Array(log.versions, UNKNOWN_VERSION);

  function observe(v: number): void {
    if (v < 0 || writer[v] === -1) return;
    const transaction = owner[writer[v]!]!;
    if (outcome[transaction] === TX_OUTCOME.info) committed[transaction] = 1;
  }

  function observeSuccession(older: number, newer: number): void {
    observe(older);
    if (older === UNKNOWN_VERSION || newer < 0) return;
    const isConsistent = predecessor[newer] === UNKNOWN_VERSION || predecessor[newer] === older;
    predecessor[newer] = isConsistent ? older : CONFLICTING;
  }

  for (let op = 0; op < version.length; op++) {
    if (outcome[owner[op]!] !== TX_OUTCOME.ok) continue;
    if (list !== undefined) {
      let previous = INITIAL_VERSION;
      for (let i = list[op]!; i < list[op + 1]!; i++) {
        observeSuccession(previous, lists![i]!);
        previous = lists![i]!;
      }
    }
    if (!isWriteOp(log, op)) observe(version[op]!);
    else if (replaced !== undefined) observeSuccession(replaced[op]!, version[op]!);
  }
  return { committed, predecessor };
}

export function isWriteOp(log: Transactions, op: number): boolean {
  return log.micro[op] === MICRO_OP.write;
}

/** A write of an `info` transaction whose version is unknown. */
export function isIndeterminateWrite(facts: Pick<LogFacts, 'log' | 'owner' | 'version'>, op: number): boolean {
  const { log, owner, version } = facts;
  return isWriteOp(log, op) && version[op] === UNKNOWN_VERSION && log.outcome[owner[op]!] === TX_OUTCOME.info;
}

/** The writes of a transaction, in program order. */
export function listWrites({ log }: LogFacts, t: number): number[] {
  const writes: number[] = [];
  for (let op = log.first[t]!; op < log.first[t + 1]!; op++) if (isWriteOp(log, op)) writes.push(op);
  return writes;
}

/** The reads that an order must explain, in program order: external reads, and reads that contradict own writes. */
export function listReads({ log, versionRead }: LogFacts, t: number): number[] {
  const reads: number[] = [];
  for (let op = log.first[t]!; op < log.first[t + 1]!; op++) if (versionRead[op] !== NO_EXTERNAL_READ) reads.push(op);
  return reads;
}

export function filledInt32Array(length: number, value: number): Int32Array {
  return new Int32Array(length).fill(value);
}
