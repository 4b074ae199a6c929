import { clientOperationsOf } from '../../../checkers/evidence/calls/operations.js';
import { resolveSystemOption } from '../../api/system-option.js';
import { replayRecordedRun } from '../../features/search/replay/replay.js';
import type { History } from '../../history/history.js';
import { findReshardings } from '../../history/reshardings.js';
import { formatMigrationSummary } from '../../report/terminal/migration-summary.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { checkInSimulation, runInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { paxosBank } from '../paxos-bank/system.js';

/** Three clusters of one node each: n1 owns the accounts 1 to 4, n2 5 to 8, and n3 9 to 12. */
function textOf(rest: string) {
  return `scenario: s\nsystem: paxos-bank\nnodes: {count: 3}\nconfig: {clusters: 3, items: 12}\n${rest}`;
}

function scenarioOf(rest: string) {
  return parseScenario(textOf(rest), 's.yaml', SCENARIO_CONTEXT);
}

function run(rest: string) {
  const { log, verdict, unmet } = checkInSimulation(scenarioOf(rest));
  return { log: log!, verdict, unmet: unmet.map(({ summary }) => summary) };
}

/** Returns the invocations of an operation, each with its event index. */
function invocationsOf(history: History, name: string): Record<string, unknown>[] {
  const { count, args, invoke } = clientOperationsOf(history);
  return Array.from({ length: count }, (_, i): Record<string, unknown> => ({ ...args(i), row: invoke[i] })).filter(
    (one) => one.do === name,
  );
}

const read = (client: string) => `{client: ${client}, do: {balance: {account: 1}}, expect: {balance: 7}}`;

test('a client with a stale map is redirected once, unless it was notified', () => {
  const { log, verdict, unmet } = run(`steps:
  - {client: c1, do: {transfer: {from: 1, to: 9, amount: 3}}}
  - {move: {accounts: [1, 5, 9], to: g2}, expect: ok}
  - ${read('c1')}
  - ${read('c1')}
  - ${read('c2')}
  - {move: {accounts: [1], to: g3, notifyClients: true}}
  - ${read('c1')}
finally: {balances: {1: 7, 9: 13}}`);
  expect([verdict.verdict, unmet]).toEqual(['pass', []]);
  expect(invocationsOf(log, 'balance').map(({ at }) => at)).toEqual(['n1', 'n2', 'n1', 'n3']);
  expect(formatMigrationSummary(log)).toEqual([
    'moved 3 accounts in 3 migrations (g1 → g2: 1, g2 → g3: 1, g3 → g2: 1)',
  ]);
});

test('a move finds an account whose migration was never acknowledged', () => {
  const { log, verdict, unmet } = run(`steps:
  - {fault: {loss: 1, only: {from: n1, to: c1}}}
  - {client: c1, do: {migrate: {accounts: [1], from: g1, to: g2}}, expect: info}
  - {move: {accounts: [1], to: g3}, expect: ok}`);
  expect([verdict.verdict, unmet]).toEqual([expect.not.stringMatching('fail'), []]);
  expect(invocationsOf(log, 'migrate').map(({ from, to }) => `${from} ${to}`)).toEqual(['g1 g2', 'g1 g3', 'g2 g3']);
  expect(invocationsOf(log, 'outcome').map(({ at, tx }) => `${tx} ${at}`)).toEqual(['c1-1 n1', 'c1-1 n2']);
});

test('the outcome of a transfer is also queried at clusters that got its accounts later', () => {
  const { log } = run(`steps:
  - {fault: {loss: 1, only: {from: n1, to: c1}}}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {move: {accounts: [1], to: g3}}`);
  expect(invocationsOf(log, 'outcome').map(({ at }) => at)).toEqual(['n1', 'n3']);
});

test('a move that cannot succeed gives a warning, and fails a step that expects ok', () => {
  const { verdict, unmet } = run(`steps:
  - {fault: {partition: [[n1, n2], [n3]], drop: true}}
  - {move: {accounts: [1, 9], to: g3}, expect: ok}`);
  expect(unmet).toEqual(['move gave up on 1 of 1 account; expected ok']);
  expect(verdict.remarks).toContainEqual(expect.stringContaining('gave up on moving 1 account'));
});

test('a plan uses only the last transfers, and planOnly moves nothing', () => {
  const { log } = run(`steps:
  - {client: c1, do: {transfer: {from: 2, to: 6, amount: 1}}}
  - {client: c1, do: {transfer: {from: 1, to: 9, amount: 1}}}
  - {reshard: {last: 1, imbalance: 25%, planOnly: true}}`);
  const [only, ...others] = findReshardings(log);
  expect(log.body(only!.planned!)).toMatchObject({ transactions: 1, cutBefore: 1, cutAfter: 0 });
  expect([only!.end, others, invocationsOf(log, 'migrate')]).toEqual([undefined, [], []]);
});

test('a workload goes on while it reshards, and the run can be replayed', () => {
  const scenario = scenarioOf(`network: {delay: 2ms}
workload: {clients: 2, operations: 80, reads: 0, keys: {clustered: {size: 4, locality: 100%}}, reshard: {at: 30}}`);
  const { log, bytes, verdict } = runInSimulation(scenario);
  const { planned, end } = findReshardings(log!)[0]!;
  const { moves, transactions } = log!.body(planned!);
  const rows = invocationsOf(log!, 'transfer').map(({ row }) => row as number);
  expect([verdict.verdict, transactions, rows.length]).toEqual(['pass', 30, 80]);
  expect(end).toMatchObject({ moved: (moves as unknown[]).length, unmoved: 0 });
  expect(rows.filter((row) => row > planned! && row < end!.row).length).toBeGreaterThan(1);
  expect(replayRecordedRun(log!, bytes!, 'history').difference).toBeUndefined();
});

test('a workload that ends early still reshards', () => {
  const { log } = run('workload: {clients: 1, operations: 10, reads: 0, reshard: {at: 10m, imbalance: 1}}');
  expect(findReshardings(log)[0]!.end!.moved).toBeGreaterThan(0);
});

test.each(['own', 'any', 'sticky'])('a mix with migrations passes with route %s', (route) => {
  const { log, verdict } = run(
    `workload: {clients: 3, operations: 60, route: ${route}, mix: {transfer: 3, balance-linearizable: 1, migrate: 1}}`,
  );
  expect(verdict.verdict).toBe('pass');
  expect(formatMigrationSummary(log)).toEqual([expect.stringMatching(/^moved \d+ accounts in \d+ migrations/)]);
});

test("a user's system can move accounts only if it has a resharder", () => {
  const { createResharder: _own, ...fields } = paxosBank;
  const parseFor = (system: typeof fields) =>
    parseScenario(textOf('steps: [{move: {accounts: [1], to: g2}}]'), 's.yaml', {
      ...SCENARIO_CONTEXT,
      systems: { 'paxos-bank': resolveSystemOption(system) },
    });
  expect(findReshardings(checkInSimulation(parseFor({ ...paxosBank })).log!)).toMatchObject([
    { end: { moved: 1, unmoved: 0 } },
  ]);
  expect(() => parseFor(fields)).toThrow('move needs a system that can migrate accounts');
});
