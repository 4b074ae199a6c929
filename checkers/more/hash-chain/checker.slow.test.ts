import * as fc from 'fast-check';
import { blockHash, GENESIS_HASH, type LedgerBlock } from '../../../src/history/block-hash.js';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { replicaAgreement } from '../replica-agreement/checker.js';
import { hashChain } from './checker.js';

const SPEC = {
  ...minimalHeader().spec,
  hashChain: { append: 'block', profile: 'netstring' },
} as const;

function makeBlock(height: number, prev: string, amount: number): LedgerBlock {
  const block = { height, prev, from: 'a', to: 'b', amount, tx: `t${height}-${amount}` };
  return { ...block, hash: blockHash('netstring', block) };
}

/** Appends a block to a ledger: usually a valid block on one of two forks, and occasionally an invalid one. */
function extend(ledger: LedgerBlock[], [branch, bug]: [number, number]): void {
  const last = ledger.at(-1);
  const correct = makeBlock((last?.height ?? 0) + 1, last?.hash ?? GENESIS_HASH, 1 + branch);
  if (bug === 1) ledger.push({ ...correct, amount: 7 });
  else if (bug === 2) ledger.push(makeBlock(correct.height + 1, correct.prev, 1));
  else if (bug === 3) ledger.push(makeBlock(correct.height, 'f'.repeat(64), 1));
  else if (bug === 4 && last !== undefined) ledger.push(last);
  else ledger.push(correct);
}

/** The definition: block i has height i, links to block i - 1 (or to the genesis hash), and matches its hash. */
function isChain(ledger: readonly LedgerBlock[]): boolean {
  return ledger.every(
    (block, i) =>
      block.height === i + 1 &&
      block.prev === (i === 0 ? GENESIS_HASH : ledger[i - 1]!.hash) &&
      block.hash === blockHash('netstring', block),
  );
}

function historyOf(ledgers: LedgerBlock[][]) {
  const lines: EventLine[] = [];
  const longest = Math.max(...ledgers.map((ledger) => ledger.length));
  for (let i = 0; i < longest; i++) {
    ledgers.forEach((ledger, node) => {
      const body = ledger[i] && JSON.stringify({ kind: 'block', ...ledger[i] });
      if (body !== undefined) lines.push({ v: 'node', k: 'block', node: `n${node + 1}`, body });
    });
  }
  return historyFromEvents({ spec: SPEC as never, nodes: ['n1', 'n2', 'n3'], clients: [] }, lines);
}

const growth = (bugKinds: number) =>
  fc.array(
    fc.array(
      fc.tuple(
        fc.oneof({ weight: 6, arbitrary: fc.constant(0) }, fc.nat(1)),
        fc.oneof({ weight: 12, arbitrary: fc.constant(0) }, fc.nat(bugKinds)),
      ),
      { maxLength: 5 },
    ),
    { minLength: 3, maxLength: 3 },
  );

test('accepts exactly the ledgers that are valid hash chains', async () => {
  let invalid = 0;
  await fc.assert(
    fc.property(growth(4), (growths) => {
      const ledgers = growths.map((steps) => {
        const ledger: LedgerBlock[] = [];
        for (const step of steps) extend(ledger, step);
        return ledger;
      });
      const expected = ledgers.every(isChain);
      invalid += Number(!expected);
      expect(hashChain.check(historyOf(ledgers), {}).violations.length === 0).toBe(expected);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(invalid > 100 && invalid < 900).toBe(true);
});

test('replica-agreement reports a fork exactly when neither ledger is a prefix of the other', async () => {
  let forked = 0;
  await fc.assert(
    fc.property(growth(0), (growths) => {
      const ledgers = growths.map((steps) => {
        const ledger: LedgerBlock[] = [];
        for (const step of steps) extend(ledger, step);
        return ledger;
      });
      const isPrefix = (a: LedgerBlock[], b: LedgerBlock[]) =>
        a.length > b.length || a.every(({ hash }, i) => hash === b[i]!.hash);
      const expected = ledgers.every((a) => ledgers.every((b) => isPrefix(a, b)));
      forked += Number(!expected);
      const { violations } = replicaAgreement.check(historyOf(ledgers), {});
      expect(violations.every(({ rule }) => rule === 'fork')).toBe(true);
      expect(violations.length === 0).toBe(expected);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(forked > 100 && forked < 900).toBe(true);
});
