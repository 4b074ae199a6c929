import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { withCheckerSilenced } from '../../../test/support/selftest/silence-checker.js';
import { SYSTEMS } from '../../banks/registry.js';
import type { EventLine } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { historyFromEvents } from '../../history/io/hand-written.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { checkInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { HISTORY_MUTATIONS, type HistoryMutationName } from './mutations/catalog.js';
import { rulesNeverViolated, runSystemMutants } from './run-mutants.js';
import { type MutationAttempt, type MutationReport, runHistoryMutations } from './run-mutations.js';

const LEDGER = `
scenario: a ledger that loses some requests
system: mutex-ledger
seed: 16
config: {initialBalance: 10}
workload: {clients: 3, operations: 12, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
faults: [{at: 0ms, loss: 0.3, only: {message: transfer, from: c1}}]
limits: {timeout: 300ms}`;
const QUIET_LEDGER = `
scenario: a ledger
system: mutex-ledger
workload: {clients: 2, operations: 6}`;
const DELAYED_READS = `
scenario: reads under a fault that lasts for the whole run
system: mutex-ledger
workload: {clients: 2, operations: 6, mix: {balance: 1}}
faults: [{at: 0ms, delay: 1ms}]`;
const SNAPSHOTS = `
scenario: snapshots
system: snapshot-bank
seed: 11
nodes: {count: 3}
config: {initialBalance: 40}
workload: {clients: 3, operations: 30, mix: {send: 6, snapshot: 1, collect: 2}, amount: [1, 30]}
network: {delay: {exponential: 3ms}}`;
const RECEIVES = `
scenario: nodes that consume messages on command
system: snapshot-bank
nodes: {count: 2}
config: {manual: true}
workload: {clients: 2, operations: 12, mix: {send: 1, receive: 1}}`;
const BRANCHES = `
scenario: branches
system: branch-bank
seed: 5
config: {initialBalance: 10}
workload: {clients: 3, operations: 18, mix: {deposit: 3, withdraw: 4, query: 2}, amount: [1, 9], route: any}
network: {delay: {exponential: 5ms}}`;
const CLUSTERS = `
scenario: clusters
system: paxos-bank
nodes: {count: 6}
config: {items: 6}
workload: {clients: 3, operations: 24, mix: {transfer: 2, balance-linearizable: 1}}`;
const MIGRATIONS = `
scenario: a migration that commits and one that fails
system: paxos-bank
nodes: {count: 2}
config: {items: 4, clusters: 2}
steps:
  - {client: c1, do: {transfer: {from: 1, to: 3, amount: 2}}}
  - {client: c1, do: {migrate: {accounts: [1], from: g1, to: g2}}}
  - {client: c1, do: {migrate: {accounts: [2, 4], from: g1, to: g2}}}`;

/** Scenarios, each followed by checkers to run in addition to the system's defaults. */
const RUNS: readonly (readonly [text: string, ...more: string[]])[] = [
  [LEDGER, 'read-your-writes'],
  [QUIET_LEDGER, 'serializability'],
  [SNAPSHOTS],
  [RECEIVES],
  [BRANCHES],
  [CLUSTERS],
  [MIGRATIONS],
];

/** Applies every mutation at up to `maxSites` sites and runs the named checkers. */
function runMutationsOn(history: History, names: readonly string[], maxSites = 1): MutationReport {
  const requests = names.map((name) => ({ name, options: {}, named: false }));
  return runHistoryMutations(history, requests, runCheckers(history, requests), { seed: 1, maxSites });
}

function simulate(text: string): History {
  return checkInSimulation(parseScenario(text, 'test.yaml', SCENARIO_CONTEXT)).log!;
}

