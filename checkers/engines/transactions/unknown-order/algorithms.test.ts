import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { generateTransactions } from '../../../../test/generators/transactions/columns.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
} from '../../../../test/generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN, type GeneratorPlan } from '../../../../test/generators/transactions/generate.js';
import { createOutputCatalog } from '../../../../test/support/checkers/output-catalog.js';
import { expectGolden } from '../../../../test/support/golden.js';
import { parseRegisterLog } from '../../../../test/support/transactions/parse-register-log.js';
import { createSearchBudget, type SearchBudget } from '../../../base/search-budget.js';
import { checkUnknownOrder } from './check.js';
import { createConstraintGraph, indexOutgoingEdges, sortConstraintGraph } from './constraint-graph.js';
import { findNonRepeatableReads } from './non-repeatable-reads.js';
import { indexReadsFrom, type ReadsFromIndex } from './reads-from.js';
import { searchPolygraph } from './strong/polygraph-search.js';
import { createOrderingProblem } from './strong/problem.js';
import { saturateConstraints } from './strong/saturate.js';
import { searchPointOrder } from './strong/search.js';
import { inferCausalByClocks } from './weak/causal-clocks.js';
import type { WeakConstraints } from './weak/constraints.js';
import { addReadEdges, addSessionEdges, inferWeakConstraints } from './weak/infer-constraints.js';

/**
 * The checker reaches its fallbacks only for large logs, so these tests call each algorithm directly. The algorithms must agree
 * with each other, and their work must match a catalog. To update those, run `UPDATE_GOLDEN=1 npx jest unknown-order/algorithms`.
 */

const STEPS = 1e7;
const PROFILES = (Object.entries(DATABASE_PROFILES) as [DatabaseProfileName, DatabaseProfile][])
  .filter(([, { models }]) => models?.includes('register') ?? true)
  .map(([name]) => name);

/** Calls `describeWork` for logs of all simulated databases, and compares what it returns with a catalog. */
function expectWork(
  name: string,
  logs: number,
  plan: Partial<GeneratorPlan>,
  describeWork: (index: ReadsFromIndex) => string[],
) {
  const catalog = createOutputCatalog();
  for (let seed = 0; seed < logs; seed++) {
    const profile = PROFILES[seed % PROFILES.length];
    const index = indexReadsFrom(
      generateTransactions({ ...DEFAULT_GENERATOR_PLAN, ...plan, profile, model: 'register', seed }),
    );
    if (index.directAnomalies.length + findNonRepeatableReads(index).length === 0)
      for (const line of describeWork(index)) catalog.add(`seed ${seed}`, line);
  }
  expectGolden(
    join(PACKAGE_ROOT, 'checkers/engines/transactions/testdata', `algorithms-${name}.golden.txt`),
    catalog.format(),
  );
}

function measure<Result>(work: (budget: SearchBudget) => Result, cells?: number): [Result, string] {
  const budget = createSearchBudget(STEPS, cells);
  return [work(budget), `${STEPS - budget.steps} steps`];
}

const sortGraph = ({ graph }: WeakConstraints) => sortConstraintGraph(graph, indexOutgoingEdges(graph));

function inferByClocks(index: ReadsFromIndex, budget: SearchBudget): WeakConstraints {
  const constraints = { graph: createConstraintGraph(index.log.count), staleInitialReads: [], directAnomalies: [] };
  addSessionEdges(constraints.graph, index);
  addReadEdges(constraints.graph, index);
  const order = sortGraph(constraints);
  if (order.length === index.log.count) inferCausalByClocks(constraints, index, order, budget);
  return constraints;
}

test('vector clocks agree with the default algorithm on logs with several batches of sessions', () => {
  expectWork('weak', 50, { transactions: 120, clients: 20, operations: 3, infoRate: 0.2 }, (index) => {
    const runs = [
      measure((budget) => inferByClocks(index, budget)),
      ...(['causal', 'read-atomic', 'read-committed'] as const).map((family) =>
        measure((budget) =>
          inferWeakConstraints({ ...index, log: { ...index.log, enforcesSessionOrder: true } }, family, true, budget),
        ),
      ),
    ];
    const holds = runs.map(([one]) => sortGraph(one).length === index.log.count && one.staleInitialReads.length === 0);
    expect(holds[0]).toBe(holds[1]);
    return runs.map(([one, steps], i) => {
      const name = ['clocks', 'causal', 'read-atomic', 'read-committed'][i];
      return `${name} ${holds[i] ? 'holds' : 'fails'}: ${steps}, ${one.graph.edges} edges, ${one.staleInitialReads.length} stale reads, order ${sortGraph(one)}`;
    });
  });
});

test.each(['prefix', 'snapshot-isolation', 'serializable'] as const)(
  'the searches for an order at %s agree',
  (family) => {
    expectWork(family, 70, { transactions: 16, clients: 6, keys: 3, operations: 3, infoRate: 0.1 }, (index) => {
      const problem = createOrderingProblem(
        index,
        family,
        index.readOp.length % 2 === 0 ? 'none' : 'session',
        createSearchBudget(),
      );
      if (problem.directAnomalies.length > 0) return [];
      const [{ conflict, stuck }, greedySteps] = measure((budget) => searchPointOrder(problem, budget, () => false));
      const [{ points }, exhaustiveSteps] = measure((budget) => searchPointOrder(problem, budget));
      const [decided, polygraphSteps] = measure((budget) => searchPolygraph(problem, budget));
      expect(decided === undefined).toBe(points === undefined);
      // Too little memory for all chains makes saturation take several passes.
      const [isAcyclic, saturationSteps] = measure((budget) => saturateConstraints(problem, budget), 400);
      return [
        `greedy: ${greedySteps}, conflict ${JSON.stringify(conflict)}, stuck at ${stuck}`,
        `exhaustive: ${exhaustiveSteps}, order ${points}`,
        `polygraph: ${polygraphSteps}, order ${decided}`,
        `saturation: ${saturationSteps}, ${isAcyclic ? 'no cycle' : 'a cycle'}, ${problem.graph.edges} edges`,
      ];
    });
  },
);

test.each(['r y -; r x 1', 'r x 1; r y -'])('read-atomic forbids the first reads of a log to be %s', (reads) => {
  const log = parseRegisterLog(['0: w x 1; w y 1', `1: ${reads}`]);
  expect(checkUnknownOrder(log, 'read-atomic', createSearchBudget()).anomalies).toHaveLength(1);
});
