import { createHash } from 'node:crypto';
import { blockHash, GENESIS_HASH, HASH_PROFILES } from './block-hash.js';

const block = { height: 1, prev: GENESIS_HASH, from: 'c1', to: 'é', amount: 12, tx: 'c1-1' };

test('the netstring profile prefixes each field with its length in bytes', () => {
  const bytes = `1:1,64:${GENESIS_HASH},2:c1,2:é,2:12,4:c1-1,`;
  expect(HASH_PROFILES.netstring!(block)).toBe(bytes);
  expect(blockHash('netstring', block)).toBe(createHash('sha256').update(bytes).digest('hex'));
});

test('the concatenation profile can give different blocks the same hash', () => {
  expect(HASH_PROFILES.concatenation!(block)).toBe(`c1é12${GENESIS_HASH}`);
  const other = { ...block, to: 'é1', amount: 2 };
  expect(blockHash('concatenation', other)).toBe(blockHash('concatenation', block));
  expect(blockHash('netstring', other)).not.toBe(blockHash('netstring', block));
});

test('rejects an unknown profile', () => {
  expect(() => blockHash('toString', block)).toThrow('unknown hash profile "toString"');
});
