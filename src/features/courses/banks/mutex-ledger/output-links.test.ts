import { checkAssignmentOutput } from '../../../../../test/campaigns/outputs.js';

const INPUT = 'transfer 1 2 1\ntransfer 2 3 2\ntransfer 3 1 3\nprint blockchain\n';
const TRANSFERS = ['Client 1 pays Client 2 $1', 'Client 2 pays Client 3 $2', 'Client 3 pays Client 1 $3'];

type Layout = (blocks: [transfer: string, prev: string, hash: string][]) => string[];

const oneLine: Layout = (blocks) => blocks.map(([transfer, prev, hash]) => `${transfer}, prev ${prev}, hash ${hash}`);

const toHash = (digit: string) => (digit === '0' ? digit.repeat(64) : `7${digit}`.repeat(32));

/** Each digit of `prevs` stands for a hash. So does each of `hashes`. */
function check(layout: Layout, prevs: string, hashes = 'abc'): string {
  const chain = layout(TRANSFERS.map((transfer, i) => [transfer, toHash(prevs[i]), toHash(hashes[i])]));
  const output = `${'Transaction SUCCESS!\n'.repeat(3)}Blockchain:\n${chain.join('\n')}\n`;
  return checkAssignmentOutput('mutex-ledger', INPUT, output).verdict;
}

describe.each<[string, Layout]>([
  ['one line for each block', oneLine],
  ['the newest block first', (blocks) => oneLine(blocks.toReversed())],
  ['shortened hashes', (blocks) => oneLine(blocks.map(([transfer, prev, hash]) => [transfer, prev.slice(0, 8), hash]))],
  [
    'several lines for each block',
    (blocks) => blocks.flatMap(([transfer, prev, hash]) => [`Previous hash: ${prev}`, transfer, `Hash: ${hash}`]),
  ],
])('a chain with %s', (_, layout) => {
  test.each([
    ['passes if its links hold', '0ab', 'pass'],
    ['fails if one link is broken', '0ad', 'fail'],
    ['fails if no block refers to another', '000', 'fail'],
    ['fails if each block refers to itself', 'abc', 'fail'],
    ['fails if a block refers to the one before its predecessor', '0da', 'fail'],
    ['passes if its links are other hashes than the printed ones', '0de', 'pass'],
  ])('%s', (_title, prevs, verdict) => {
    expect(check(layout, prevs)).toBe(verdict);
  });
});

test('the zeros of a shortened proof of work are no link to the first block', () => {
  const proofs: Layout = (blocks) => oneLine(blocks.map(([transfer, prev]) => [transfer, prev, '0000...7f']));
  expect(check(proofs, '0de')).toBe('pass');
});

test('a chain fails if its links form a cycle', () => {
  expect(check(oneLine, 'cab')).toBe('fail');
});

test('a chain fails if different blocks have one hash, unless that is shortened', () => {
  const shortened: Layout = (blocks) =>
    oneLine(blocks.map(([transfer, prev, hash]) => [transfer, prev.slice(0, 6), hash.slice(0, 6)]));
  expect([check(oneLine, '0aa', 'aaa'), check(shortened, '0aa', 'aaa')]).toEqual(['fail', 'pass']);
});
