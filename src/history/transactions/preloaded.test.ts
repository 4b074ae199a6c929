import { readJepsen } from '../import/jepsen/read.js';
import { createLogSource } from '../import/source.js';
import { transactionsOf } from './from-history.js';
import type { Transactions } from './model.js';
import { assumePreloaded } from './preloaded.js';

const ok = (value: string, process: number) => `{:process ${process} :type :ok :f :txn :value [${value}]}`;

function preloaded(...values: string[]) {
  const text = values.map(ok).join('\n');
  const log = transactionsOf(readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, { preloaded: false }));
  const start = assumePreloaded(log as Transactions);
  return start && { ...start, found: [...start.log.version] };
}

test.each([
  ['a register, before and after it was written', ['[:r :x 700] [:w :x 1]', '[:r :x 1]'], ':x = 700', [-1, 1, 1]],
  ['a list that goes on', ['[:r :x [7 8]] [:append :x 1]', '[:r :x [7 8 1]]'], ':x = [7 8]', [-1, 2, 2]],
])('%s', (_, values, example, found) => {
  expect(preloaded(...values)).toMatchObject({ example, found });
});

test.each([
  ['nothing that nobody wrote', ['[:w :x 1]', '[:r :x 1]']],
  ['a register that held two things', ['[:r :x 700]', '[:r :x 800]']],
  ['a register that held something, and nothing', ['[:r :x 700]', '[:r :x nil]']],
  ['a list that began in two ways', ['[:r :x [7 8]] [:append :y 1]', '[:r :x [7]]']],
  ['a list with something strange behind what was appended', ['[:append :x 1]', '[:r :x [1 7]]']],
])('not: %s', (_, values) => {
  expect(preloaded(...values)).toBeUndefined();
});

test('of several keys, those that may have held something', () => {
  const start = preloaded('[:r :x 700] [:r :y 1]', '[:r :y 2] [:r :z 3]');
  expect(start).toMatchObject({ example: ':x = 700', found: [-1, 1, 2, -1] });
});
