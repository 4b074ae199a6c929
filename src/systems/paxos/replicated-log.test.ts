import { createTrialClients, type TrialClients } from '../../../test/support/paxos/clients.js';
import { SINGLE_CLUSTER_BUGS } from '../../../test/support/paxos/planted-bugs.js';
import { createTrialNetwork } from '../../../test/support/paxos/simulated-network.js';
import { contactServerNode, singleClusterNode } from '../../../test/support/paxos/single-cluster-node.js';
import { runPaxosTrial } from '../../../test/support/paxos/trial.js';

const seeds = (first: number, count: number) => Array.from({ length: count }, (_, i) => first + i);

test('a cluster stays consistent and keeps every acknowledged write under random faults', () => {
  const trials = [
    ...seeds(1, 16).map((seed) => ({ seed, size: 3 })),
    ...seeds(1, 4).map((seed) => ({ seed, size: 5 })),
  ];
  const outcomes = trials.map((trial) => ({ ...trial, ...runPaxosTrial({ ...trial, program: singleClusterNode }) }));
  expect(outcomes.filter(({ problems }) => problems.length > 0)).toEqual([]);
  const seen = new Set(outcomes.flatMap(({ counts }) => Object.keys(counts)));
  expect([...seen]).toEqual(expect.arrayContaining(['NEW-VIEW', 'NACK', 'CATCH-UP', 'CHECKPOINT', 'killed at ACCEPT']));
});

test('a cluster with preemptive elections stays consistent under random faults', () => {
  const outcomes = seeds(1, 8).map((seed) => ({ seed, ...runPaxosTrial({ seed, program: contactServerNode }) }));
  expect(outcomes.filter(({ problems }) => problems.length > 0)).toEqual([]);
});

test('a leader that can send but not receive steps down', () => {
  const members = ['n1', 'n2', 'n3'];
  let leader = '';
  const network = createTrialNetwork(1, { g1: members }, singleClusterNode, {
    onSend() {},
    onClientMessage: (message) => clients?.receive(message),
    onLocalEvent(node, _incarnation, { kind }) {
      if (kind === 'lead') leader = node;
    },
  });
  let clients: TrialClients | undefined;
  network.simulator.run(() => leader !== '');
  network.cutLinks = new Set(members.map((other) => `${other}>${leader}`));
  clients = createTrialClients(network, { g1: members }, () => {});
  network.simulator.run(() => clients!.areDone || network.simulator.now() > 10e9);
  expect(clients.areDone).toBe(true);
});

/** Each planted bug shows on at least one of these seeds. The `consensus` campaign searches from any starting seed. */
const SEEDS = seeds(1, 20);

/**
 * This bug needs three leaders to compete for one slot. The campaign finds it, and new-view.test.ts covers the rule.
 */
const RARE_BUG = 'prefers the value with the lowest ballot';

test.each(Object.keys(SINGLE_CLUSTER_BUGS).filter((name) => name !== RARE_BUG))(
  'the trial checker catches a node that %s',
  (name) => {
    const program = SINGLE_CLUSTER_BUGS[name]!;
    const found = SEEDS.some((seed) => runPaxosTrial({ seed, program }).problems.length > 0);
    expect(found).toBe(true);
  },
);
