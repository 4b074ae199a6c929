import { type SearchBudget, spendSteps } from '../../../core/search-budget.js';
import { indexOutgoingEdges } from '../constraint-graph.js';
import { finalWriteOf } from '../reads-from.js';
import { CONSTRAINT_KIND } from '../weak/infer-constraints.js';
import { createDeadEndSet, type DeadEndSet } from './dead-ends.js';
import { estimateCommitOrder } from './likely-order.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';
import { createRankSet, type RankSet } from './rank-set.js';
import { indexReadSlots } from './read-slots.js';

/** What it costs to take a point, and perhaps to take it back. */
const STEPS_PER_POINT = 30;
/** What it costs to see whether a commit may come. */
const STEPS_PER_COMMIT_CHECK = 4;

/**
 * How far an order of the points of a problem has come, and what may come next: moves, each of which is a commit with all that
 * comes with it, and can be taken back.
 *
 * A commit may come when all that is forced before it has come, and nobody is left who must read what it replaces. Under
 * snapshot isolation a transaction begins as late as it can, as that is never worse: right before its commit, or before
 * one that replaces what it must read; and not while somebody is open that writes a key that it writes. All else comes as
 * soon as it can, as that is never worse: helpers, who only reads, and the begins of `prefix`.
 *
 *     a: w x 1     b: w x 2     r: r x 1
 *     when a has come, b may not until r has; r comes at once, as it only reads
 */
export interface OrderSearchState {
  /** Who writes, the likeliest to come first; and by transaction its place there. */
  readonly byRank: Int32Array;
  /** Ranks of the commits that wait for nothing that is forced. */
  readonly ready: RankSet;
  /** Which points have come; what may follow depends on nothing else. */
  readonly deadEnds: DeadEndSet;
  isDone(): boolean;
  /** How many moves there have been, and how many points have come. */
  moves(): number;
  length(): number;
  hasCommitted(t: number): boolean;
  mayCommit(t: number): boolean;
  /** Of a commit that may come: whether it cannot be wrong. */
  isSafeMove(t: number): boolean;
  /** Takes it. Returns whether that cannot have been wrong: whether nobody must still read what it wrote, or it had to be the next of all writers of its keys. */
  move(t: number): boolean;
  undoMove(): void;
  /** What keeps a commit that waits for nothing that is forced. */
  conflicts(late: number): Iterable<WriterConflict>;
  /** Calls for each who must still read what t replaces, until one call returns false. */
  forEachPendingReader(t: number, visit: (u: number) => boolean): boolean;
  points(): Int32Array;
}

/** Two writers of a key of which nothing says who comes first: `late` cannot come, as `early` has; it will not have if late is first. */
export interface WriterConflict {
  early: number;
  late: number;
  /** The micro-operation that still must read what early wrote, if that is what stands in the way; else they overlap on the key. */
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

  // What the points still wait for.
  const indegree = new Int32Array(nodes);
  for (let edge = 0; edge < graph.edges; edge++) if (isCounted(edge)) indegree[to[edge]!]!++;
  const isScheduled = new Uint8Array(nodes);
  // By slot: how many must still read it; of those, how many could begin now. By key: the slot it holds; how many are open that write it.
  const pendingReaders = new Int32Array(log.versions + log.keys);
  const readyReaders = new Int32Array(pendingReaders.length);
  const current = Int32Array.from({ length: log.keys }, (_, key) => log.versions + key);
  const activeWriters = new Int32Array(log.keys);
  const touched = new Int32Array(log.keys);
  let touches = 0;
  for (const s of slot) if (s >= 0) pendingReaders[s]!++;

  // Commits that wait for nothing that is forced, by rank; and what comes at once.
  const ready = createRankSet(byRank.length);
  const eager: number[] = [];
  let commitsLeft = bySession.length;
  for (let node = 0; node < nodes; node++) {
    const t = transactionOfPoint(problem, node);
    if (indegree[node] === 0 && (t < 0 || index.committed[t] === 1)) release(node);
  }

