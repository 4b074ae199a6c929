import { parseRegisterLog } from '../../../../../test/support/transactions/parse-register-log.js';
import { randomTransactions } from '../../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../../base/search-budget.js';
import { addConstraint, createConstraintGraph, indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { findNonRepeatableReads } from '../non-repeatable-reads.js';
import { INITIAL_STATE, indexReadsFrom, type ReadsFromIndex } from '../reads-from.js';
import { inferCausalByClocks } from './causal-clocks.js';
import type { WeakConstraints } from './constraints.js';
import { addReadEdges, addSessionEdges, inferWeakConstraints } from './infer-constraints.js';

/** Applies the axioms literally, to every transaction t3, every read of it, and every other writer. */
function satisfiesAxioms(
  index: ReadsFromIndex,
  family: 'read-committed' | 'read-atomic' | 'causal',
  sessions: boolean,
) {
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const transactions = [...bySession];
  const reads = (t: number) => Array.from({ length: readFirst[t + 1]! - readFirst[t]! }, (_, i) => readFirst[t]! + i);
  const writes = (t: number, key: number) =>
    [...writeOp.subarray(writeFirst[t]!, writeFirst[t + 1]!)].some((op) => log.key[op] === key);
  const follows = (a: number, b: number) =>
    (sessions && log.session[a] === log.session[b] && a < b) || reads(b).some((r) => readFrom[r] === a);
  const reaches = transactions.map((a) => {
    const reached = new Set([a]);
    for (const b of reached) for (const c of transactions) if (follows(b, c)) reached.add(c);
    return reached;
  });
  const graph = createConstraintGraph(log.count);
  for (const a of transactions) for (const b of transactions) if (follows(a, b)) addConstraint(graph, a, b, 0, 0);
  for (const t3 of transactions) {
    for (const r of reads(t3)) {
      for (const [i, t2] of transactions.entries()) {
        if (t2 === t3 || t2 === readFrom[r] || !writes(t2, log.key[readOp[r]!]!)) continue;
        const isVisible =
          family === 'causal'
            ? reaches[i]!.has(t3)
            : family === 'read-atomic'
              ? follows(t2, t3)
              : reads(t3).some((earlier) => earlier < r && readFrom[earlier] === t2);
        if (!isVisible) continue;
        if (readFrom[r] === INITIAL_STATE) return false;
        addConstraint(graph, t2, readFrom[r]!, 0, 0);
      }
    }
  }
  return sortConstraintGraph(graph, indexOutgoingEdges(graph)).length === graph.nodes;
}

/** Runs only the vector clock algorithm for `causal`, which normally is the fallback for very stale reads. */
function inferByClocks(index: ReadsFromIndex): WeakConstraints {
  const constraints: WeakConstraints = {
    graph: createConstraintGraph(index.log.count),
    staleInitialReads: [],
    directAnomalies: [],
  };
  addSessionEdges(constraints.graph, index);
  addReadEdges(constraints.graph, index);
  const order = sortConstraintGraph(constraints.graph, indexOutgoingEdges(constraints.graph));
  if (order.length === constraints.graph.nodes) inferCausalByClocks(constraints, index, order, createSearchBudget());
  return constraints;
}

test.each([
  { family: 'read-committed', algorithm: 'default' },
  { family: 'read-atomic', algorithm: 'default' },
  { family: 'causal', algorithm: 'default' },
  { family: 'causal', algorithm: 'vector clocks' },
] as const)('$family ($algorithm): the inferred edges give the same verdict as the axioms', ({ family, algorithm }) => {
  const outcomes = [0, 0];
  for (let seed = 0; seed < 120; seed++) {
    // In half of the logs, small readers read from transactions that write many keys.
    const isWide = seed % 2 === 1;
    const history = randomTransactions(1000 + seed, {
      model: 'register',
      transactions: (isWide ? 8 : 20) + (seed % 20),
      sessions: 1 + (seed % 20),
      keys: isWide ? 40 : 2 + (seed % 12),
      operations: isWide ? 40 : 1 + (seed % 4),
      enforcesSessionOrder: true,
    });
    const index = indexReadsFrom(history);
    if (family !== 'read-committed' && findNonRepeatableReads(index).length > 0) continue;
    const sessions = family === 'causal' || seed % 2 === 0;
    const { graph, staleInitialReads } =
      algorithm === 'vector clocks'
        ? inferByClocks(index)
        : inferWeakConstraints(index, family, sessions, createSearchBudget());
    const isAcyclic = sortConstraintGraph(graph, indexOutgoingEdges(graph)).length === graph.nodes;
    const passes = isAcyclic && staleInitialReads.length === 0;
    expect({ seed, passes }).toEqual({ seed, passes: satisfiesAxioms(index, family, sessions) });
    outcomes[Number(passes)]!++;
  }
  expect(Math.min(...outcomes)).toBeGreaterThan(3);
});

test.each(['read-committed', 'read-atomic'] as const)(
  '%s: detects a fractured read of a transaction that wrote many keys',
  (family) => {
    for (let width = 2; width <= 30; width++) {
      const writes = Array.from({ length: width }, (_, i) => `w k${i} 1`);
      for (const last of [1, width - 1]) {
        const log = parseRegisterLog([`0: ${writes.join('; ')}`, `1: r k0 1; r k${last} -`], {
          enforcesSessionOrder: true,
        });
        const { staleInitialReads } = inferWeakConstraints(indexReadsFrom(log), family, true, createSearchBudget());
        expect({ width, staleInitialReads }).toEqual({ width, staleInitialReads: [{ read: width + 1, writer: 0 }] });
      }
    }
  },
);

test('vector clocks follow the order of a session that is in a later batch than the writer', () => {
  const others = Array.from({ length: 20 }, (_, i) => `${i + 1}: r k${i} 1; w k${i + 1} 1`);
  const log = parseRegisterLog(['0: w k0 1', ...others, '20: r k0 -'], { enforcesSessionOrder: true });
  expect(inferByClocks(indexReadsFrom(log)).staleInitialReads).toMatchObject([{ writer: 0 }]);
});
