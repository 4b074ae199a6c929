import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { reportedPostingsOf } from './postings.js';

const POST = { tx: 't', account: 'a', change: 1, version: 1, balance: 11 };

test.each([
  ['balance', true],
  ['tx', false],
  ['account', false],
  ['change', false],
  ['version', false],
])('a posting without its %s field is valid: %s', (field, isValid) => {
  const spec = { ...minimalHeader().spec, postings: { post: 'post' } };
  const body = JSON.stringify({ ...POST, [field]: undefined });
  const { all, malformed } = reportedPostingsOf(
    historyFromEvents({ spec }, [{ v: 'node', k: 'post', node: 'n1', body }]),
  );
  expect([all.length, malformed]).toEqual(isValid ? [1, -1] : [0, 0]);
});
