import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EventLine } from '../../src/history/event.js';
import type { Header } from '../../src/history/header.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { type TwoClusterBug, twoClusterHistory } from '../../test/support/run/two-cluster-bank.js';
import { countAsPassIfHeld } from '../base/hazards.js';
import { exactlyOnce } from '../more/exactly-once/checker.js';
import { replicaAgreement } from '../more/replica-agreement/checker.js';
import { runChecker } from '../verdict/run-checker.js';
import { moneyConservation } from './checker.js';

const SEEDS = [1, 2];

function checkRun(bug: TwoClusterBug | undefined, reportsEvents: boolean, seed: number) {
  const history = twoClusterHistory(bug, reportsEvents, seed);
  const verdicts = [moneyConservation, exactlyOnce, replicaAgreement].map((checker) => runChecker(checker, history));
  return { verdicts, money: verdicts[0]!, summaries: verdicts[0]!.violations.map(({ summary }) => summary).join('\n') };
}

test.each(SEEDS)('correct transfers between two clusters pass, seed %i', (seed) => {
  expect(checkRun(undefined, true, seed).verdicts.map((one) => countAsPassIfHeld(one).verdict)).toEqual([
    'pass',
    'pass',
    'pass',
  ]);
  // Nodes that report no local events are checked through client results and the final read.
  expect(checkRun(undefined, false, seed).verdicts.map((one) => countAsPassIfHeld(one).verdict)).toEqual([
    'pass',
    'unknown',
    'pass',
  ]);
});

/** n4 mishandles the third transfer that it receives. The expected messages, with and without local events. */
const EXPECTED_MESSAGES: Record<TwoClusterBug, { events: RegExp; silent: RegExp }> = {
  lost: {
    events: /^n\d debited transfer (c\d-\d+) \(amount \d+, account \d+ → \d+\), but no node in g2 credited it\.$/m,
    silent: /Likely cause: .*was never credited\b.*/m,
  },
  twice: {
    events: /^transfer (c\d-\d+) was credited twice, by n4 \(events \d+ and \d+\)\.$/m,
    silent: /Likely cause: .*was credited twice\b.*/m,
  },
  elsewhere: {
    events:
      /^n4 credited transfer (c\d-\d+) \(amount \d+, account \d+ → \d+\) to account \d+\. Expected account \d+\.$/m,
    silent: /Likely cause: .*was never credited\b.*/m,
  },
};

test.each(Object.keys(EXPECTED_MESSAGES) as TwoClusterBug[])(
  'names the affected transfer for the bug "%s", with and without local events',
  (bug) => {
    for (const seed of SEEDS) {
      const reporting = checkRun(bug, true, seed);
      const silent = checkRun(bug, false, seed);
      expect([reporting.money.verdict, silent.money.verdict]).toEqual(['fail', 'fail']);
      const culprit = EXPECTED_MESSAGES[bug].events.exec(reporting.summaries)?.[1];
      expect({ seed, culprit, summaries: reporting.summaries }).toEqual({
        seed,
        culprit: expect.any(String),
        summaries: reporting.summaries,
      });
      // Without local events, other transfers of the same amount may be named as well.
      expect({ seed, culprit, said: EXPECTED_MESSAGES[bug].silent.exec(silent.summaries)?.[0] }).toEqual({
        seed,
        culprit,
        said: expect.stringContaining(`transfer ${culprit} `),
      });
    }
  },
);

/** n1 has applied a transfer. n2's dump lists its half in `held`, separately from the balance. */
function heldBack(held: object[]): EventLine[] {
  const dump = (at: string, result: object): EventLine[] => [
    { v: 'client', k: 'invoke', node: 'harness', body: JSON.stringify({ do: 'dump', at }) },
    { v: 'client', k: 'ok', node: 'harness', body: JSON.stringify({ ...result, more: false }) },
  ];
  return [
    { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"pay","at":"n1","from":"a","to":"b","amount":3,"tx":"t1"}' },
    { v: 'client', k: 'ok', node: 'c1', body: '{"result":"applied","account":"a","version":1,"balance":7}' },
    { v: 'run', k: 'settled' },
    ...dump('n1', { accounts: [{ account: 'a', version: 1, balance: 7 }] }),
    ...dump('n2', { accounts: [{ account: 'b', version: 0, balance: 10 }], held }),
  ];
}

