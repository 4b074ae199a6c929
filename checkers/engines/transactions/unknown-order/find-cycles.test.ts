import { createTransactionsBuilder } from '../../../../src/history/transactions/builder.js';
import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { createSplitMixRandom } from '../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../base/search-budget.js';
import { addConstraint, CONSTRAINT_KIND, type ConstraintGraph, createConstraintGraph } from './constraint-graph.js';
import { findConstraintCycles } from './find-cycles.js';

const COUNT = 7;
const HELPERS = 4;

function emptyLog() {
  const builder = createTransactionsBuilder('register', { hasRealTime: true, enforcesSessionOrder: false });
  for (let t = 0; t < COUNT; t++) {
    builder.begin(t, TX_OUTCOME.ok, t, COUNT + t);
    builder.end();
  }
  return builder.done();
}

/** Generates edges between transactions, some direct and some through helpers. */
function randomGraph(seed: number): ConstraintGraph {
  const random = createSplitMixRandom(seed);
  const graph = createConstraintGraph(COUNT + HELPERS);
  const kinds = [CONSTRAINT_KIND.wr, CONSTRAINT_KIND.rw, CONSTRAINT_KIND.ww, CONSTRAINT_KIND.rt];
  for (let e = 0; e < 6 + (seed % 6); e++) {
    const from = random(COUNT);
    const to = random(COUNT);
    if (from !== to) addConstraint(graph, from, to, kinds[random(4)]!, e);
  }
  for (let h = COUNT; h < COUNT + HELPERS; h++) {
    const from = random(COUNT);
    addConstraint(graph, from, h, CONSTRAINT_KIND.rt, -1);
    for (let i = 0; i < 2; i++) {
      // A helper leads to the next helper or to a transaction.
      const to = random(2) === 0 && h + 1 < COUNT + HELPERS ? h + 1 : (from + 1 + random(COUNT - 1)) % COUNT;
      addConstraint(graph, h, to, CONSTRAINT_KIND.rt, -1);
    }
  }
  return graph;
}

/** Uses Floyd-Warshall. An edge out of a helper has length 0. */
function shortestCycleLength({ nodes, edges, from, to, kind }: ConstraintGraph, includeInferred: boolean): number {
  const distance = Array.from({ length: nodes }, () => Array.from({ length: nodes }, () => Infinity));
  for (let e = 0; e < edges; e++) {
    if (kind[e] === CONSTRAINT_KIND.ww && !includeInferred) continue;
    distance[from[e]!]![to[e]!] = Math.min(distance[from[e]!]![to[e]!]!, from[e]! < COUNT ? 1 : 0);
  }
  for (let k = 0; k < nodes; k++)
    for (let a = 0; a < nodes; a++)
      for (let b = 0; b < nodes; b++) distance[a]![b] = Math.min(distance[a]![b]!, distance[a]![k]! + distance[k]![b]!);
  return Math.min(...distance.slice(0, COUNT).map((row, a) => row[a]!));
}

test.each([true, false])('finds a valid cycle of minimal length (inferred edges included: %s)', (includeInferred) => {
  const log = emptyLog();
  const lengths = new Set<number>();
  for (let seed = 0; seed < 400; seed++) {
    const graph = randomGraph(seed);
    const cycles = findConstraintCycles(
      { graph, log, points: 1, isTimed: false },
      createSearchBudget(),
      100,
      includeInferred,
    );
    const lengthOf = (cycle: readonly number[]) => cycle.filter((edge) => graph.from[edge]! < COUNT).length;
    const length = Math.min(...cycles.map(lengthOf));
    // Skip graphs in which a transaction reaches itself through helpers alone. The checker never builds those.
    const expected = shortestCycleLength(graph, includeInferred);
    if (expected < 2) continue;
    expect({ seed, length }).toEqual({ seed, length: expected });
    lengths.add(length);
    for (const cycle of cycles)
      expect(cycle.map((edge) => graph.from[edge])).toEqual(cycle.map((_, i) => graph.to[cycle.at(i - 1)!]));
  }
  expect(lengths.size).toBeGreaterThan(2);
});