  const trail = new Int32Array(nodes);
  let trailEnd = 0;
  const replaced: number[] = [];
  const deadEnds = createDeadEndSet(byRank.length * points, budget);
  // How many points had come before each move.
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
    undoMove: undoMove,
    conflicts,
    forEachPendingReader,
    points: () => trail.subarray(0, trailEnd).filter((node) => transactionOfPoint(problem, node) >= 0),
  };

  function isWriter(t: number): boolean {
    return writeFirst[t]! < writeFirst[t + 1]!;
  }

  /** Who begins as late as it can does not wait for that; nor need others be told to wait until it has begun. */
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

  /** Of a write by somebody who may commit: whether no other write of its key may come before. */
  function isNextWriter(w: number): boolean {
    return isUpdate[w] === 1 && family !== 'prefix';
  }

  /** How many others have not read yet what the write replaces. */
  function otherPendingReaders(t: number, w: number): number {
    const pending = pendingReaders[current[log.key[writeOp[w]!]!]!]!;
    return isUpdate[w] === 1 && isScheduled[beginPoint(problem, t)] === 0 ? pending - 1 : pending;
  }

  function mayCommit(t: number): boolean {
    spendSteps(budget, STEPS_PER_COMMIT_CHECK, 'searching an order');
    let hasOtherReaders = false;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      const key = log.key[writeOp[w]!]!;
      if (activeWriters[key]! > (isScheduled[beginPoint(problem, t)] === 1 ? 1 : 0)) return false;
      if (otherPendingReaders(t, w) === 0) continue;
      if (!isSnapshot || pendingReaders[current[key]!] !== readyReaders[current[key]!]) return false;
      hasOtherReaders = true;
    }
    return !hasOtherReaders || mayPendingReadersBegin(t);
  }

  /** Whether all who must still read what t replaces can begin now: nobody writes the same key as another of them, as t, or as somebody who is open. */
  function mayPendingReadersBegin(t: number): boolean {
    touches++;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) touched[log.key[writeOp[w]!]!] = touches;
    return forEachPendingReader(t, (u) => {
      for (let w = writeFirst[u]!; w < writeFirst[u + 1]!; w++) {
        const key = log.key[writeOp[w]!]!;
        if (activeWriters[key]! > 0 || touched[key] === touches) return false;
        touched[key] = touches;
      }
      return true;
    });
  }

  function forEachPendingReader(t: number, visit: (u: number) => boolean): boolean {
    const seen = new Set<number>();
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      if (otherPendingReaders(t, w) === 0) continue;
      const s = current[log.key[writeOp[w]!]!]!;
      spendSteps(budget, readersFirst[s + 1]! - readersFirst[s]!, 'searching an order');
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
      forEachPendingReader(t, (u) => others.push(u) > 0);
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
    for (const before = moves.pop()!; trailEnd > before; ) unschedule();
  }

  function scheduleEager(): void {
    while (eager.length > 0) schedule(eager.pop()!);
  }

  function schedule(node: number): void {
    // What comes after a point is gone through, and again when the point is taken back.
    spendSteps(budget, STEPS_PER_POINT + 2 * (out.first[node + 1]! - out.first[node]!), 'searching an order');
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
          deadEnds.toggle(isSnapshot ? rankOf[t]! * 2 + 1 : rankOf[t]!);
        }
        for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
          const key = log.key[writeOp[w]!]!;
          replaced.push(current[key]!);
          current[key] = log.version[writeOp[w]!]!;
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
        current[key] = replaced.pop()!;
        if (isSnapshot) activeWriters[key]!++;
      }
      if (writes) {
        ready.add(rankOf[t]!);
        deadEnds.toggle(isSnapshot ? rankOf[t]! * 2 + 1 : rankOf[t]!);
      }
    }
    if (node === beginPoint(problem, t)) {
      for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) pendingReaders[slot[r]!]!++;
      if (isSnapshot && writes) setActive(t, -1);
    }
  }

  /** A writer begins under snapshot isolation, or (-1) no longer does. */
  function setActive(t: number, delta: 1 | -1): void {
    deadEnds.toggle(rankOf[t]! * 2);
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) activeWriters[log.key[writeOp[w]!]!]! += delta;
    countReadyReader(t, -delta);
  }

  function countReadyReader(t: number, delta: number): void {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) readyReaders[slot[r]!]! += delta;
  }

  /** A point waits for nothing that is forced any more. */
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

  /** It waits again. What comes at once has been taken back before. */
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
      const s = current[key]!;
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

  /** Who is open and writes a key that `late` writes. */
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
