import { historyFrom, minimalHeader } from '../../src/history/files/from-lines.js';
import { postingsOf } from './postings.js';

const POST = { tx: 't', account: 'a', change: 1, version: 1, balance: 11 };

test.each([
  ['balance', true],
  ['tx', false],
  ['account', false],
  ['change', false],
  ['version', false],
])('a post without its %s is one: %s', (field, isOne) => {
  const spec = { ...minimalHeader().spec, postings: { post: 'post' } };
  const body = JSON.stringify({ ...POST, [field]: undefined });
  const { all, malformed } = postingsOf(historyFrom({ spec }, [{ v: 'node', k: 'post', node: 'n1', body }]));
  expect([all.length, malformed]).toEqual(isOne ? [1, -1] : [0, 0]);
});
