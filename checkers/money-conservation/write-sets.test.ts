import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import type { EventLine } from '../../src/history/event.js';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { BRANCH_BANK_SPEC } from '../../test/support/checkers/branch-bank-spec.js';
import { moneyConservation } from './checker.js';

const NODES = ['n1', 'n2'];
const INITIAL = 10;

const choice = fc.record({
  at: fc.nat(1),
  action: fc.nat(5),
  amount: fc.integer({ min: 1, max: 9 }),
  lacks: fc.oneof({ weight: 3, arbitrary: fc.constant(99) }, fc.nat(5)),
  error: fc.oneof({ weight: 6, arbitrary: fc.constant(0) }, fc.constantFrom(-1, 1)),
});

test('passes exactly if each balance is the sum of its writes and each withdrawal had enough funds', async () => {
  let invalidRuns = 0;
  const runs = 600;
  await fc.assert(
    fc.property(fc.array(choice, { minLength: 2, maxLength: 10 }), (choices) => {
      const writes: { id: [string, number]; change: number }[] = [];
      const lines: EventLine[] = [];
      let isValid = true;
      /** For each node: the longest prefix of each stream that it has exposed. */
      const shown: Record<string, Record<string, number>> = { n1: {}, n2: {} };
      const observe = (node: string, { seen }: ReturnType<typeof encodeWriteSet>) => {
        for (const by of NODES) {
          isValid &&= (seen[by] ?? 0) >= (shown[node]![by] ?? 0);
          shown[node]![by] = Math.max(shown[node]![by] ?? 0, seen[by] ?? 0);
        }
      };
      for (const [n, { at, action, amount, lacks, error }] of choices.entries()) {
        const node = NODES[at]!;
        // A node has all its own writes, and usually those of the other node.
        const set = writes.filter(({ id: [by, seq] }) => by === node || seq % 6 !== lacks);
        const held = set.reduce((sum, { change }) => sum + change, INITIAL);
        const kind = action < 2 ? 'query' : action < 4 ? 'deposit' : 'withdraw';
        const tx = `t${n}`;
        const isRefused = kind === 'withdraw' && held - error < amount;
        const body = { do: kind, at: node, ...(kind !== 'query' && { amount, tx }) };
        lines.push({ v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify(body) });
        if (kind === 'query' || isRefused) {
          isValid &&= error === 0;
          observe(node, encodeWriteSet(set));
          const result = {
            result: isRefused ? 'refused' : 'read',
            account: 'bank',
            balance: held + error,
            ...encodeWriteSet(set),
          };
          lines.push({ v: 'client', k: 'ok', node: 'c1', body: JSON.stringify(result) });
          continue;
        }
        const change = kind === 'deposit' ? amount : -amount;
        const seq = writes.filter(({ id: [by] }) => by === node).length + 1;
        const write = { id: [node, seq] as [string, number], change };
        writes.push(write);
        set.push(write);
        const balance = held + change;
        isValid &&= balance >= 0 || change > 0;
        observe(node, encodeWriteSet(set));
        const result = { result: 'applied', account: 'bank', write: write.id, balance, ...encodeWriteSet(set) };
        lines.push({ v: 'client', k: 'ok', node: 'c1', body: JSON.stringify(result) });
      }
      invalidRuns += Number(!isValid);
      const header = { spec: BRANCH_BANK_SPEC as never, accounts: { bank: INITIAL }, nodes: NODES, clients: ['c1'] };
      const { violations, unjudged } = moneyConservation.check(historyFromEvents(header, lines), {});
      expect({ inOrder: violations.length === 0, unjudged }).toEqual({ inOrder: isValid, unjudged: [] });
    }),
    { seed: 1, numRuns: runs },
  );
  expect(invalidRuns > runs * 0.1 && invalidRuns < runs * 0.9).toBe(true);
});

function encodeWriteSet(set: readonly { id: [string, number] }[]) {
  const seen: Record<string, number> = {};
  const also: [string, number][] = [];
  for (const node of NODES) {
    const numbers = set.filter(({ id: [by] }) => by === node).map(({ id: [, seq] }) => seq);
    while (numbers.includes((seen[node] ?? 0) + 1)) seen[node] = (seen[node] ?? 0) + 1;
    for (const seq of numbers) if (seq > (seen[node] ?? 0)) also.push([node, seq]);
  }
  return { seen, ...(also.length > 0 && { also }) };
}

test('a replica overdrawn by concurrent withdrawals gives a warning, or a violation in strict mode', () => {
  const name = 'pass-overdrawn-replica-not-strict.jsonl';
  const file = join(PACKAGE_ROOT, 'checkers/money-conservation/testdata', name);
  const history = parseHistory(readFileSync(file), name);
  const message = "n1's replica of account bank fell to -200";
  const cause = 'withdrawals at different nodes each had enough funds, but together they overdrew the account';
  expect(moneyConservation.check(history, {}).warnings).toEqual([`${message} (event 5): ${cause}`]);
  expect(moneyConservation.check(history, { strict: true }).violations).toEqual([
    {
      rule: 'overdrawn-replica',
      accounts: ['bank'],
      cause: { text: cause, isLikely: false, offset: `${message}. `.length },
      summary: `${message}. Cause: ${cause}.`,
      vantage: 'client',
      events: [5],
      steps: [{ why: 'n1 shows balance -200', events: [5] }],
    },
  ]);
});

test.each([
  [
    'fail-balance-write-set-lacks',
    "n2 returned balance 400 for account bank. Expected 570, based on the writes in its write set. Likely cause: c1's deposit c1-3 (amount 170) was never credited.",
  ],
  [
    'fail-balance-write-set-wrong-way',
    "n2 returned balance 470 for account bank. Expected 330, based on the writes in its write set. Likely cause: c1's withdrawal c1-3 (amount 70) was credited instead of debited.",
  ],
])('names the write that explains the wrong balance in %s', (name, summary) => {
  const file = join(PACKAGE_ROOT, 'checkers/money-conservation/testdata', `${name}.jsonl`);
  const { violations } = moneyConservation.check(parseHistory(readFileSync(file), name), {});
  expect(violations.map((violation) => violation.summary)).toEqual([summary]);
});
