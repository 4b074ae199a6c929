import { detectLogFormat, LOG_FORMATS } from '../../src/history/import/formats.js';
import { createLogSource } from '../../src/history/import/source.js';
import { runChecker } from '../core/run-checker.js';
import { linearizability } from './checker.js';

/** `0 write 5 ok 5` as two lines of a log: who, what, the value asked with, how it ended, and what was told. */
function toEdn(...operations: string[]): string {
  return operations
    .map((operation) => {
      const [process, f, request, type, ...result] = operation.split(' ');
      const invocation = `{:process ${process}, :type :invoke, :f :${f}, :value ${request}}`;
      return type === undefined
        ? invocation
        : `${invocation}\n{:process ${process}, :type :${type}, :f :${f}, :value ${result.join(' ')}}`;
    })
    .join('\n');
}

function checkLog(text: string, options = {}): string {
  const source = createLogSource(Buffer.from(text), 'log.edn');
  const { verdict, violations, why } = runChecker(
    linearizability,
    LOG_FORMATS[detectLogFormat(source)]!.read(source, {}),
    options,
  );
  return [verdict, violations[0]?.summary ?? why].filter((operation) => operation !== undefined).join(': ');
}

const twoEnqueues = ['0 enqueue 1 ok 1', '0 enqueue 2 ok 2'];
const transfer = '0 transfer {:from,0,:to,1,:amount,1} ok nil';

test.each<[string, string, string, object?]>([
  [
    'a dequeue without an answer may have taken what nobody finds',
    toEdn(...twoEnqueues, '1 dequeue nil info nil', '0 dequeue nil ok 2'),
    'pass',
  ],
  ['one that never ended may have, too', toEdn(...twoEnqueues, '1 dequeue nil', '0 dequeue nil ok 2'), 'pass'],
  [
    'one that failed has not',
    toEdn(...twoEnqueues, '1 dequeue nil fail nil', '0 dequeue nil ok 2'),
    'fail: p0 dequeues 2, and the queue was [1, 2]',
  ],
  ['a register of which all is read', toEdn('0 read nil ok 9', '1 read nil ok 9'), 'pass'],
  [
    'a register that is another one though nobody writes',
    toEdn('0 read nil ok 9', '1 read nil ok 3'),
    'fail: p1 reads 3, and the register was 9',
  ],
  [
    'the start is written again later',
    toEdn('0 read nil ok 0', '0 write 5 ok 5', '0 write 0 ok 0', '1 read nil ok 0'),
    'pass',
  ],
  [
    'the start comes back though nobody writes it',
    toEdn('0 read nil ok 0', '0 write 5 ok 5', '1 read nil ok 0', '0 write 0 ok 0'),
    'fail: p1 reads 0, and the register was 5',
  ],
  [
    'what nobody ever writes, though much else is open',
    toEdn('0 write 1 info 1', '2 cas [1,2] info nil', '3 write 1 ok 1', '4 cas [1,3] info nil', '1 read nil ok 9'),
    'fail: p1 reads 9, and the register was 1',
  ],
  [
    'registers that a transaction reads together',
    toEdn(
      '0 txn [[:w,:x,1],[:w,:y,1]] ok [[:w :x 1] [:w :y 1]]',
      '1 txn [[:r,:x,nil],[:r,:y,nil]] ok [[:r :x 1] [:r :y nil]]',
    ),
    "fail: p1's transaction 1 saw what p0's transaction 1 wrote to :x, but not what it wrote to :y",
    { model: 'multi-register' },
  ],
  [
    'one of them written meanwhile',
    toEdn('0 txn [[:w,:x,1]] info nil', '1 txn [[:r,:x,nil],[:w,:y,2]] ok [[:r :x 1] [:w :y 2]]'),
    'pass',
    { model: 'multi-register' },
  ],
  [
    'nobody has read what accounts hold',
    toEdn(transfer),
    'unknown: nobody was told what 0, 1 held at one moment, so that no payment can be right or wrong',
    { model: 'bank' },
  ],
  [
    'a bank whose log begins with its only read',
    toEdn('0 read nil ok {0 1, 1 0}', transfer),
    'pass',
    { model: 'bank' },
  ],
  [
    'an account that would have begun below zero',
    toEdn('0 transfer {:from,1,:to,0,:amount,1} ok nil', '0 read nil ok {0 0, 1 1}'),
    'fail: somebody finds 0=0, 1=1 although, by the payments before, 0 would have begun with -1',
    { model: 'bank' },
  ],
  [
    'more payments beside the first read than are tried, of which the last had been made',
    toEdn(
      ...Array.from({ length: 12 }, (_, k) => `${k + 2} transfer {:from,0,:to,1,:amount,100} info nil`),
      '1 transfer {:from,0,:to,1,:amount,1}',
      '0 read nil ok {0 4, 1 6}',
    ).concat('\n{:process 1, :type :ok, :f :transfer, :value nil}\n', toEdn('0 read nil ok {0 4, 1 6}')),
    'unknown: 13 payments went on beside the first read of all accounts, too many to say what these held at the start',
    { model: 'bank' },
  ],
])('%s', (_, log, expected, options = {}) => expect(checkLog(log, options)).toBe(expected));
