import { readJepsen } from '../../features/logs/formats/jepsen/read.js';
import { createLogSource } from '../logs/source.js';
import { transactionsOf } from './from-history.js';
import type { Transactions } from './model.js';
import { assumePreloaded } from './preloaded.js';

const ok = (value: string, process: number) => `{:process ${process} :type :ok :f :txn :value [${value}]}`;

function preloaded(...values: string[]) {
  const text = values.map(ok).join('\n');
  const log = transactionsOf(readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, { preloaded: false }));
  const result = assumePreloaded(log as Transactions);
  return result && { ...result, found: [...result.log.version] };
}

test.each([
  ['a register that is later overwritten', ['[:r :x 700] [:w :x 1]', '[:r :x 1]'], ':x = 700', [-1, 1, 1]],
  ['a list that is later appended to', ['[:r :x [7 8]] [:append :x 1]', '[:r :x [7 8 1]]'], ':x = [7 8]', [-1, 2, 2]],
])('infers the initial value of %s', (_, values, example, found) => {
  expect(preloaded(...values)).toMatchObject({ example, found });
});

test.each([
  ['every value read was written', ['[:w :x 1]', '[:r :x 1]']],
  ['a register has two unwritten values', ['[:r :x 700]', '[:r :x 800]']],
  ['a register is read as both an unwritten value and nil', ['[:r :x 700]', '[:r :x nil]']],
  ['a list has two different unwritten prefixes', ['[:r :x [7 8]] [:append :y 1]', '[:r :x [7]]']],
  ['an unwritten element follows an appended one', ['[:append :x 1]', '[:r :x [1 7]]']],
])('infers nothing if %s', (_, values) => {
  expect(preloaded(...values)).toBeUndefined();
});

test('infers initial values only for the keys whose reads agree', () => {
  const result = preloaded('[:r :x 700] [:r :y 1]', '[:r :y 2] [:r :z 3]');
  expect(result).toMatchObject({ example: ':x = 700', found: [-1, 1, 2, -1] });
});
