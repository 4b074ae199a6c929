import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { accountSumsOf, findUnreachableBalance } from './account-sums.js';

test('one optional transfer gives two balances, and none between them', () => {
  const spec = { ...minimalHeader().spec, open: true, totals: { read: 'read', transfer: 'transfer' } };
  const history = historyFromEvents({ spec, accounts: { a: 10, b: 10 } }, [
    { v: 'client', k: 'invoke', node: 'c1', op: 1, body: '{"do":"transfer","from":"a","to":"b","amount":3}' },
  ]);
  const explain = (balance: number) =>
    findUnreachableBalance(accountSumsOf(history), { account: 'a', min: balance, max: balance }, 1);
  expect([7, 8, 10].map(explain)).toEqual([undefined, 'either 10 or 7', undefined]);
});