test('counts money that a node still holds for a transfer applied elsewhere', () => {
  const groups = { g1: { nodes: ['n1'], accounts: ['a'] }, g2: { nodes: ['n2'], accounts: ['b'] } };
  const spec = { ...minimalHeader().spec, postings: { post: 'post' } };
  const verdictFor = (held: object[]) =>
    runChecker(
      moneyConservation,
      historyFromEvents(
        { format: 2, spec, groups, accounts: { a: 10, b: 10 }, nodes: ['n1', 'n2'], clients: ['c1', 'harness'] },
        heldBack(held),
      ),
    );
  expect(verdictFor([{ tx: 't1', account: 'b', change: 3 }])).toMatchObject({ verdict: 'pass' });
  expect(verdictFor([]).violations[0]!.summary).toMatch(
    /^the final read of n2 .* Likely cause: transfer t1 \(amount 3, account a → b\) was never credited\.$/,
  );
});

test('names the transfer that explains a wrong balance even if the history has no messages', () => {
  const name = 'pass-transit-no-messages.jsonl';
  const text = readFileSync(join(PACKAGE_ROOT, 'checkers', 'money-conservation', 'testdata', name), 'utf8');
  const { violations } = runChecker(moneyConservation, parseHistory(Buffer.from(text.replace('14}', '18}')), name));
  expect(violations.map(({ summary }) => summary)).toEqual([
    expect.stringMatching(/Likely cause: transfer t1 \(amount 4, account n1 → n2\) was credited twice\.$/),
  ]);
});

/** Account a moves to the other cluster and back, and is debited after each move. */
function movedAndBack(lastVersion: number): EventLine[] {
  const post = (node: string, tx: string, account: string, change: number, version: number, balance: number) =>
    ({ v: 'node', k: 'post', node, body: JSON.stringify({ tx, account, change, version, balance }) }) as EventLine;
  const move = (node: string, tx: string, to: string, k = 'move'): EventLine => ({
    v: 'node',
    k,
    node,
    body: JSON.stringify({ tx, account: 'a', to }),
  });
  return [
    // Only planned, so not a move yet.
    move('n1', 'm1', 'g2', 'plan'),
    post('n1', 't1', 'a', -1, 1, 9),
    post('n2', 't1', 'b', 1, 1, 11),
    move('n1', 'm1', 'g2'),
    move('n2', 'm1', 'g2'),
    post('n2', 't2', 'a', -2, 2, 7),
    post('n2', 't2', 'b', 2, 2, 13),
    move('n2', 'm2', 'g1'),
    // A late report of the first move. The account has already moved back.
    move('n3', 'm1', 'g2'),
    post('n1', 't3', 'a', -3, lastVersion, 4),
    post('n2', 't3', 'b', 3, 3, 16),
    { v: 'run', k: 'settled' },
  ];
}

test('a moved account keeps its version and balance', () => {
  const groups = { g1: { nodes: ['n1'], accounts: ['a'] }, g2: { nodes: ['n2', 'n3'], accounts: ['b'] } };
  const spec = { ...minimalHeader().spec, postings: { post: 'post', move: 'move' } };
  const header: Partial<Header> = { format: 2, spec, groups, accounts: { a: 10, b: 10 }, nodes: ['n1', 'n2', 'n3'] };
  const verdictFor = (lastVersion: number) =>
    runChecker(moneyConservation, historyFromEvents(header, movedAndBack(lastVersion)));
  expect(verdictFor(3).violations).toEqual([]);
  expect(verdictFor(2).violations).toMatchObject([{ rule: 'balance', summary: expect.stringMatching(/version/) }]);
});
