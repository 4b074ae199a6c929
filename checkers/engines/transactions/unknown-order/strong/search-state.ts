import { type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { CONSTRAINT_KIND, indexOutgoingEdges } from '../constraint-graph.js';
import { finalWriteOf } from '../reads-from.js';
import { createDeadEndSet, type DeadEndSet } from './dead-ends.js';
import { estimateCommitOrder } from './likely-order.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';
import { createRankSet, type RankSet } from './rank-set.js';
import { indexReadSlots } from './read-slots.js';

/**
 * The state of a backtracking search for an order in which the transactions could have run. It uses these terms:
 *
 *     point            a transaction's begin or commit. Under `serializable`, both are one point (see problem.ts)
 *     node             a node of the constraint graph: a point, or a helper that only passes constraints on
 *     to schedule      to append a node to the order. Its predecessors in the graph must be scheduled first
 *     slot             what a read returned: a version, or the initial state of a key (see read-slots.ts)
 *     pending reader   a transaction that reads a slot and has not begun. The slot must not be overwritten before it does
 *     active writer    a transaction with writes that has begun but not committed
 *
 * `t` and `u` are transactions, `s` is a slot, and `r` and `w` are indexes into `readOp` and `writeOp`.
 */

/** The cost of scheduling a point, including undoing it. */
const STEPS_PER_POINT = 30;
const STEPS_PER_COMMIT_CHECK = 4;

/**
 * A partial order of a problem's points, and the moves that can extend it. A move schedules one commit together with
 * the points that accompany it, and can be undone.
 *
 * A commit is allowed once all its predecessors are scheduled and no pending reader needs a version that it replaces.
 * Under snapshot isolation, a writer begins as late as possible, which is never worse: just before its own commit, or
 * before a commit that replaces a version that it reads. It cannot begin while another writer of one of its keys is
 * active. All other nodes are eager: they are scheduled as soon as their predecessors are, which is also never worse.
 * They are helpers, read-only transactions, and begins under the isolation level `prefix`.
 *
 *     a: w x 1     b: w x 2     r: r x 1
 *     after a, b must wait for r; r is read-only, so it is scheduled at once
 */
export interface OrderSearchState {
  /** The writers, in their estimated commit order. A writer's rank is its index here. */
  readonly byRank: Int32Array;
  /** The ranks of the commits whose predecessors are all scheduled. */
  readonly ready: RankSet;
  /** Tracks the set of scheduled points, which alone determines what can follow. */
  readonly deadEnds: DeadEndSet;
  isDone(): boolean;
  /** `moves` is the number of moves made, and `length` is the number of points scheduled. */
  moves(): number;
  length(): number;
  hasCommitted(t: number): boolean;
  mayCommit(t: number): boolean;
  /** For an allowed commit: whether it cannot rule out any valid order. */
  isSafeMove(t: number): boolean;
  /**
   * Commits t. Returns true if the move never needs to be undone: each of its writes has no pending reader, or had to
   * be the next write of its key.
   */
  move(t: number): boolean;
  undoMove(): void;
  /** Lists what blocks a ready commit. */
  conflicts(late: number): Iterable<WriterConflict>;
  /** Visits each pending reader of the versions that t replaces. Stops and returns false when `visit` returns false. */
  forEachPendingReader(t: number, visit: (u: number) => boolean): boolean;
  points(): Int32Array;
}

/** Two writers of a key with no constraint between them. `late` is blocked because `early` was scheduled first. */
export interface WriterConflict {
  early: number;
  late: number;
  /** The pending read of the version that `early` wrote. Undefined if the conflict is that the two would overlap. */
  read: number | undefined;
  key: number;
}

export function createOrderSearchState(problem: OrderingProblem, budget: SearchBudget): OrderSearchState {
  const { index, graph, family, points } = problem;
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const { nodes, to, kind } = graph;
  const out = indexOutgoingEdges(graph);
  const isSnapshot = family === 'snapshot-isolation';
  const { slot, isUpdate, readersFirst, readers } = indexReadSlots(index);

  const byRank = estimateCommitOrder(problem, out);
  const rankOf = new Int32Array(log.count).fill(-1);
  for (let rank = 0; rank < byRank.length; rank++) rankOf[byRank[rank]!] = rank;

  // For each node, the number of unscheduled predecessors.
  const indegree = new Int32Array(nodes);
  for (let edge = 0; edge < graph.edges; edge++) if (isCounted(edge)) indegree[to[edge]!]!++;
  const isScheduled = new Uint8Array(nodes);
  /** For each slot, the number of its pending readers, and how many of those could begin now. */
  const pendingReaders = new Int32Array(log.versions + log.keys);
  const readyReaders = new Int32Array(pendingReaders.length);
  /** For each key, the slot that a read would return now, and the number of its active writers. */
  const currentSlot = Int32Array.from({ length: log.keys }, (_, key) => log.versions + key);
  const activeWriters = new Int32Array(log.keys);
  /** A set of keys for `mayPendingReadersBegin`. It has the keys whose stamp is `stamp`, so an increment empties it. */
  const stampOfKey = new Int32Array(log.keys);
  let stamp = 0;
  for (const s of slot) if (s >= 0) pendingReaders[s]!++;

  // `ready` holds the commits without unscheduled predecessors, and `eager` holds the points to schedule at once.
  const ready = createRankSet(byRank.length);
  const eager: number[] = [];
  let commitsLeft = bySession.length;
  for (let node = 0; node < nodes; node++) {
    const t = transactionOfPoint(problem, node);
    if (indegree[node] === 0 && (t < 0 || index.committed[t] === 1)) release(node);
  }

  /** The order so far is `trail[0, trailEnd)`. */
  const trail = new Int32Array(nodes);
  let trailEnd = 0;
  /** The slots that the scheduled writes have overwritten, as a stack for undoing them. */
  const replaced: number[] = [];
  const deadEnds = createDeadEndSet(byRank.length * points, budget);
  // For each move: the number of points that were scheduled before it.
  const moves: number[] = [];
  scheduleEager();

  return {
    byRank,
    ready,
    deadEnds,
    isDone: () => commitsLeft === 0,
    moves: () => moves.length,
    length: () => trailEnd,
    hasCommitted: (t) => isScheduled[commitPoint(problem, t)] === 1,
    mayCommit,
    isSafeMove,
    move,
    undoMove,
    conflicts,
    forEachPendingReader,
    points: () => trail.subarray(0, trailEnd).filter((node) => transactionOfPoint(problem, node) >= 0),
  };

  /** A writer's bit in `deadEnds`. Under snapshot isolation it has two, and the even one stands for its begin. */
  function commitBitOf(t: number): number {
    return isSnapshot ? rankOf[t]! * 2 + 1 : rankOf[t]!;
  }

  function isWriter(t: number): boolean {
    return writeFirst[t]! < writeFirst[t + 1]!;
  }

  /**
   * Whether an edge counts in `indegree`. Under snapshot isolation, a writer's begin is scheduled on demand, so edges out
   * of it do not block other points.
   */
  function isCounted(edge: number): boolean {
    if (!isSnapshot || (kind[edge] !== CONSTRAINT_KIND.rw && kind[edge] !== CONSTRAINT_KIND.within)) return true;
    const t = transactionOfPoint(problem, graph.from[edge]!);
    return t < 0 || !isWriter(t);
  }

  function isSafeMove(t: number): boolean {
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      if (!isNextWriter(w) && pendingReaders[log.version[writeOp[w]!]!]! > 0) return false;
      if (isSnapshot && otherPendingReaders(t, w) > 0) return false;
    }
    return true;
  }

  /**
   * For a write of a transaction that may commit: whether no other write of the key can come before it. That holds
   * if the transaction has also read the key, because another write in between would be a lost update.
   */
  function isNextWriter(w: number): boolean {
    return isUpdate[w] === 1 && family !== 'prefix';
  }

  /** The number of other transactions that have yet to read the version that this write replaces. */
  function otherPendingReaders(t: number, w: number): number {
    const pending = pendingReaders[currentSlot[log.key[writeOp[w]!]!]!]!;
    return isUpdate[w] === 1 && isScheduled[beginPoint(problem, t)] === 0 ? pending - 1 : pending;
  }

  function mayCommit(t: number): boolean {
    spendSteps(budget, STEPS_PER_COMMIT_CHECK, 'searching for an order');
    let hasOtherReaders = false;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      const key = log.key[writeOp[w]!]!;
      const otherActiveWriters = activeWriters[key]! - isScheduled[beginPoint(problem, t)]!;
      if (otherActiveWriters > 0) return false;
      if (otherPendingReaders(t, w) === 0) continue;
      if (!isSnapshot || pendingReaders[currentSlot[key]!] !== readyReaders[currentSlot[key]!]) return false;
      hasOtherReaders = true;
    }
    return !hasOtherReaders || mayPendingReadersBegin(t);
  }

  /**
   * Whether all pending readers of the versions that t replaces can begin now. None may share a written key with
   * another of them, with t, or with an active writer.
   */
  function mayPendingReadersBegin(t: number): boolean {
    stamp++;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) stampOfKey[log.key[writeOp[w]!]!] = stamp;
    return forEachPendingReader(t, (u) => {
      for (let w = writeFirst[u]!; w < writeFirst[u + 1]!; w++) {
        const key = log.key[writeOp[w]!]!;
        if (activeWriters[key]! > 0 || stampOfKey[key] === stamp) return false;
        stampOfKey[key] = stamp;
      }
      return true;
    });
  }

  function forEachPendingReader(t: number, visit: (u: number) => boolean): boolean {
    const seen = new Set<number>();
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      if (otherPendingReaders(t, w) === 0) continue;
      const s = currentSlot[log.key[writeOp[w]!]!]!;
      spendSteps(budget, readersFirst[s + 1]! - readersFirst[s]!, 'searching for an order');
      for (let i = readersFirst[s]!; i < readersFirst[s + 1]!; i++) {
        const u = readers[i]!;
        if (u === t || isScheduled[beginPoint(problem, u)] === 1 || seen.has(u)) continue;
        seen.add(u);
        if (!visit(u)) return false;
      }
    }
    return true;
  }

  function move(t: number): boolean {
    moves.push(trailEnd);
    let isSafe = true;
    if (isSnapshot) {
      const others: number[] = [];
      forEachPendingReader(t, (u) => {
        others.push(u);
        return true;
      });
      for (const u of others) schedule(beginPoint(problem, u));
      isSafe = others.length === 0;
      if (isScheduled[beginPoint(problem, t)] === 0) schedule(beginPoint(problem, t));
    }
    schedule(commitPoint(problem, t));
    scheduleEager();
    for (let w = writeFirst[t]!; isSafe && w < writeFirst[t + 1]!; w++) {
      isSafe = isNextWriter(w) || pendingReaders[log.version[writeOp[w]!]!] === 0;
    }
    return isSafe;
  }

  function undoMove(): void {
    for (const before = moves.pop()!; trailEnd > before;) unschedule();
  }

  function scheduleEager(): void {
    while (eager.length > 0) schedule(eager.pop()!);
  }

  function schedule(node: number): void {
    // The outgoing edges are traversed now, and again when the point is unscheduled.
    spendSteps(budget, STEPS_PER_POINT + 2 * (out.first[node + 1]! - out.first[node]!), 'searching for an order');
    trail[trailEnd++] = node;
    isScheduled[node] = 1;
    const t = transactionOfPoint(problem, node);
    if (t >= 0) {
      const writes = isWriter(t);
      if (node === beginPoint(problem, t)) {
        for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) pendingReaders[slot[r]!]!--;
        if (isSnapshot && writes) setActive(t, 1);
      }
      if (node === commitPoint(problem, t)) {
        commitsLeft--;
        if (writes) {
          ready.remove(rankOf[t]!);
          deadEnds.toggle(commitBitOf(t));
        }
        for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
          const key = log.key[writeOp[w]!]!;
          replaced.push(currentSlot[key]!);
          currentSlot[key] = log.version[writeOp[w]!]!;
          if (isSnapshot) activeWriters[key]!--;
        }
      }
    }
    for (let i = out.first[node]!; i < out.first[node + 1]!; i++) {
      const edge = out.list[i]!;
      if (isCounted(edge) && --indegree[to[edge]!]! === 0) release(to[edge]!);
    }
  }

  function unschedule(): void {
    const node = trail[--trailEnd]!;
    isScheduled[node] = 0;
    for (let i = out.first[node]!; i < out.first[node + 1]!; i++) {
      const edge = out.list[i]!;
      if (isCounted(edge) && indegree[to[edge]!]!++ === 0) block(to[edge]!);
    }
    const t = transactionOfPoint(problem, node);
    if (t < 0) return;
    const writes = isWriter(t);
    if (node === commitPoint(problem, t)) {
      commitsLeft++;
      for (let w = writeFirst[t + 1]! - 1; w >= writeFirst[t]!; w--) {
        const key = log.key[writeOp[w]!]!;
        currentSlot[key] = replaced.pop()!;
        if (isSnapshot) activeWriters[key]!++;
      }
      if (writes) {
        ready.add(rankOf[t]!);
        deadEnds.toggle(commitBitOf(t));
      }
    }
    if (node === beginPoint(problem, t)) {
      for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) pendingReaders[slot[r]!]!++;
      if (isSnapshot && writes) setActive(t, -1);
    }
  }

  /** Under snapshot isolation: records that a writer has begun (1), or undoes that (-1). */
  function setActive(t: number, delta: 1 | -1): void {
    deadEnds.toggle(rankOf[t]! * 2);
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) activeWriters[log.key[writeOp[w]!]!]! += delta;
    countReadyReader(t, -delta);
  }

  function countReadyReader(t: number, delta: number): void {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) readyReaders[slot[r]!]! += delta;
  }

  /** Called when the last predecessor of a point is scheduled. */
  function release(node: number): void {
    const t = transactionOfPoint(problem, node);
    if (t < 0 || !isWriter(t) || (family === 'prefix' && node === beginPoint(problem, t))) {
      eager.push(node);
      return;
    }
    if (isSnapshot && node === beginPoint(problem, t)) countReadyReader(t, 1);
    if (!isSnapshot || (indegree[beginPoint(problem, t)] === 0 && indegree[commitPoint(problem, t)] === 0))
      ready.add(rankOf[t]!);
  }

  /** Undoes `release`. An eager point needs nothing, because it has already been unscheduled. */
  function block(node: number): void {
    const t = transactionOfPoint(problem, node);
    if (t < 0 || !isWriter(t) || (family === 'prefix' && node === beginPoint(problem, t))) return;
    if (isSnapshot && node === beginPoint(problem, t)) countReadyReader(t, -1);
    ready.remove(rankOf[t]!);
  }

  function* conflicts(late: number): Generator<WriterConflict> {
    yield* overlaps(late);
    for (let w = writeFirst[late]!; w < writeFirst[late + 1]!; w++) {
      const key = log.key[writeOp[w]!]!;
      const s = currentSlot[key]!;
      if (s >= log.versions || otherPendingReaders(late, w) === 0) continue;
      for (let i = readersFirst[s]!; i < readersFirst[s + 1]!; i++) {
        const u = readers[i]!;
        if (u === late || isScheduled[beginPoint(problem, u)] === 1) continue;
        if (isSnapshot) yield* overlaps(u);
        let r = readFirst[u]!;
        while (slot[r] !== s) r++;
        yield { early: readFrom[r]!, late, read: readOp[r]!, key };
      }
    }
  }

  /** Yields a conflict for each key of `late` that an active transaction also writes. */
  function* overlaps(late: number): Generator<WriterConflict> {
    if (isScheduled[beginPoint(problem, late)] === 1) return;
    for (let w = writeFirst[late]!; w < writeFirst[late + 1]!; w++) {
      const key = log.key[writeOp[w]!]!;
      if (activeWriters[key] === 0) continue;
      const isActive = (t: number) => isScheduled[beginPoint(problem, t)]! > isScheduled[commitPoint(problem, t)]!;
      const early = bySession.find((t) => isActive(t) && finalWriteOf(index, t, key) >= 0)!;
      yield { early, late, read: undefined, key };
    }
  }
}
