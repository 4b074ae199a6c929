import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { detectLogFormat, LOG_FORMATS } from '../../../src/history/logs/read-log.js';
import { createLogSource } from '../../../src/history/logs/source.js';
import { runChecker } from '../../verdict/run-checker.js';
import { linearizability } from './checker.js';

/**
 * Expands `0 write 5 ok 5` (process, function, argument, outcome, result) into an invocation line and a completion
 * line.
 */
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
    LOG_FORMATS[detectLogFormat(source)]!.read(source, { preloaded: true }),
    options,
  );
  return [verdict, violations[0]?.summary ?? why].filter((part) => part !== undefined).join(': ');
}

test('names a failed write only if nothing else wrote the value that was read', () => {
  const operations = ['0 write 1 ok 1', '1 write 2 fail 2', '0 read nil ok 2'];
  expect(checkLog(toEdn(...operations))).toMatch(/^fail.*A write of 2 by p1 was reported as failed/);
  expect(checkLog(toEdn('0 write 2 ok 2', ...operations))).toMatch(/^fail.*had been overwritten\.$/);
});

const twoEnqueues = ['0 enqueue 1 ok 1', '0 enqueue 2 ok 2'];

test.each<[string, string, string, object?]>([
  [
    'a dequeue that timed out may have removed a value',
    toEdn(...twoEnqueues, '1 dequeue nil info nil', '0 dequeue nil ok 2'),
    'pass',
  ],
  [
    'a dequeue that never completed may have removed a value',
    toEdn(...twoEnqueues, '1 dequeue nil', '0 dequeue nil ok 2'),
    'pass',
  ],
  [
    'a failed dequeue removes nothing',
    toEdn(...twoEnqueues, '1 dequeue nil fail nil', '0 dequeue nil ok 2'),
    'fail: p0 dequeues 2, but 1 was enqueued earlier and was still in the queue.',
  ],
  ['a register that is only read may have any initial value', toEdn('0 read nil ok 9', '1 read nil ok 9'), 'pass'],
  [
    'a register must not change without a write',
    toEdn('0 read nil ok 9', '1 read nil ok 3'),
    'fail: p1 reads 3, but the register was 9.',
  ],
  [
    'the initial value may be written again',
    toEdn('0 read nil ok 0', '0 write 5 ok 5', '0 write 0 ok 0', '1 read nil ok 0'),
    'pass',
  ],
  [
    'the initial value must not return before it is written again',
    toEdn('0 read nil ok 0', '0 write 5 ok 5', '1 read nil ok 0', '0 write 0 ok 0'),
    'fail: p1 reads 0, but the register was 5.',
  ],
  [
    'indeterminate writes do not explain a value that was never written',
    toEdn('0 write 1 info 1', '2 cas [1,2] info nil', '3 write 1 ok 1', '4 cas [1,3] info nil', '1 read nil ok 9'),
    'fail: p1 reads 9, but the register was 1.',
  ],
  [
    'a transaction must read several registers atomically',
    toEdn(
      '0 txn [[:w,:x,1],[:w,:y,1]] ok [[:w :x 1] [:w :y 1]]',
      '1 txn [[:r,:x,nil],[:r,:y,nil]] ok [[:r :x 1] [:r :y nil]]',
    ),
    "fail: p1's transaction 1 observed the write of :x by p0's transaction 1, but missed the same transaction's write of :y.",
    { model: 'multi-register' },
  ],
  [
    'a transaction may read an indeterminate write',
    toEdn('0 txn [[:w,:x,1]] info nil', '1 txn [[:r,:x,nil],[:w,:y,2]] ok [[:r :x 1] [:w :y 2]]'),
    'pass',
    { model: 'multi-register' },
  ],
])('%s', (_, log, expected, options = {}) => expect(checkLog(log, options)).toBe(expected));

test('a single result of a bank that could not be parsed makes the verdict unknown', () => {
  const results = [{ result: 'read', account: 'a', balance: 10 }, { unread: 'line 2 is not a balance' }];
  const history = historyFromEvents(
    { host: 'import', accounts: { a: 10 } },
    results.flatMap((result, i) => [
      { v: 'client', k: 'invoke', node: 'c1', op: i + 1, body: JSON.stringify({ do: 'balance', account: 'a' }) },
      { v: 'client', k: 'ok', node: 'c1', op: i + 1, body: JSON.stringify(result) },
    ]),
  );
  expect(runChecker(linearizability, history, { model: 'bank' })).toMatchObject({
    verdict: 'unknown',
    why: expect.stringContaining('line 2 is not a balance'),
  });
});

test('a drain gets no certificate, because its dequeues share one invocation', () => {
  const certificateOf = (...operations: string[]) => {
    const source = createLogSource(Buffer.from(toEdn(...twoEnqueues, ...operations)), 'log.edn');
    return linearizability.check(LOG_FORMATS[detectLogFormat(source)]!.read(source, { preloaded: true }), {})
      .certificate;
  };
  expect(certificateOf('0 dequeue nil ok 1', '0 dequeue nil ok 2')).toBeDefined();
  expect(certificateOf('0 dequeue nil ok 1', '0 drain nil ok [2]')).toBeUndefined();
});

test('a drain must list the values in the order of their enqueues', () => {
  expect(checkLog(toEdn(...twoEnqueues, '0 drain nil ok [2 1]'))).toMatch(/^fail: .*1 was enqueued earlier/);
});

test('a recorded read may miss a write that overlaps it, but not one that precedes it', () => {
  const write = { v: 'client', k: 'invoke', node: 'c1', op: 1, body: '{"do":"write","value":1}' } as const;
  const written = { ...write, k: 'ok', body: '{}' } as const;
  const read = { ...write, node: 'c2', body: '{"do":"read"}' } as const;
  const missed = { ...read, k: 'ok', body: '{"value":null}' } as const;
  const spec = { ...minimalHeader().spec, open: true };
  const verdicts = [
    [write, read, written, missed],
    [write, written, read, missed],
  ].map((events) => runChecker(linearizability, historyFromEvents({ spec }, events), { model: 'register' }).verdict);
  expect(verdicts).toEqual(['pass', 'fail']);
});
