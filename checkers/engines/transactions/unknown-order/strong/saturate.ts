import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { checkTimeLimit, type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { addConstraint, CONSTRAINT_KIND, indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { INITIAL_STATE } from '../reads-from.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';

/**
 * Adds the constraints that follow from the existing ones. Returns false if it finds a cycle. It stops at a fixed
 * point, after `rounds` rounds, or when an expensive round adds very little. For each read of x by r from a, and each
 * other writer b of x:
 *
 * - if b's commit reaches r's begin, b commits before a (ww);
 * - if a's commit reaches b's commit, r begins before b commits (rw);
 * - under snapshot isolation, if b's begin reaches a's commit, b commits before a begins (overlap; this needs no read).
 *
 * Writers are partitioned into chains, in which each begins after the previous one commits. Reachability is then one
 * number per point and chain, and only the nearest writer of x in each chain matters. A round costs (edges + reads) x
 * chains. If the memory budget allows too few chains, the remaining writers only pass reachability on. Each new edge
 * follows from edges with lower numbers.
 *
 *     a: w x 1     b: w x 2     r: r x 1
 *     b committed before r began     b -ww-> a, or r would have read 2
 *     b committed after a            r -rw-> b, for the same reason
 */
export function saturateConstraints(problem: OrderingProblem, budget: SearchBudget, rounds = Infinity): boolean {
  const { index, graph, family } = problem;
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  let chains: Chains | undefined;
  for (let round = 0; round < rounds; round++) {
    const before = graph.edges;
    const out = indexOutgoingEdges(graph);
    const order = sortConstraintGraph(graph, out);
    if (order.length < graph.nodes) return false;
    // New edges allow fewer, longer chains.
    if (round < CHAIN_REBUILD_ROUNDS)
      chains = coverWithChains(problem, order, Math.floor(budget.cells / 2 / graph.nodes));
    const { width, chain, position } = chains!;
    if (width === 0) return true;
    spendSteps(budget, (graph.edges + graph.nodes) * width * STEPS_PER_CELL, ACTIVITY);
    const { writers, segments, segmentFirst } = (chains!.byKey ??= writersByKey(problem, chains!));

    // For each point and chain, `from` is 1 + the position of the last transaction whose commit reaches or is the
    // point. `reach` is the position of the first transaction whose commit the point reaches.
    const from = new Int32Array(graph.nodes * width);
    const reach = new Int32Array(graph.nodes * width).fill(NEVER);
    for (let i = 0; i < order.length; i++) {
      if (i % NODES_PER_TIME_CHECK === 0) checkTimeLimit(budget, ACTIVITY);
      const node = order[i]!;
      const t = transactionOfPoint(problem, node);
      if (t >= 0 && chain[t]! >= 0 && node === commitPoint(problem, t)) {
        from[node * width + chain[t]!] = position[t]! + 1;
      }
      for (let e = out.first[node]!; e < out.first[node + 1]!; e++) {
        const row = graph.to[out.list[e]!]! * width;
        for (let c = 0; c < width; c++) {
          if (from[node * width + c]! > from[row + c]!) from[row + c] = from[node * width + c]!;
        }
      }
    }
    for (let i = order.length - 1; i >= 0; i--) {
      if (i % NODES_PER_TIME_CHECK === 0) checkTimeLimit(budget, ACTIVITY);
      const node = order[i]!;
      const t = transactionOfPoint(problem, node);
      const row = node * width;
      if (t >= 0 && chain[t]! >= 0 && node === commitPoint(problem, t)) reach[row + chain[t]!] = position[t]!;
      for (let e = out.first[node]!; e < out.first[node + 1]!; e++) {
        const next = graph.to[out.list[e]!]! * width;
        for (let c = 0; c < width; c++) if (reach[next + c]! < reach[row + c]!) reach[row + c] = reach[next + c]!;
      }
    }

    for (const r of bySession) {
      for (let i = readFirst[r]!; i < readFirst[r + 1]!; i++) {
        const a = readFrom[i]!;
        if (a === INITIAL_STATE) continue;
        const key = log.key[readOp[i]!]!;
        spendSteps(budget, segmentFirst[key + 1]! - segmentFirst[key]!, ACTIVITY);
        for (let s = segmentFirst[key]!; s < segmentFirst[key + 1]!; s++) {
          const c = chain[writers[segments[s]!]!]!;
          const seen = lastBefore(s, from[beginPoint(problem, r) * width + c]!);
          if (seen >= 0 && seen !== a && seen !== r) addBefore(seen, a, CONSTRAINT_KIND.ww, readOp[i]!);
          let next = firstFrom(s, reach[commitPoint(problem, a) * width + c]!);
          if (next >= 0 && writers[next] === a) next = next + 1 < segments[s + 1]! ? next + 1 : -1;
          if (next < 0) continue;
          const b = writers[next]!;
          // Skip the edge if r's begin already reaches b's commit.
          const row = beginPoint(problem, r) * width + c;
          if (b === r || reach[row]! <= position[b]!) continue;
          addConstraint(graph, beginPoint(problem, r), commitPoint(problem, b), CONSTRAINT_KIND.rw, readOp[i]!);
          reach[row] = position[b]!;
        }
      }
    }
    if (family === 'snapshot-isolation') {
      for (const b of bySession) {
        if (chain[b]! < 0) continue;
        for (let w = writeFirst[b]!; w < writeFirst[b + 1]!; w++) {
          const key = log.key[writeOp[w]!]!;
          spendSteps(budget, segmentFirst[key + 1]! - segmentFirst[key]!, ACTIVITY);
          for (let s = segmentFirst[key]!; s < segmentFirst[key + 1]!; s++) {
            const c = chain[writers[segments[s]!]!]!;
            let next = firstFrom(s, reach[beginPoint(problem, b) * width + c]!);
            if (next >= 0 && writers[next] === b) next = next + 1 < segments[s + 1]! ? next + 1 : -1;
            if (next >= 0) addBefore(b, writers[next]!, CONSTRAINT_KIND.overlap, key);
          }
        }
      }
    }
    const isDiminishing =
      width > WIDE_ROUND_CHAINS &&
      graph.edges * width > COSTLY_ROUND_CELLS &&
      graph.edges - before < before * MIN_EDGE_GROWTH;
    if (graph.edges === before || isDiminishing) return true;

    /** Requires that `first` commits before `second` commits or, under snapshot isolation, before `second` begins. */
    function addBefore(first: number, second: number, kind: number, cause: number): void {
      const target = family === 'snapshot-isolation' ? beginPoint(problem, second) : commitPoint(problem, second);
      const cell = target * width + chain[first]!;
      if (from[cell]! > position[first]!) return;
      addConstraint(graph, commitPoint(problem, first), target, kind, cause);
      from[cell] = position[first]! + 1;
    }

    /** Returns the last writer of a segment whose position is below `limit`, or -1. */
    function lastBefore(segment: number, limit: number): number {
      const at = lowerBound(segment, limit) - 1;
      return at < segments[segment]! ? -1 : writers[at]!;
    }

    /** Returns the index in `writers` of the segment's first writer whose position is at least `limit`, or -1. */
    function firstFrom(segment: number, limit: number): number {
      if (limit === NEVER) return -1;
      const at = lowerBound(segment, limit);
      return at < segments[segment + 1]! ? at : -1;
    }

    function lowerBound(segment: number, limit: number): number {
      let low = segments[segment]!;
      let high = segments[segment + 1]!;
      while (low < high) {
        const middle = (low + high) >>> 1;
        if (position[writers[middle]!]! < limit) low = middle + 1;
        else high = middle;
      }
      return low;
    }
  }
  return true;
}

const ACTIVITY = 'inferring ordering constraints';
const NEVER = 0x7fffffff;
const NODES_PER_TIME_CHECK = 1024;

interface Chains {
  width: number;
  /** For each transaction, its chain (or -1), and its position in that chain. */
  chain: Int32Array;
  position: Int32Array;
  byKey?: WriterSegments;
}

/**
 * A segment lists one chain's writers of one key, in order: writers[segments[s] .. segments[s + 1]). The segments of
 * key k are [segmentFirst[k], segmentFirst[k + 1]).
 */
interface WriterSegments {
  writers: Int32Array;
  segments: Int32Array;
  segmentFirst: Int32Array;
}

/** The cost of propagating one chain's entry along one edge, forward and backward. */
const STEPS_PER_CELL = 2;
/** The chains are rebuilt only in this many initial rounds. */
const CHAIN_REBUILD_ROUNDS = 8;
/** Saturation stops after a round that exceeds both of these sizes and grows the graph by less than MIN_EDGE_GROWTH. */
const COSTLY_ROUND_CELLS = 25_000_000;
const WIDE_ROUND_CHAINS = 256;
const MIN_EDGE_GROWTH = 0.005;

/** The number of extendable chains to remember for each point. */
const MAX_CHAIN_ENDS = 16;

/**
 * Appends each writer, in topological order, to a chain whose last transaction must commit before the writer begins. It
 * prefers an indeterminate predecessor, which may get no other successor, and otherwise the one nearest in number.
 */
function coverWithChains(problem: OrderingProblem, order: Int32Array, maxChains: number): Chains {
  const { index, graph } = problem;
  const { log, writeFirst } = index;
  const chain = new Int32Array(log.count).fill(-1);
  const position = new Int32Array(log.count);
  const isLast = new Uint8Array(log.count);
  const incoming = indexOutgoingEdges({ ...graph, from: graph.to });
  // For each point, the chain ends whose commits reach it, each as 1 + the transaction. Unused entries are 0.
  const ends = new Int32Array(graph.nodes * MAX_CHAIN_ENDS);
  const hasEnded = (t: number) => log.outcome[t] === TX_OUTCOME.ok && log.completed[t]! >= 0;
  let width = 0;
  for (const node of order) {
    const t = transactionOfPoint(problem, node);
    const isWriter = t >= 0 && index.committed[t] === 1 && writeFirst[t]! < writeFirst[t + 1]!;
    const row = node * MAX_CHAIN_ENDS;
    let found = 0;
    if (isWriter && node === commitPoint(problem, t) && problem.points === 2 && chain[t]! >= 0)
      ends[row + found++] = t + 1;
    for (let i = incoming.first[node]!; i < incoming.first[node + 1]!; i++) {
      const before = graph.from[incoming.list[i]!]! * MAX_CHAIN_ENDS;
      for (let e = 0; e < MAX_CHAIN_ENDS && found < MAX_CHAIN_ENDS; e++) {
        const end = ends[before + e]!;
        if (end === 0 || isLast[end - 1] === 0 || isAmong(row, found, end)) continue;
        ends[row + found++] = end;
      }
    }
    if (!isWriter || node !== beginPoint(problem, t)) continue;
    const predecessor = nearest(row, found, t);
    if (predecessor >= 0) {
      chain[t] = chain[predecessor]!;
      position[t] = position[predecessor]! + 1;
      isLast[predecessor] = 0;
    } else if (width < maxChains) chain[t] = width++;
    else continue;
    isLast[t] = 1;
    if (problem.points === 2) continue;
    const at = found === MAX_CHAIN_ENDS ? 0 : found;
    ends[row + at] = t + 1;
  }
  return { width, chain, position };

  function isAmong(row: number, found: number, end: number): boolean {
    for (let e = 0; e < found; e++) if (ends[row + e] === end) return true;
    return false;
  }

  function nearest(row: number, found: number, t: number): number {
    let best = -1;
    for (let e = 0; e < found; e++) {
      const end = ends[row + e]! - 1;
      if (!hasEnded(end)) return end;
      if (best < 0 || Math.abs(t - end) < Math.abs(t - best)) best = end;
    }
    return best;
  }
}

function writersByKey({ index }: OrderingProblem, { chain, position }: Chains): WriterSegments {
  const { log, bySession, writeFirst, writeOp, owner } = index;
  const first = new Int32Array(log.keys + 1);
  for (const op of writeOp) if (chain[owner[op]!]! >= 0) first[log.key[op]! + 1]!++;
  for (let key = 0; key < log.keys; key++) first[key + 1]! += first[key]!;
  const next = first.slice(0, log.keys);
  const writers = new Int32Array(first[log.keys]!);
  for (const t of bySession) {
    if (chain[t]! < 0) continue;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) writers[next[log.key[writeOp[w]!]!]!++] = t;
  }
  const segments: number[] = [];
  const segmentFirst = new Int32Array(log.keys + 1);
  for (let key = 0; key < log.keys; key++) {
    segmentFirst[key] = segments.length;
    const keyWriters = writers.subarray(first[key]!, first[key + 1]!);
    keyWriters.sort((a, b) => chain[a]! - chain[b]! || position[a]! - position[b]!);
    for (let i = 0; i < keyWriters.length; i++) {
      if (i === 0 || chain[keyWriters[i]!] !== chain[keyWriters[i - 1]!]) segments.push(first[key]! + i);
    }
  }
  segmentFirst[log.keys] = segments.length;
  segments.push(writers.length);
  return { writers, segments: Int32Array.from(segments), segmentFirst };
}
