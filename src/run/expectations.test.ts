import { historyFromEvents } from '../history/io/hand-written.js';
import { parseScenario } from '../scenario/parse.js';
import { findUnmetExpectations } from './expectations.js';
import { findUnmetBalances } from './expected-balances.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';

const preamble = 'scenario: t\nsystem: mutex-ledger\n';
const transferScenario = (expect: string) =>
  `${preamble}steps:\n  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, as: t1, expect: ${expect}}\n`;

/** c1's transfer, which ends as given, and the final reads of two nodes. */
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
  ['ok', refused, ['t1 should have come to ok, but came to refused with result refused, balance 2']],
  ['refused', refused, []],
  ['{anyOf: [ok, refused]}', refused, []],
  ['{balance: {between: [5, 7]}}', applied, []],
  ['{balance: 7}', applied, ['t1 should have come to balance: 7, but came to ok with result applied, balance 6']],
  ['ok', { k: 'info', why: 'timeout' }, ['t1 should have come to ok, but came to info (timeout)']],
  ['fail', { k: 'fail', why: 'no' }, []],
  ['ok', undefined, ['t1 should have come to ok, but never ended']],
])('a step that expects %s', (expect_, end, expected) => {
  expect(unmet(transferScenario(expect_), history(end))).toEqual(expected);
});

test('a step cannot expect a result that there never is', () => {
  expect(() => parseScenario(transferScenario('{result: ok}'), 't.yaml', SCENARIO_CONTEXT)).toThrow(
    /there is no result "ok".*expected one of applied or refused; or expect: ok/s,
  );
});

describe('finally', () => {
  const text = `${transferScenario('ok')}finally:\n  anyOf:\n    - {balances: {n1: 6, n2: 14}}\n    - {balances: {n1: 10, n2: 10}}\n`;

  test('every node must show one of the allowed states', () => {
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
    ).toEqual(['at the end n2 has {n1: 6, n2: 10}, where {n1: 6, n2: 14} or {n1: 10, n2: 10} was expected']);
  });

  test('accounts that are none are no account that was expected', () => {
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
      'at the end account n1 holds 5 on n1; 6 was expected',
    ]);
  });

  test('says what is wrong once, who tells it, and nothing else', () => {
    const single = `${transferScenario('ok')}finally: {balances: {n1: 6, n2: 14}}\n`;
    const right = { n1: 6, n2: 14 };
    const wrong = { n1: 6, n2: 13, n3: 10 };
    expect(unmet(single, history(applied, [right, wrong, wrong]))).toEqual([
      'at the end account n2 holds 13 on n2 and n3; 14 was expected',
    ]);
    expect(unmet(single, history(applied, [{ n1: 6, n2: 0 }, wrong, wrong]))).toEqual([
      'at the end account n2 holds 0 on n1 and 13 on n2 and n3; 14 was expected',
    ]);
    expect(unmet(text, history(applied, [right, wrong, wrong]))).toEqual([
      'at the end n2 and n3 have {n1: 6, n2: 13}, where {n1: 6, n2: 14} or {n1: 10, n2: 10} was expected',
    ]);
  });

  test('is short, however many accounts there are', () => {
    const accounts = Array.from({ length: 9000 }, (_, i) => String(i + 1));
    const all = (balance: number) => Object.fromEntries(accounts.map((name) => [name, balance]));
    const states = [all(10), all(11)].map((balances) => ({
      where: 't',
      balances: Object.fromEntries(Object.entries(balances).map(([name, equals]) => [name, { equals }])),
    }));
    const [missed, ...others] = findUnmetBalances(states, history(applied, [all(12)]), false);
    expect([missed!.summary.length < 300, others]).toEqual([true, []]);
  });

  test('an account that no node tells is not as expected', () => {
    expect(
      unmet(`${transferScenario('ok')}finally: {balances: {n1: 6, n2: 14}}\n`, history(applied, [{ n1: 6 }])),
    ).toEqual(['the final balance of n2 is not known: no node told it']);
  });

  test('is unmet where no node answered', () => {
    expect(unmet(text, history(applied))).toEqual([
      'the final balances are not known: no node answered the final reads',
    ]);
  });
});
