import { buildHistoryReport } from '../../app/history-report.js';
import type { History } from '../../history/history.js';
import { parseScenario } from '../../scenario/parse.js';
import { earlyStopReason } from '../expectations.js';
import { SCENARIO_CONTEXT } from '../open-scenario.js';
import { checkInSimulation } from '../simulate-in-memory.js';

const HEAD = 'scenario: t\nsystem: paxos-bank\nnodes: {count: 3}\nconfig: {items: 6}\n';
const PAY = 'do: {transfer: {from: 1, to: 2, amount: 1}}';

function parse(steps: string[], more = '') {
  return parseScenario(
    `${HEAD}${more}\nsteps:\n${steps.map((step) => `  - ${step}\n`).join('')}`,
    't',
    SCENARIO_CONTEXT,
  );
}

function bodies(history: History, v: 'fault' | 'client', k: string) {
  const rows = Array.from({ length: history.length }, (_, row) => row);
  return rows.filter((row) => history.kind[row] === history.kindOf(v, k)).map((row) => history.body(row));
}

test('aliases keep their nodes after the role has moved, and the history names the nodes', () => {
  const { log, verdict, unmet } = checkInSimulation(
    parse([
      '{until: leader of g1, as: old, others: [a, b]}',
      '{fault: {partition: [[old], [a, b]], drop: true}, as: split}',
      '{until: leader of g1, among: [a, b], as: new, others: [follower]}',
      `{client: c1, at: follower, ${PAY}, expect: ok}`,
      '{client: c2, at: old, do: {balance-eventual: {account: 1}}, expect: {balance: 10}}',
      '{fault: {loss: 1, only: {from: old}}}',
    ]),
  );
  expect([verdict.verdict, unmet]).toEqual(['pass', []]);
  expect(bodies(log!, 'fault', 'begin').map(({ entry }) => entry)).toEqual([
    { partition: [['n1'], ['n2', 'n3']], drop: true },
    { loss: 1, only: { from: 'n1' } },
  ]);
});

test('steps can follow the messages of a background operation', () => {
  const { log, verdict, unmet } = checkInSimulation(
    parse([
      '{until: leader of g1, as: old}',
      `{client: c1, at: old, ${PAY}}`,
      '{fault: {when: {message: ACCEPT, from: old, nth: 2}, crash: old}, as: down}',
      `{client: c1, at: old, ${PAY}, background: true, expect: ok}`,
      '{client: c2, at: old, do: {balance-eventual: {account: 3}}, background: true}',
      '{until: {event: lead}}',
      '{heal: down}',
      '{until: {message: init_ok, from: old}}',
      '{fault: {when: {message: 2PC-ACK}, crash: old, optional: true}}',
      '{client: c1, at: old, do: {balance-linearizable: {account: 1}}, expect: {balance: 8}}',
    ]),
  );
  expect([verdict.verdict, unmet]).toEqual(['pass', []]);
  expect(['begin', 'missed'].map((k) => bodies(log!, 'fault', k).length)).toEqual([1, 1]);
});

test.each([
  ['leader of g1', 'one of n1, n2, n3 to report that it is the leader of g1'],
  ['{message: COMMIT}', '{message: COMMIT}'],
])('a run that never reaches %s is undecided, and skipped steps are not held against the nodes', (until, awaited) => {
  const steps = [
    `{client: c1, ${PAY}}`,
    '{fault: {crash: [n1, n2]}}',
    `{until: ${until}}`,
    `{client: c1, ${PAY}, expect: ok}`,
  ];
  const { log, verdict, unmet, broken } = checkInSimulation(parse(steps, 'finally: {balances: {1: 8}}'));
  const because = `step 3 timed out waiting for ${awaited}`;
  expect([verdict.verdict, verdict.because, unmet, broken]).toEqual([
    'unknown',
    `${because} (limits.settle)`,
    [],
    undefined,
  ]);
  expect([earlyStopReason(log!), buildHistoryReport(log!, 't', [], {}, []).unmet]).toEqual([because, []]);
});

test('a wait that times out before any operation is the reason for the verdict', () => {
  const steps = ['{fault: {crash: [n1, n2]}}', '{until: {message: COMMIT}}', `{client: c1, ${PAY}}`];
  expect(checkInSimulation(parse(steps)).verdict.because).toMatch(/^step 2 timed out/);
});

test.each([
  [['{until: leader of g2}'], 'no condition "leader of g2"'],
  [['{until: settled, as: a}'], '"as" applies only to a step that waits for a role'],
  [['{until: leader of g1, as: n2}'], '"n2" already names'],
  [['{until: leader of g1, as: a, others: [a]}'], 'already defined'],
  [['{until: leader of g1, others: [a, b, c]}'], 'too many names'],
  [['{until: leader of g1, among: [n4]}'], 'no candidate "n4"'],
  [['{fault: {crash: a}}', '{until: leader of g1, as: a}'], 'unknown node "a"'],
  [['{until: {message: ACCEPT, to: a}}'], 'no node or client "a"'],
])('rejects %j', (steps, message) => {
  expect(() => parse(steps)).toThrow(message);
});

test('"default" adds the checks of the system that the list does not name', () => {
  const { checks } = parse(['{wait: 1s}'], 'checks: [default, recency, consensus]');
  const defaults = parse(['{wait: 1s}']).checks.filter(({ name }) => !['recency', 'consensus'].includes(name));
  expect(checks).toEqual([
    ...defaults,
    ...['recency', 'consensus'].map((name) => ({ name, options: {}, named: true })),
  ]);
});
