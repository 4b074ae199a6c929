import { filledInt32Array, type LogFacts, listReads, listWrites } from './facts.js';

/** For each read, the positions in the commit order at which the version that it returned is created and replaced. */
export interface ReadLifetimes {
  readonly createdAt: Int32Array;
  readonly replacedAt: Int32Array;
}

/** Transactions are identified by their position in the commit order throughout this file. */
interface Visibility extends ReadLifetimes {
  readonly facts: LogFacts;
  readonly order: readonly number[];
  /** For each position, the previous position of the same session, or -1. */
  readonly previousInSession: Int32Array;
  /**
   * For each position, writers before this horizon cannot invalidate a read of this transaction or a later one of its
   * session.
   */
  readonly horizon: Int32Array;
  /** For each position, the last traversal that visited it. */
  readonly visitedBy: Int32Array;
  /** For each position, the keys written, cached for large transactions. */
  readonly keysWritten: Set<number>[];
  /** The result. */
  readonly lastVisible: Int32Array;
}

/** For each key, the position of its last visible writer. */
type VisibleWriters = Map<number, number>;

/**
 * Returns, for each read, the position of the last writer of its key that is visible to it, or -1. The levels below
 * `prefix` require that the read returns the version of that writer or a later one (Biswas and Enea, "On the complexity
 * of checking transactional consistency", OOPSLA 2019). A transaction is visible to a read of transaction t if:
 *
 * - read-committed: t has read from it so far;
 * - read-atomic: t reads from it at any point, or it precedes t in its session and sessions count;
 * - causal: a path of reads-from and session order leads from it to t.
 *
 * Writers that commit before the returned version is replaced cannot invalidate the read, and may be left out.
 */
export function findLastVisibleWriters(
  facts: LogFacts,
  order: readonly number[],
  lifetimes: ReadLifetimes,
): Int32Array {
  const sessions = groupBySession(facts, order);
  const visibility: Visibility = {
    ...lifetimes,
    facts,
    order,
    previousInSession: findPreviousInSession(sessions, order.length),
    horizon: findHorizons(facts, order, sessions, lifetimes),
    visitedBy: filledInt32Array(order.length, -1),
    keysWritten: [],
    lastVisible: filledInt32Array(facts.log.key.length, -1),
  };
  for (const [session, positions] of sessions.entries()) {
    if (facts.level.family === 'causal') scanCausalSession(visibility, positions, session);
    else if (facts.level.family === 'read-atomic') scanReadAtomicSession(visibility, positions);
    else for (const position of positions) scanReadCommitted(visibility, position);
  }
  return visibility.lastVisible;
}

function scanReadCommitted(visibility: Visibility, position: number): void {
  const reads = listReads(visibility.facts, visibility.order[position]!);
  const visible: VisibleWriters = new Map();
  for (const read of reads) {
    addDirectWriter(visibility, position, reads, visibility.createdAt[read]!, visible);
    recordRead(visibility, read, visible);
  }
}

function scanReadAtomicSession(visibility: Visibility, positions: readonly number[]): void {
  const { facts, order, createdAt } = visibility;
  const sessionWriters: VisibleWriters = new Map();
  for (const position of positions) {
    const reads = listReads(facts, order[position]!);
    const visible: VisibleWriters = new Map();
    for (const read of reads) addDirectWriter(visibility, position, reads, createdAt[read]!, visible);
    for (const read of reads) {
      recordRead(visibility, read, visible);
      recordRead(visibility, read, sessionWriters);
    }
    if (facts.level.respectsSessions) addWrites(visibility, position, sessionWriters);
  }
}

/** The causal past only grows along a session, so each session visits every other transaction at most once. */
function scanCausalSession(visibility: Visibility, positions: readonly number[], session: number): void {
  const { facts, order, createdAt, previousInSession } = visibility;
  const visible: VisibleWriters = new Map();
  for (const position of positions) {
    const reads = listReads(facts, order[position]!);
    const queue = reads.map((read) => createdAt[read]!);
    for (const ancestor of queue) {
      if (!visitOnce(visibility, ancestor, position, session)) continue;
      addWrites(visibility, ancestor, visible);
      queue.push(previousInSession[ancestor]!);
      for (const read of listReads(facts, order[ancestor]!)) queue.push(createdAt[read]!);
    }
    for (const read of reads) recordRead(visibility, read, visible);
    addWrites(visibility, position, visible);
  }
}

/**
 * Marks `writer` as visited. Returns false if this traversal has visited it before, or if it cannot affect `reader`.
 */
function visitOnce({ horizon, visitedBy }: Visibility, writer: number, reader: number, traversal: number): boolean {
  if (writer < horizon[reader]! || writer >= reader || visitedBy[writer] === traversal) return false;
  visitedBy[writer] = traversal;
  return true;
}

/** If a writer has this many times more micro-operations than a reader has reads, the reads are scanned instead. */
const LARGE_WRITER_RATIO = 9;

/** Makes `writer` visible to `reader`, which read from it. Only the keys of `reads` are certain to be added. */
function addDirectWriter(
  visibility: Visibility,
  reader: number,
  reads: readonly number[],
  writer: number,
  visible: VisibleWriters,
): void {
  if (!visitOnce(visibility, writer, reader, reader)) return;
  const { facts, order, keysWritten } = visibility;
  const { first, key } = facts.log;
  const t = order[writer]!;
  if (first[t + 1]! - first[t]! <= LARGE_WRITER_RATIO * reads.length) {
    addWrites(visibility, writer, visible);
    return;
  }
  // Scanning one large writer for each of many small readers would take quadratic time.
  const keys = (keysWritten[writer] ??= new Set(listWrites(facts, t).map((write) => key[write]!)));
  for (const read of reads) if (keys.has(key[read]!)) addWriter(visible, key[read]!, writer);
}

function addWrites({ facts, order }: Visibility, writer: number, visible: VisibleWriters): void {
  for (const write of listWrites(facts, order[writer]!)) addWriter(visible, facts.log.key[write]!, writer);
}

function addWriter(visible: VisibleWriters, key: number, writer: number): void {
  if (writer > (visible.get(key) ?? -1)) visible.set(key, writer);
}

function recordRead({ facts, lastVisible }: Visibility, read: number, visible: VisibleWriters): void {
  lastVisible[read] = Math.max(lastVisible[read]!, visible.get(facts.log.key[read]!) ?? -1);
}

/** For each session, the positions of its transactions, ascending. */
function groupBySession({ log }: LogFacts, order: readonly number[]): number[][] {
  const sessions = Array.from({ length: log.sessions }, (): number[] => []);
  for (const [position, t] of order.entries()) sessions[log.session[t]!]!.push(position);
  return sessions;
}

function findPreviousInSession(sessions: readonly number[][], length: number): Int32Array {
  const previous = filledInt32Array(length, -1);
  for (const positions of sessions) {
    for (let i = 1; i < positions.length; i++) previous[positions[i]!] = positions[i - 1]!;
  }
  return previous;
}

/**
 * The horizon of a transaction is the earliest position that replaces a version read by it or by a later transaction of
 * its session. It is at most the last position of the session.
 */
function findHorizons(
  facts: LogFacts,
  order: readonly number[],
  sessions: readonly number[][],
  { replacedAt }: ReadLifetimes,
): Int32Array {
  const horizon = new Int32Array(order.length);
  for (const positions of sessions) {
    let earliest = positions.at(-1) ?? 0;
    for (const position of positions.toReversed()) {
      for (const read of listReads(facts, order[position]!)) earliest = Math.min(earliest, replacedAt[read]!);
      horizon[position] = earliest;
    }
  }
  return horizon;
}
