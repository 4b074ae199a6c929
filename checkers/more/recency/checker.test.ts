import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { runChecker } from '../../verdict/run-checker.js';
import { recency } from './checker.js';

test.each([
  ['read', ['latest']],
  ['refused', []],
])('an old version in the result "%s" violates %j', (result, rules) => {
  const spec = { ...minimalHeader().spec, recency: { latest: ['newest'], ownWrites: [] } };
  const results = [
    { result: 'read', version: 1, balance: 9 },
    { result, version: 0, balance: 10 },
  ];
  const history = historyFromEvents(
    { spec, accounts: { a: 10 } },
    results.flatMap((body, i) => [
      { v: 'client', k: 'invoke', node: 'c1', op: i + 1, body: '{"do":"newest","account":"a"}' },
      { v: 'client', k: 'ok', node: 'c1', op: i + 1, body: JSON.stringify({ ...body, account: 'a' }) },
    ]),
  );
  expect(runChecker(recency, history).violations.map(({ rule }) => rule)).toEqual(rules);
});
