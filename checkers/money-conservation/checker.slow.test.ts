import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { GENESIS_HASH } from '../../src/history/block-hash.js';
import type { EventLine } from '../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runChecker } from '../verdict/run-checker.js';
import { moneyConservation } from './checker.js';

const SPEC = {
  ...minimalHeader().spec,
  hashChain: { append: 'block', profile: 'netstring' },
} as const;

const ACCOUNTS: Record<string, number> = { a: 5, b: 5, c: 5 };
const NAMES = Object.keys(ACCOUNTS);

interface Transfer {
  from: string;
  to: string;
  amount: number;
}

/** Naively computes an account's balance after the first `version` transfers that involve it. */
function balanceAfter(transfers: readonly Transfer[], account: string, version: number): number | undefined {
  const touching = transfers.filter(({ from, to }) => from === account || to === account);
  if (version > touching.length) return undefined;
  return touching
    .slice(0, version)
    .reduce((sum, t) => sum + (t.to === account ? t.amount : -t.amount), ACCOUNTS[account]!);
}

const step = fc.record({
  from: fc.nat(2),
  hop: fc.integer({ min: 1, max: 2 }),
  amount: fc.integer({ min: 1, max: 4 }),
  reads: fc.boolean(),
  account: fc.nat(2),
  lag: fc.nat(1),
  error: fc.oneof({ weight: 15, arbitrary: fc.constant(0) }, fc.integer({ min: -1, max: 1 })),
});

test('passes exactly if a naive replay finds every balance correct and none negative', async () => {
  let invalidRuns = 0;
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 10 }), (steps) => {
      const transfers: Transfer[] = [];
      const lines: EventLine[] = [];
      let isValid = true;
      for (const { from, hop, amount, reads, account, lag, error } of steps) {
        const name = NAMES[account]!;
        if (reads) {
          const touched = transfers.filter((t) => t.from === name || t.to === name).length;
          const version = Math.max(0, touched - lag);
          const balance = balanceAfter(transfers, name, version)! + error;
          lines.push({
            v: 'client',
            k: 'invoke',
            node: 'c1',
            body: JSON.stringify({ do: 'balance', at: 'n1', account: name }),
          });
          lines.push({
            v: 'client',
            k: 'ok',
            node: 'c1',
            body: JSON.stringify({ result: 'read', account: name, version, balance }),
          });
          // n1 reports all its blocks before each read, so an older version is stale.
          isValid &&= error === 0 && version === touched;
        } else {
          const transfer = { from: NAMES[from]!, to: NAMES[(from + hop) % 3]!, amount };
          const touched = transfers.push(transfer);
          const held = balanceAfter(
            transfers,
            transfer.from,
            transfers.filter((t) => t.from === transfer.from || t.to === transfer.from).length,
          )!;
          isValid &&= held >= 0;
          const block = {
            kind: 'block',
            height: touched,
            prev: GENESIS_HASH,
            hash: `${touched}`,
            ...transfer,
            tx: `t${touched}`,
          };
          lines.push({ v: 'node', k: 'block', node: 'n1', body: JSON.stringify(block) });
        }
      }
      invalidRuns += Number(!isValid);
      const history = historyFromEvents({ spec: SPEC as never, accounts: ACCOUNTS, nodes: ['n1'], clients: ['c1'] }, [
        { v: 'node', k: 'noted', node: 'n1' },
        ...lines,
      ]);
      expect(moneyConservation.check(history, {}).violations.length === 0).toBe(isValid);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(invalidRuns > 100 && invalidRuns < 900).toBe(true);
});

test('names the transfer that explains a wrong balance, with its events', () => {
  const name = 'fail-balance-credited-twice.jsonl';
  const file = join(PACKAGE_ROOT, 'checkers/money-conservation/testdata', name);
  const verdict = runChecker(moneyConservation, parseHistory(readFileSync(file), name));
  expect(verdict.violations).toEqual([
    {
      rule: 'balance',
      summary:
        'the final read of n2 returned balance 18 for account n2 at version 1. Expected 14, based on the reported transfers. Likely cause: transfer c1-1 (amount 4, account n1 → n2) was credited twice.',
      accounts: ['n2'],
      cause: { text: 'transfer c1-1 (amount 4, account n1 → n2) was credited twice', isLikely: true, offset: 116 },
      vantage: 'node',
      events: [4, 9],
      steps: [
        { why: 'transfer c1-1 (amount 4, account n1 → n2) is a credit of 4', events: [4] },
        { why: 'n2 returns balance 18 instead of 14 for account n2', events: [9] },
      ],
    },
  ]);
});
