import { historyFromEvents } from '../history/io/hand-written.js';
import { parseScenario } from '../scenario/parse.js';
import { findUnmetExpectations } from './expectations.js';
import { findUnmetBalances } from './expected-balances.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';

const preamble = 'scenario: t\nsystem: mutex-ledger\n';
const transferScenario = (expect: string) =>
  `${preamble}steps:\n  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, as: t1, expect: ${expect}}\n`;

/** Builds a history of one transfer by c1 with the given completion, followed by one final read per node. */
function history(end: { k: string; result?: object; why?: string } | undefined, finals: Record<string, number>[] = []) {
  const body = JSON.stringify({ do: 'transfer', at: 'n1', to: 'n2', amount: 4 });
  return historyFromEvents({ nodes: ['n1', 'n2', 'n3'], clients: ['c1'] }, [
    { v: 'client', k: 'invoke', node: 'c1', life: 1, op: 1, body },
    ...(end === undefined
      ? []
      : [
          {
            v: 'client' as const,
            k: end.k,
            node: 'c1',
            life: 1,
            op: 1,
            why: end.why,
            body: JSON.stringify(end.result ?? {}),
          },
        ]),
    ...finals.flatMap((balances, index) => {
      const accounts = Object.entries(balances).map(([account, balance]) => ({ account, version: 1, balance }));
      const base = { v: 'client' as const, node: 'harness', life: 1, op: index + 1 };
      return [
        { ...base, k: 'invoke', body: JSON.stringify({ do: 'dump', at: `n${index + 1}` }) },
        { ...base, k: 'ok', body: JSON.stringify({ accounts, more: false }) },
      ];
    }),
  ]);
}

const unmet = (text: string, recorded: ReturnType<typeof history>) =>
  findUnmetExpectations(parseScenario(text, 't.yaml', SCENARIO_CONTEXT), recorded).map(({ summary }) => summary);

const applied = { k: 'ok', result: { result: 'applied', balance: 6 } };
const refused = { k: 'ok', result: { result: 'refused', balance: 2 } };

test.each([
  ['ok', applied, []],
  ['ok', refused, ['t1 returned refused with result refused, balance 2; expected ok']],
  ['refused', refused, []],
  ['ok', { k: 'ok', result: { ok: false } }, ['t1 returned refused with ok false; expected ok']],
  ['ok', { k: 'ok', result: { status: 409 } }, []],
  ['{anyOf: [ok, refused]}', refused, []],
  ['{balance: {between: [5, 7]}}', applied, []],
  ['{balance: 7}', applied, ['t1 returned ok with result applied, balance 6; expected balance: 7']],
  ['ok', { k: 'info', why: 'timeout' }, ['t1 returned info (timeout); expected ok']],
  ['fail', { k: 'fail', why: 'no' }, []],
  ['ok', undefined, ['t1 never completed; expected ok']],
])('compares a step that expects %s with its completion', (expectation, end, expected) => {
  expect(unmet(transferScenario(expectation), history(end))).toEqual(expected);
});

test.each([
  [201, 'ok'],
  [302, 'ok'],
  [409, 'refused'],
  [500, 'info'],
])("a member's result with the status %d meets only expect: %s", (status, outcome) => {
  const recorded = history({ k: 'ok', result: { status } });
  Object.assign(recorded.header.spec, { members: {} });
  const met = ['ok', 'refused', 'fail', 'info'].filter((one) => unmet(transferScenario(one), recorded).length === 0);
  expect(met).toEqual([outcome]);
});

test('rejects a step that expects an impossible result', () => {
  expect(() => parseScenario(transferScenario('{result: ok}'), 't.yaml', SCENARIO_CONTEXT)).toThrow(
    /there is no result "ok".*expected one of applied or refused; or expect: ok/s,
  );
});

describe('finally', () => {
  const text = `${transferScenario('ok')}finally:\n  anyOf:\n    - {balances: {n1: 6, n2: 14}}\n    - {balances: {n1: 10, n2: 10}}\n`;

  test('requires every node to match one of the allowed states', () => {
    expect(
      unmet(
        text,
        history(applied, [
          { n1: 6, n2: 14 },
          { n1: 10, n2: 10 },
        ]),
      ),
    ).toEqual([]);
    expect(
      unmet(
        text,
        history(applied, [
          { n1: 6, n2: 14 },
          { n1: 6, n2: 10 },
        ]),
      ),
    ).toEqual(['the final balances on n2 are {n1: 6, n2: 10}; expected {n1: 6, n2: 14} or {n1: 10, n2: 10}']);
  });

  test('ignores malformed entries in a final read', () => {
    const history = historyFromEvents({ nodes: ['n1'] }, [
      { v: 'client', k: 'invoke', node: 'harness', life: 1, op: 1, body: JSON.stringify({ do: 'dump', at: 'n1' }) },
      {
        v: 'client',
        k: 'ok',
        node: 'harness',
        life: 1,
        op: 1,
        body: '{"accounts":[null,7,{"account":"n1","balance":5}]}',
      },
    ]);
    expect(unmet(`${preamble}workload: {operations: 1}\nfinally: {balances: {n1: 6}}\n`, history)).toEqual([
      'the final balance of account n1 is 5 on n1; expected 6',
    ]);
  });

  test('reports each mismatch once, with the nodes that have it', () => {
    const single = `${transferScenario('ok')}finally: {balances: {n1: 6, n2: 14}}\n`;
    const right = { n1: 6, n2: 14 };
    const wrong = { n1: 6, n2: 13, n3: 10 };
    expect(unmet(single, history(applied, [right, wrong, wrong]))).toEqual([
      'the final balance of account n2 is 13 on n2 and n3; expected 14',
    ]);
    expect(unmet(single, history(applied, [{ n1: 6, n2: 0 }, wrong, wrong]))).toEqual([
      'the final balance of account n2 is 0 on n1 and 13 on n2 and n3; expected 14',
    ]);
    expect(unmet(text, history(applied, [right, wrong, wrong]))).toEqual([
      'the final balances on n2 and n3 are {n1: 6, n2: 13}; expected {n1: 6, n2: 14} or {n1: 10, n2: 10}',
    ]);
  });

  test('keeps the message short for thousands of accounts', () => {
    const accounts = Array.from({ length: 9000 }, (_, i) => String(i + 1));
    const all = (balance: number) => Object.fromEntries(accounts.map((name) => [name, balance]));
    const states = [all(10), all(11)].map((balances) => ({
      where: 't',
      balances: Object.fromEntries(Object.entries(balances).map(([name, equals]) => [name, { equals }])),
    }));
    const [missed, ...others] = findUnmetBalances(states, history(applied, [all(12)]), false);
    expect([missed!.summary.length < 300, others]).toEqual([true, []]);
  });

  test('reports an account that no node returned', () => {
    expect(
      unmet(`${transferScenario('ok')}finally: {balances: {n1: 6, n2: 14}}\n`, history(applied, [{ n1: 6 }])),
    ).toEqual(['the final balance of n2 is unknown: no node returned it']);
  });

  test('is unmet if no node replied', () => {
    expect(unmet(text, history(applied))).toEqual([
      'the final balances are unknown: no node replied to the final reads',
    ]);
  });
});
