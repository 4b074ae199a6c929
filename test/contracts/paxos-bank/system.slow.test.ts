import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import { paxosBank } from '../../../src/banks/paxos-bank/system.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(paxosBank, {
  'one-node': ['window-never-moves', 'refusal-keeps-lock', 'answered-before-agreed'],
  'inherited-balance': [
    'new-view-of-no-ops',
    'acceptances-concealed',
    'numbers-used-again',
    'refused-by-old-balance',
    'never-caught-up',
    'too-late-by-own-clock',
  ],
  'paused-leader': ['chosen-by-half', 'old-leader-obeyed', 'freed-twice-fatal', 'vote-before-sync'],
  'opposite-payments': [
    'abort-on-leader-only',
    'commit-on-leader-only',
    'twice-on-backups',
    'held-by-two',
    'release-of-nothing',
    'aborted-lock-kept',
    'vote-before-prepared',
    'other-amount-prepared',
    'unknown-acknowledged',
    'refusal-kept-back',
  ],
  'coordinator-falls': ['elected-by-half', 'credited-when-asked', 'aborted-by-participant', 'speaker-never-changes'],
  'inherited-decision': ['prepared-as-plain'],
  'highest-ballot': ['lowest-ballot-wins'],
  'no-majority': ['last-record-dropped', 'log-discarded'],
  'lost-proposal': ['gaps-left-open'],
  'replaced-reader': ['read-unconfirmed'],
  'lost-refusal': ['written-over', 'refused-past-the-log', 'failed-and-kept'],
  'own-writes': ['held-money-read'],
  'late-vote': ['decided-twice', 'decision-under-a-new-number', 'abort-told-as-commit', 'given-up-past-the-log'],
  'large-clusters': ['majority-of-three', 'reads-wait-for-a-payment', 'exact-balance-refused'],
  'long-absence': ['checkpoint-without-balances'],
  'must-far-behind': ['checkpoint-without-slots'],
  'few-payments-in-one-cluster': ['checkpoint-on-top'],
  'few-payments-between-clusters': ['held-by-client', 'decision-told-once', 'old-lock-stolen'],
  'leaders-fall': ['promise-forgotten', 'gaps-passed-over', 'conflict-and-kept'],
  'clusters-apart': ['aborted-prepared-again'],
  'lock-waits': ['funds-checked-before-wait'],
  'all-weather': ['sync-asked-again'],
  'migration-stale-client': ['source-keeps-account', 'version-reset', 'last-batch-lost'],
  'migration-lost-vote': ['write-while-frozen', 'served-before-commit', 'rollback-keeps-frozen'],
  'migration-rollback': ['rollback-keeps-copies'],
  'migration-locked-account': ['copied-before-locked'],
  'migration-repeated-commit': ['commit-installs-again'],
  'migration-checkpoint': ['checkpoint-without-moves'],
  'migration-retried-transfer': ['outcomes-left-behind'],
});

function simulate(text: string) {
  return checkInSimulation(parseScenario(text, 'x.yaml', SCENARIO_CONTEXT));
}

test('processes a FORWARD that is delivered three times only once, so a duplicate cannot apply a rejected transfer', () => {
  const log = simulate(`
scenario: duplicated FORWARD
system: paxos-bank
steps:
  - {until: settled}
  - {client: c1, at: n2, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: FORWARD}, duplicate: 1, copies: 2}`).log!;
  const deliveries = rowsOfKind(log, 'relay', 'deliver');
  const countDelivered = (type: string) =>
    deliveries.filter((row) => log.type[log.ref[row]!] === log.typeOf(type)).length;
  expect([countDelivered('FORWARD'), countDelivered('ANSWER')]).toEqual([3, 1]);
});

test('a leader that can send but not receive steps down, so that its heartbeats do not prevent an election', () => {
  const { verdict, unmet } = simulate(`
scenario: leader cannot receive
system: paxos-bank
seed: 1
nodes: {count: 3}
steps:
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: {oneWay: [[a, b], [old]]}, drop: true}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c1, at: new, do: {transfer: {from: 3, to: 4, amount: 1}}, expect: {result: applied}}`);
  expect([verdict.verdict, unmet]).toEqual(['pass', []]);
});

test('waits for the only node of a cluster to be re-elected and finish its prepared transfer', () => {
  for (const seed of [1, 2, 3, 4]) {
    const { verdict, unmet } = simulate(`
scenario: single-node cluster restarts
system: paxos-bank
seed: ${seed}
nodes: {count: 2}
config: {clusters: 2, items: 20, patienceMs: 4000}
steps:
  - {client: c1, do: {transfer: {from: 2, to: 12, amount: 1}}}
  - {client: c1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARE, nth: 2}, loss: 1}
  - {when: {event: hold, node: n1, nth: 2}, for: 10ms, crash: [n1, c1]}
finally: {balances: {1: 9, 11: 11}}`);
    expect([verdict.verdict, unmet]).toEqual(['pass', []]);
  }
});

test('a re-elected leader re-proposes a refusal that was lost with its previous ballot', () => {
  const { checks } = simulate(`
scenario: a refusal is lost with its ballot
system: paxos-bank
seed: 1
host: sim
nodes: {count: 6}
config: {clusters: 3, items: 12, heartbeatMs: 50, patienceMs: 250, checkpointEvery: 2}
steps:
  - together:
      - {client: c2, at: n2, after: 400ms, do: {transfer: {from: "2", to: "6", amount: 1}}}
      - {client: c5, at: n5, after: 700ms, do: {transfer: {from: "11", to: "2", amount: 1}}}
      - {client: c4, at: n4, after: 1000ms, do: {transfer: {from: "5", to: "2", amount: 1}}}
      - {client: c1, at: n1, after: 1104.78184ms, do: {transfer: {from: "3", to: "9", amount: 3}}}
      - {client: c3, at: n3, after: 1391.319914ms, do: {transfer: {from: "6", to: "3", amount: 5}}}
network: {inbox: 0ms}
faults:
  - {at: 227ms, for: 2263ms, pause: leader of g1}
limits: {timeout: 300ms, settle: 120s}`);
  expect(checks.find(({ checker }) => checker === 'progress')).toMatchObject({ verdict: 'pass' });
});

test('waits for nodes with a long election timeout to settle, and rejects a settle limit that is too short', () => {
  const text = `
scenario: long election timeout
system: paxos-bank
config: {items: 2, heartbeatMs: 1000, patienceMs: 10000}
steps:
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 1}}}`;
  expect(simulate(text).verdict.verdict).toBe('pass');
  expect(() => simulate(`${text}\nlimits: {settle: 40s}`)).toThrow('can stay idle for 40000 ms');
});

test.each([
  [0, 40, 'fail'],
  [100, 40, '{result: applied}'],
  [100, 150, 'fail'],
])('with lockWaitMs %i, a transfer whose receiver is locked for %i ms ends as %s', (limit, lockedMs, outcome) => {
  const { verdict, unmet } = simulate(`
scenario: locked receiver
system: paxos-bank
seed: 1
nodes: {count: 2}
config: {clusters: 2, items: 20, lockWaitMs: ${limit}}
steps:
  - {until: settled}
  - {fault: {delay: ${lockedMs}ms, only: {message: 2PC-PREPARE, from: n2}}}
  - together:
      - {client: c1, at: n2, do: {transfer: {from: 11, to: 2, amount: 1}}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}, after: 10ms, expect: ${outcome}}`);
  expect([verdict.verdict, unmet]).toEqual(['pass', []]);
});