/** Builds a history in which clients append to a list and read it. */
function listAppendHistory(): History {
  const first = [['append', 'x', 1]];
  const second = [
    ['append', 'x', 2],
    ['r', 'x', [1, 2]],
  ];
  const third = [['r', 'x', [1, 2]]];
  const line = (k: string, node: string, ops: unknown): EventLine => {
    return { v: 'client', k, node, body: JSON.stringify(k === 'ok' ? { ops } : { do: 'txn', ops }) };
  };
  const lines = [first, second, third].flatMap((ops, k) => [line('invoke', `c${k}`, ops), line('ok', `c${k}`, ops)]);
  return historyFromEvents({}, lines);
}

/** Builds a history in which a node reports each kind of invariant twice. */
function invariantsHistory(): History {
  const bodies = [1, 2].flatMap((term) => [
    { kind: 'agree', key: 'leader', value: 'n1' },
    { kind: 'monotonic', key: 'term', value: term },
    { kind: 'assert', name: 'has a leader', ok: true },
  ]);
  const lines = bodies.map((body): EventLine => ({ v: 'node', k: body.kind, node: 'n1', body: JSON.stringify(body) }));
  return historyFromEvents({ nodes: ['n1'] }, lines);
}

describe('the mutation', () => {
  const tried = new Map<HistoryMutationName, MutationAttempt[]>();

  beforeAll(() => {
    const reports = [
      ...RUNS.map(([text, ...more]) => {
        const history = simulate(text);
        return runMutationsOn(history, [...history.header.spec.checks, ...more]);
      }),
      runMutationsOn(listAppendHistory(), ['serializability']),
      runMutationsOn(invariantsHistory(), ['invariants']),
    ];
    for (const one of reports.flatMap((report) => report.tried))
      tried.set(one.mutation, [...(tried.get(one.mutation) ?? []), one]);
  });

  test.each(Object.keys(HISTORY_MUTATIONS) as HistoryMutationName[])(
    '%s is applied and detected by every responsible checker',
    (mutation) => {
      const detections = tried
        .get(mutation)
        ?.flatMap(({ row, detections }) => detections.map((result) => ({ row, ...result })));
      expect(detections).toBeDefined();
      expect(detections!.filter(({ isFound }) => !isFound)).toEqual([]);
    },
  );
});

test('reports a detection rate of zero for a checker that never finds a violation', async () => {
  const history = simulate(QUIET_LEDGER);
  const checkers = ['hash-chain', 'replica-agreement'];
  const { rates } = await withCheckerSilenced('hash-chain', () => runMutationsOn(history, checkers, 2));
  const [hashChain, replicaAgreement] = rates;
  expect(hashChain).toMatchObject({ checker: 'hash-chain', found: 0, excused: 0 });
  expect(hashChain!.mutations).toBeGreaterThan(5);
  expect(replicaAgreement!.found).toBe(replicaAgreement!.mutations);
});

test('expects nothing from replica-agreement when each cluster has one node', () => {
  const history = simulate(CLUSTERS.replace('count: 6', 'count: 2').replace('items: 6', 'items: 6, clusters: 2'));
  const { rates, unjudged } = runMutationsOn(history, ['replica-agreement']);
  expect(rates).toEqual([]);
  expect(unjudged['replica-agreement/final-balances']).toContain('no two nodes store the same accounts');
});

test('counts an unanswered operation as undetectable if it overlaps a fault', () => {
  const history = simulate(DELAYED_READS);
  const { tried, undetectable } = runMutationsOn(history, ['progress']);
  expect(undetectable['operation-unanswered']).toBeGreaterThan(0);
  expect(tried.map(({ mutation }) => mutation)).not.toContain('operation-unanswered');
});

test('reports an expected rule that a mutant never violates', () => {
  const { bug, program } = SYSTEMS['mutex-ledger']!.mutants['credit-forgotten']!;
  const mutants = { 'credit-forgotten': { bug, program, kills: ['money-conservation/balance', 'hash-chain/hash'] } };
  const [result] = [...runSystemMutants({ name: 'mutex-ledger', mutants }, 1, 2)];
  expect(result).toMatchObject({ found: 2, rules: { 'money-conservation/balance': 2, 'hash-chain/hash': 0 } });
  expect(rulesNeverViolated(result!)).toEqual(['hash-chain/hash']);
});
