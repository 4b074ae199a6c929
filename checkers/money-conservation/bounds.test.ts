import type { EventLine } from '../../src/history/event.js';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { readSystemSpec } from '../../src/system/spec-file.js';
import { concludeRun } from '../verdict/obligations/conclude.js';
import { runChecker } from '../verdict/run-checker.js';
import { moneyConservation } from './checker.js';

/** Checks a run with two clusters that report no local events. Accounts `a` and `b` start with 10 each. */
function checkRun(system: string, ...lines: (EventLine | EventLine[])[]) {
  const spec = readSystemSpec(system);
  const groups = { g1: { nodes: ['n1'], accounts: ['a'] }, g2: { nodes: ['n2'], accounts: ['b'] } };
  const clients = ['c1', 'c2', 'c3', 'harness'];
  const starts = ['n1', 'n2'].map((node): EventLine => ({ v: 'run', k: 'start', node }));
  const history = historyFromEvents(
    { format: 2, host: 'sim', spec, groups, accounts: { a: 10, b: 10 }, nodes: ['n1', 'n2'], clients },
    [...starts, ...lines.flat()],
  );
  const money = runChecker(moneyConservation, history);
  const checks = [money, { ...money, checker: 'protocol', verdict: 'pass' as const }];
  const requests = checks.map(({ checker }) => ({ name: checker, options: {}, named: false }));
  const run = concludeRun(checks, requests, history, { promises: spec.promises, blackBox: true });
  return { run, violations: money.violations.map(({ rule, summary }) => `${rule}: ${summary}`) };
}

const violationsOf = (...lines: (EventLine | EventLine[])[]) => checkRun('paxos-bank', ...lines).violations;
const line = (node: string, k: string, body = {}): EventLine => ({ v: 'client', k, node, body: JSON.stringify(body) });
const nodeOf = (account: string) => (account === 'a' ? 'n1' : 'n2');
const invokeTransfer = (client: string, from: string, amount: number) =>
  line(client, 'invoke', {
    do: 'transfer',
    at: nodeOf(from),
    from,
    to: from === 'a' ? 'b' : 'a',
    amount,
    tx: `${client}-1`,
  });
const applied = (client: string) => line(client, 'ok', { result: 'applied' });
const finalRead = (request: object, reply: object) => [
  line('harness', 'invoke', request),
  line('harness', 'ok', reply),
];
const dump = (account: string, balance: number, version = 1) =>
  finalRead({ do: 'dump', at: nodeOf(account) }, { accounts: [{ account, version, balance }], more: false });
const SETTLED: EventLine = { v: 'run', k: 'settled' };
const PAID = [invokeTransfer('c1', 'b', 5), applied('c1')];

describe('a refusal based on the initial balance', () => {
  const refused = line('c2', 'ok', { result: 'refused', account: 'a', version: 0, balance: 10 });

  test.each([
    ['a credit was acknowledged before the request', [...PAID, invokeTransfer('c2', 'a', 15), refused]],
    [
      'a debit was requested only after the reply',
      [...PAID, invokeTransfer('c2', 'a', 15), refused, invokeTransfer('c3', 'a', 1)],
    ],
    [
      'an earlier debit failed',
      [...PAID, invokeTransfer('c3', 'a', 1), line('c3', 'fail'), invokeTransfer('c2', 'a', 15), refused],
    ],
  ])('is a violation if %s', (_, lines) => {
    expect(violationsOf(lines)).toEqual([
      'refusal: transfer c2-1 (amount 15, account a → b) was refused on a stale balance of 10. Account a held at least 15 from the request until the reply.',
    ]);
  });

  test.each([
    ['the credit is too small', [...PAID, invokeTransfer('c2', 'a', 16), refused]],
    ['the credit was still pending', [PAID[0], invokeTransfer('c2', 'a', 15), PAID[1], refused]],
    ['a debit was pending', [...PAID, invokeTransfer('c2', 'a', 15), invokeTransfer('c3', 'a', 1), refused]],
  ])('is allowed if %s', (_, lines) => {
    expect(violationsOf(lines)).toEqual([]);
  });
});

describe('a transfer that timed out', () => {
  const violationsAfterTimeout = (amount: number, outcome: string) =>
    violationsOf(
      PAID,
      invokeTransfer('c2', 'a', amount),
      line('c2', 'info'),
      SETTLED,
      dump('a', 15 - amount, 2),
      dump('b', 5 + amount, 2),
      finalRead({ do: 'outcome', at: 'n1', tx: 'c2-1' }, { tx: 'c2-1', outcome }),
    );

  test.each([
    [15, 'applied', []],
    [
      16,
      'applied',
      ['overdraft: transfer c2-1 (amount 16, account a → b) was applied, but account a held at most 15.'],
    ],
    [
      16,
      'unknown',
      ['overdraft: n1 returned the negative balance -1 for account a, so a transfer took more than the account held.'],
    ],
  ])(
    'is checked for an overdraft when it takes %i out of 15 and its final outcome is %s',
    (amount, outcome, messages) => {
      expect(violationsAfterTimeout(amount, outcome)).toEqual(messages);
    },
  );

  test('is named as the cause if its outcome is "never" but a balance includes it', () => {
    expect(violationsAfterTimeout(3, 'never')[0]).toMatch(
      /Likely cause: transfer c2-1 \(amount 3, account a → b\) was debited although the balance should not include it\. Account b holds 3 more than expected\.$/,
    );
  });
});

describe.each(['paxos-bank', 'shard-bank'])('the final balances of %s', (system) => {
  test.each([
    ['pass if all are returned', [SETTLED, ...dump('b', 5)], 'pass', /passed$/],
    [
      'are unknown if a node rejects the dump',
      [SETTLED, line('harness', 'invoke', { do: 'dump', at: 'n2' }), line('harness', 'fail')],
      'unknown',
      /no node returned the final balance of account b\. /,
    ],
    [
      'are unknown if a dump never ends',
      [SETTLED, ...finalRead({ do: 'dump', at: 'n2' }, { accounts: [], more: true })],
      'unknown',
      /page 1 of n2's dump has no new account/,
    ],
    [
      'are not required from a cluster that is down',
      [{ v: 'run', k: 'crash', node: 'n2' } as const, SETTLED],
      'pass',
      /not checked: money/,
    ],
  ])('%s', (_, end, verdict, because) => {
    expect(checkRun(system, PAID, end, dump('a', 15)).run).toMatchObject({
      verdict,
      because: expect.stringMatching(because),
    });
  });
});
