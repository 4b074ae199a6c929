import type { EventLine } from '../../src/history/event.js';
import { historyFrom } from '../../src/history/files/from-lines.js';
import { readSpec } from '../../src/systems/spec-file.js';
import { moneyConservation } from '../money-conservation.js';
import { overallVerdict } from '../run-verdict.js';
import { judge } from '../verdict/judge.js';

/** Two groups that report no events; `a` and `b` hold 10 each. */
function judged(system: string, ...lines: (EventLine | EventLine[])[]) {
  const spec = readSpec(system);
  const groups = { g1: { nodes: ['n1'], accounts: ['a'] }, g2: { nodes: ['n2'], accounts: ['b'] } };
  const clients = ['c1', 'c2', 'c3', 'harness'];
  const starts = ['n1', 'n2'].map((node): EventLine => ({ v: 'run', k: 'start', node }));
  const history = historyFrom(
    { format: 2, host: 'sim', spec, groups, accounts: { a: 10, b: 10 }, nodes: ['n1', 'n2'], clients },
    [...starts, ...lines.flat()],
  );
  const money = judge(moneyConservation, history);
  const checks = [money, { ...money, checker: 'protocol', verdict: 'pass' as const }];
  const requests = checks.map(({ checker }) => ({ name: checker, options: {}, named: false }));
  const run = overallVerdict(checks, requests, history, { promises: spec.promises, blackBox: true });
  return { run, said: money.violations.map(({ rule, summary }) => `${rule}: ${summary}`) };
}

const said = (...lines: (EventLine | EventLine[])[]) => judged('paxos-bank', ...lines).said;
const line = (node: string, k: string, body = {}): EventLine => ({ v: 'client', k, node, body: JSON.stringify(body) });
const nodeOf = (account: string) => (account === 'a' ? 'n1' : 'n2');
const pays = (client: string, from: string, amount: number) =>
  line(client, 'invoke', {
    do: 'transfer',
    at: nodeOf(from),
    from,
    to: from === 'a' ? 'b' : 'a',
    amount,
    tx: `${client}-1`,
  });
const applied = (client: string) => line(client, 'ok', { result: 'applied' });
const asked = (question: object, answer: object) => [
  line('harness', 'invoke', question),
  line('harness', 'ok', answer),
];
const dump = (account: string, balance: number, version = 1) =>
  asked({ do: 'dump', at: nodeOf(account) }, { accounts: [{ account, version, balance }], more: false });
const REST: EventLine = { v: 'run', k: 'settled' };
const PAID = [pays('c1', 'b', 5), applied('c1')];

describe('a refusal for the balance at the start', () => {
  const refused = line('c2', 'ok', { result: 'refused', account: 'a', version: 0, balance: 10 });

  test.each([
    ['a credit was done before', [...PAID, pays('c2', 'a', 15), refused]],
    ['a debit was asked for only later', [...PAID, pays('c2', 'a', 15), refused, pays('c3', 'a', 1)]],
    ['a debit has failed', [...PAID, pays('c3', 'a', 1), line('c3', 'fail'), pays('c2', 'a', 15), refused]],
  ])('is wrong where %s', (_, lines) => {
    expect(said(lines)).toEqual([
      'refusal: transfer c2-1 (a pays b 15) was refused for a balance of 10, although a held at least 15 from the question to the answer',
    ]);
  });

  test.each([
    ['the credit is too small', [...PAID, pays('c2', 'a', 16), refused]],
    ['the credit was under way', [PAID[0], pays('c2', 'a', 15), PAID[1], refused]],
    ['a debit was under way', [...PAID, pays('c2', 'a', 15), pays('c3', 'a', 1), refused]],
  ])('is spared where %s', (_, lines) => {
    expect(said(lines)).toEqual([]);
  });
});

describe('a payment that nobody answered', () => {
  const ends = (amount: number, outcome: string) =>
    said(
      PAID,
      pays('c2', 'a', amount),
      line('c2', 'info'),
      REST,
      dump('a', 15 - amount, 2),
      dump('b', 5 + amount, 2),
      asked({ do: 'outcome', at: 'n1', tx: 'c2-1' }, { tx: 'c2-1', outcome }),
    );

  test.each([
    [15, 'applied', []],
    [16, 'applied', ['overdraft: transfer c2-1 (a pays b 16) was carried out, although a could hold no more than 15']],
    [16, 'unknown', ['overdraft: n1 says that account a holds -1: a transfer took more than it held']],
  ])('takes %i of 15, and is said to be %s', (amount, outcome, sentences) => {
    expect(ends(amount, outcome)).toEqual(sentences);
  });

  test('is named where it is denied and shows in a balance', () => {
    expect(ends(3, 'never')[0]).toMatch(
      /as if transfer c2-1 \(a pays b 3\) had been debited as well; account b holds 3 too much$/,
    );
  });
});

describe.each(['paxos-bank', 'shard-bank'])('the final balances of %s', (system) => {
  test.each([
    ['are all told', [REST, ...dump('b', 5)], 'pass', /passed$/],
    [
      'are withheld',
      [REST, line('harness', 'invoke', { do: 'dump', at: 'n2' }), line('harness', 'fail')],
      'unknown',
      /no node gave the balance of b in the end; /,
    ],
    [
      'come to no end',
      [REST, ...asked({ do: 'dump', at: 'n2' }, { accounts: [], more: true })],
      'unknown',
      /page 1 of n2's dump has no new account/,
    ],
    [
      'are with a group that is down',
      [{ v: 'run', k: 'crash', node: 'n2' } as const, REST],
      'pass',
      /not exercised: money/,
    ],
  ])('%s', (_, end, verdict, because) => {
    expect(judged(system, PAID, end, dump('a', 15)).run).toMatchObject({
      verdict,
      because: expect.stringMatching(because),
    });
  });
});
