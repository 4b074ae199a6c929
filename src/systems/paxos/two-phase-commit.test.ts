import { crossClusterNode } from '../../../test/support/paxos/cross-cluster-node.js';
import { CROSS_CLUSTER_BUGS } from '../../../test/support/paxos/planted-bugs.js';
import { runPaxosTrial } from '../../../test/support/paxos/trial.js';

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);

test('a cross-cluster transaction commits in both clusters or in neither under random faults', () => {
  const outcomes = SEEDS.map((seed) => ({ seed, ...runPaxosTrial({ seed, clusters: 2, program: crossClusterNode }) }));
  expect(outcomes.filter(({ problems }) => problems.length > 0)).toEqual([]);
  const seen = new Set(outcomes.flatMap(({ counts }) => Object.keys(counts)));
  expect([...seen]).toEqual(expect.arrayContaining(['2PC-COMMIT', '2PC-ABORT', '2PC-ACK', 'CHECKPOINT']));
});

test.each(Object.keys(CROSS_CLUSTER_BUGS))('the trial checker catches a node that %s', (name) => {
  const program = CROSS_CLUSTER_BUGS[name]!;
  expect(SEEDS.some((seed) => runPaxosTrial({ seed, clusters: 2, program }).problems.length > 0)).toBe(true);
});
