import { OBJECT_OP, objectLogOf } from '../../object-log.js';
import { formatToken } from '../../transactions/tokens.js';
import { detectLogFormat, LOG_FORMATS } from '../formats.js';
import { createLogSource } from '../source.js';

/** What was made of a log's operations: object, what was done, values, and whether it ended. */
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

test('a register: what failed has not happened, and nil tells nothing', () => {
  const lines = [
    operation(0, 'read', 'nil', 'ok', 'nil'),
    operation(0, 'write', '5', 'ok', '5'),
    operation(0, 'cas', '[5 6]', 'fail', '[5 6]'),
    operation(0, 'cas', '[5 7]', 'info', ':timed-out'),
    operation(1, 'read', 'nil', 'ok', '7'),
    '{:process 2, :type :invoke, :f :write, :value 8}',
  ];
  expect(readObjectOperations(lines.join('\n'))).toEqual([
    [null, 'write', '5'],
    [null, 'cas', '5', '7', 'open'],
    [null, 'read', '7'],
    [null, 'write', '8', 'open'],
  ]);
});

test('registers of jepsen.independent, in either notation', () => {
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

test('locks and queues, with or without values', () => {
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

test('what Jepsen writes on the screen says exactly what was found', () => {
  const lines = ['0\t:invoke\t:read\tnil', '0  :ok  :read  nil', '1 :invoke :cas [1 2]', '1 :fail :cas [1 2]'];
  expect(readObjectOperations(lines.map((line) => `INFO  jepsen.util - ${line}`).join('\n'), 'etcd.log')).toEqual([
    [null, 'read', null],
    [null, 'failed-cas', '1', '2'],
  ]);
});

test.each([
  [
    '{:process 0, :type :invoke, :f :add, :value 1}',
    '1:45: this is the workload of a set or a counter, which is not judged',
  ],
  ['0\t:invoke\t:write\t1\nhello', '2:1: this line is no operation; expected a process, :invoke, :ok, :fail or :info'],
  [
    operation(0, 'write', '5', 'ok', '5') + operation(0, 'cas', '5', 'ok', '5'),
    'the value expected and the one to put in its place',
  ],
])('%j is no log of objects', (text, message) => expect(() => readObjectOperations(text)).toThrow(message));
