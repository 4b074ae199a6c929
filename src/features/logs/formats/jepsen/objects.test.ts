import { detectLogFormat, LOG_FORMATS } from '../../../../history/logs/read-log.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { OBJECT_OP, objectLogOf } from '../../../../history/object-log.js';
import { formatToken } from '../../../../history/transactions/tokens.js';

/** Imports a log and returns each operation as [key, operation, value, new value?, 'open'?]. */
function readObjectOperations(text: string, name = 'log.edn'): unknown[] {
  const source = createLogSource(Buffer.from(text), name);
  const log = objectLogOf(LOG_FORMATS[detectLogFormat(source)]!.read(source, {}))!;
  const operationNames = Object.keys(OBJECT_OP);
  const format = (token: number) => (Number.isNaN(token) ? null : formatToken(log.tokens, token));
  return Array.from({ length: log.count }, (_, i) => [
    format(log.keys[log.object[i]!]!),
    operationNames[log.operation[i]!],
    format(log.value[i]!),
    ...(Number.isNaN(log.newValue[i]!) ? [] : [format(log.newValue[i]!)]),
    ...(log.end[i]! < 0 ? ['open'] : []),
  ]);
}

const operation = (process: number, f: string, argument: string, type: string, result: string) =>
  `{:process ${process}, :type :invoke, :f :${f}, :value ${argument}}\n{:process ${process}, :type :${type}, :f :${f}, :value ${result}}`;

test('ignores failed register operations', () => {
  const lines = [
    operation(0, 'read', 'nil', 'ok', 'nil'),
    operation(0, 'write', '5', 'ok', '5'),
    operation(0, 'cas', '[5 6]', 'fail', '[5 6]'),
    operation(0, 'cas', '[5 7]', 'info', ':timed-out'),
    operation(1, 'read', 'nil', 'ok', '7'),
    '{:process 2, :type :invoke, :f :write, :value 8}',
  ];
  expect(readObjectOperations(lines.join('\n'))).toEqual([
    [null, 'read', null],
    [null, 'write', '5'],
    [null, 'cas', '5', '7', 'open'],
    [null, 'read', '7'],
    [null, 'write', '8', 'open'],
  ]);
});

test('reads jepsen.independent registers in EDN and JSON', () => {
  const edn = [
    operation(0, 'write', '[:a 5]', 'ok', '[:a 5]'),
    operation(0, 'cas', '[:b [5 6]]', 'ok', '[:b [5 6]]'),
  ].join('\n');
  const json = `[{"process":0,"type":"invoke","f":"cas","value":["b",[5,6]]},{"process":0,"type":"ok","f":"cas","value":["b",[5,6]]},
    {"process":0,"type":"invoke","f":"read","value":["b",null]},{"process":0,"type":"ok","f":"read","value":["b",6]}]`;
  expect(readObjectOperations(edn)).toEqual([
    [':a', 'write', '5'],
    [':b', 'cas', '5', '6'],
  ]);
  expect(readObjectOperations(json, 'log.json')).toEqual([
    ['b', 'cas', '5', '6'],
    ['b', 'read', '6'],
  ]);
});

test('reads lock operations without values and queue operations with values', () => {
  expect(readObjectOperations(operation(0, 'acquire', 'nil', 'ok', 'nil'))).toEqual([[null, 'acquire', null]]);
  expect(
    readObjectOperations(
      [operation(0, 'enqueue', '5', 'ok', '5'), operation(0, 'dequeue', 'nil', 'ok', '5')].join('\n'),
    ),
  ).toEqual([
    [null, 'enqueue', '5'],
    [null, 'dequeue', '5'],
  ]);
});

test("keeps nil reads and failed cas operations in Jepsen's console output", () => {
  const lines = ['0\t:invoke\t:read\tnil', '0  :ok  :read  nil', '1 :invoke :cas [1 2]', '1 :fail :cas [1 2]'];
  expect(readObjectOperations(lines.map((line) => `INFO  jepsen.util - ${line}`).join('\n'), 'etcd.log')).toEqual([
    [null, 'read', null],
    [null, 'failed-cas', '1', '2'],
  ]);
});

test.each([
  ['{:process 0, :type :invoke, :f :inc, :value 1}', '1:45: unsupported workload: a counter with :inc instead of :add'],
  ['0\t:invoke\t:write\t1\nhello', '2:1: invalid operation; expected a process, a type (:invoke, :ok, :fail or :info)'],
  ['0\t:invoke\t:read\tnil\n0\t:ok\t:read', '2:1: the last operation is truncated'],
  ['0\t:invoke\t:read\tnil\n0\t:ok\t:read\tni', '2:1: the last operation is truncated'],
  [operation(0, 'write', '5', 'ok', '5') + operation(0, 'cas', '5', 'ok', '5'), 'an [old new] pair for :cas'],
])('rejects %j', (text, message) => expect(() => readObjectOperations(text)).toThrow(message));
