import { join } from 'node:path';
import type { History } from '../../../../src/history/history.js';
import { integerIn, keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { generateCausalLedger, historyOfLedgerCalls } from '../../../../test/generators/causal-ledger.js';
import { formatWholeVerdict } from '../../../../test/support/checkers/format-verdict.js';
import { expectGolden } from '../../../../test/support/golden.js';
import { CHECKERS } from '../../../registry.js';
import { runChecker } from '../../../verdict/run-checker.js';
import type { LedgerGuarantee } from './requirements.js';

const GUARANTEES: readonly LedgerGuarantee[] = ['monotonic-writes', 'writes-follow-reads', 'causal-order'];
const ACCOUNTS: Readonly<Record<string, number>> = { a: 20, b: 20, c: 20 };

interface Call {
  client: string;
  at: string;
  transfer?: { from: string; to: string; amount: number };
  isInDoubt?: boolean;
  balances?: Record<string, number>;
}

function historyOf(calls: readonly Call[]): History {
  const requests = calls.map(({ client, at, transfer, isInDoubt, balances = {} }, i) => {
    const [[account, balance] = [], other] = Object.entries(balances);
    if (transfer !== undefined) {
      const outcome = isInDoubt ? ('info' as const) : ('ok' as const);
      return {
        client,
        at,
        request: { do: 'transfer', tx: `t${i}`, ...transfer },
        result: { result: 'applied' },
        outcome,
      };
    }
    return {
      client,
      at,
      ...(other
        ? { request: { do: 'read' }, result: { balances } }
        : { request: { do: 'balance', account }, result: { balance } }),
    };
  });
  return historyOfLedgerCalls(requests, ACCOUNTS);
}

/** Parses calls such as `c1 a>b 4` (with `?` if it is in doubt) and `c2@n2 a=16 b=24`. */
function parseCalls(text: string): Call[] {
  return text.split('; ').map((call) => {
    const [who, ...words] = call.split(' ');
    const [client, at = 'n1'] = who.split('@');
    const [from, to] = words[0].split('>');
    if (to !== undefined)
      return { client, at, transfer: { from, to, amount: Number(words[1]) }, isInDoubt: words[2] === '?' };
    return { client, at, balances: Object.fromEntries(words.map((word) => [word[0], Number(word.slice(2))])) };
  });
}

const check = (calls: readonly Call[]) => {
  const history = historyOf(calls);
  return GUARANTEES.map((name) => runChecker(CHECKERS[name], history));
};

/** The verdicts are those of GUARANTEES: `.` pass, `F` fail, `-` nothing to check, `?` unknown. */
const HISTORIES: Readonly<Record<string, readonly [verdicts: string, calls: string]>> = {
  'pass-prefix': ['.-.', 'c1 a>b 1; c1 a>c 2; c2 a=19 b=21 c=20'],
  'pass-concurrent-in-any-order': ['--.', 'c1 a>b 1; c2 a>c 2; c3 a=19 b=21 c=20; c4 a=18 b=20 c=22'],
  'pass-same-amount-by-another': ['.-.', 'c1 a>b 1; c1 a>c 2; c3 a>c 2; c2 a=18 b=20 c=22'],
  'pass-in-doubt-not-required': ['--.', 'c1 a>b 1 ?; c1 a>c 2; c1 a=18 b=20 c=22'],
  'pass-chain': ['-..', 'c1 a>b 1; c2 b=21; c2 b>c 2; c3 a=19 b=19 c=22'],
  'fail-second-without-first': ['F-F', 'c1 a>b 1; c1 a>c 2; c2 a=18 b=20 c=22'],
  'fail-second-without-first-by-account': ['F-F', 'c1 a>b 1; c1 a>c 2; c2 c=22; c2 b=20'],
  'fail-effect-without-cause': ['-FF', 'c1 a>b 1; c2 b=21; c2 b>c 2; c3 a=20 b=18 c=22'],
  'fail-own-transfer-missing': ['--F', 'c1 a>b 1; c1@n2 a=20'],
  'fail-went-back': ['--F', 'c1 a>b 1; c2 a=19; c2@n2 b=20'],
  'fail-under-either-choice': ['--F', 'c1 a>b 1; c2 a>b 1; c3 a=19; c3 a=20'],
  'unknown-half-a-transfer': ['?-?', 'c1 a>b 1; c1 a>c 2; c2 a=19 b=20 c=20'],
};

test.each(Object.keys(HISTORIES))('%s', (name) => {
  const [expected, calls] = HISTORIES[name];
  const symbols = check(parseCalls(calls)).map(({ verdict, reason }) =>
    reason === 'vacuous' ? '-' : { pass: '.', fail: 'F', unknown: '?' }[verdict],
  );
  expect(symbols.join('')).toBe(expected);
});

test('a violation names the transfer, the read and the chain between them', () => {
  const texts = Object.entries(HISTORIES).flatMap(([name, [, calls]]) =>
    check(parseCalls(calls))
      .filter(({ verdict, reason }) => verdict !== 'pass' && reason !== 'vacuous')
      .map((verdict) => `${name}: ${verdict.checker}\n${formatWholeVerdict(verdict)}`),
  );
  expectGolden(join(PACKAGE_ROOT, 'checkers/engines/bank/causality/testdata/golden.txt'), texts.join('\n'));
});

const balanceAfter = (calls: readonly Call[], account: string) =>
  calls.reduce(
    (sum, { transfer }) =>
      sum + transfer!.amount * (Number(transfer!.to === account) - Number(transfer!.from === account)),
    ACCOUNTS[account],
  );

function drawCalls(seed: number): Call[] {
  const random = randomSequence(keyedRandom(seed, 'ledger', 'causality'));
  const pick = <Item>(items: readonly Item[]) => items[integerIn(random(), 0, items.length - 1)];
  const calls: Call[] = [];
  for (let i = 0; i < 10; i++) {
    const common = { client: pick(['c1', 'c2', 'c3']), at: pick(['n1', 'n1', 'n2']) };
    const transfers = calls.filter(({ transfer }) => transfer !== undefined);
    if (transfers.length < 5 && random() < 0.5) {
      const [from, to] = pick(['ab', 'bc', 'ca', 'ba']);
      calls.push({ ...common, transfer: { from, to, amount: pick([1, 1, 2, 4]) }, isInDoubt: random() < 0.15 });
      continue;
    }
    const included = transfers.filter(() => random() < 0.8);
    const accounts = [...pick(['abc', 'abc', 'a', 'b'])];
    calls.push({ ...common, balances: Object.fromEntries(accounts.map((one) => [one, balanceAfter(included, one)])) });
  }
  return calls;
}

/** Tries every subset of the earlier transfers for every read. */
function holdsByBruteForce(calls: readonly Call[], guarantee: LedgerGuarantee, sets: number[][] = []): boolean {
  const r = sets.length;
  if (r === calls.length) return true;
  const { balances, at } = calls[r];
  if (balances === undefined) return holdsByBruteForce(calls, guarantee, [...sets, []]);
  const before = (b: number) =>
    [...calls.keys()].filter(
      (a) =>
        a < b &&
        calls[a].client === calls[b].client &&
        !calls.slice(a, b).some((one) => one.client === calls[b].client && one.isInDoubt),
    );
  const written = (b: number) => before(b).filter((a) => calls[a].transfer !== undefined);
  const observed = (b: number) => before(b).flatMap((a) => sets[a]);
  const needs = (u: number) => [
    ...(guarantee === 'writes-follow-reads' ? [] : written(u)),
    ...(guarantee === 'monotonic-writes' ? [] : observed(u)),
  ];
  const floor =
    guarantee === 'causal-order'
      ? needs(r)
      : before(r).flatMap((a) => (calls[a].at === at ? sets[a].flatMap(needs) : []));
  let subsets: number[][] = [[]];
  for (let u = 0; u < r; u++)
    if (calls[u].transfer !== undefined) subsets = subsets.flatMap((set) => [set, [...set, u]]);
  return subsets.some(
    (set) =>
      Object.entries(balances).every(
        ([account, balance]) =>
          balanceAfter(
            set.map((u) => calls[u]),
            account,
          ) === balance,
      ) &&
      [...floor, ...set.flatMap(needs)].every((u) => set.includes(u)) &&
      holdsByBruteForce(calls, guarantee, [...sets, set]),
  );
}

test('agrees with brute force', () => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 300; seed++) {
    const calls = drawCalls(seed);
    const expected = GUARANTEES.map((name) => `${name} ${holdsByBruteForce(calls, name) ? 'pass' : 'fail'}`);
    const verdicts = check(calls).map(
      ({ checker, verdict, reason }) => `${checker} ${reason === 'vacuous' ? 'pass' : verdict}`,
    );
    expect({ seed, verdicts }).toEqual({ seed, verdicts: expected });
    for (const outcome of expected) outcomes.add(outcome);
  }
  expect(outcomes.size).toBe(2 * GUARANTEES.length);
});

test('passes ledgers whose replicas accept transfers independently', () => {
  const verdicts = Array.from(
    { length: 12 },
    (_, i) => runChecker(CHECKERS['causal-order'], generateCausalLedger(i + 2, 150)).verdict,
  );
  expect(verdicts).toEqual(verdicts.map(() => 'pass'));
});
