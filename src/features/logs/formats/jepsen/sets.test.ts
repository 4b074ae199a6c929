import { serializability } from '../../../../../checkers/serializability/checker.js';
import { runChecker } from '../../../../../checkers/verdict/run-checker.js';
import { formatImportedTransactions } from '../../../../../test/support/history/format-transactions.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { readJepsen } from './read.js';

const op = (process: number, type: string, f: string, value = 'nil') =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`;
const completed = (process: number, f: string, value: string) => [
  op(process, 'invoke', f, f === 'read' ? 'nil' : value),
  op(process, 'ok', f, value),
];
const read = (...lines: string[]) => readJepsen(createLogSource(Buffer.from(lines.join('\n')), 'log.edn'), false);
const verdictOf = (...lines: string[]) => {
  const { verdict, violations } = runChecker(serializability, read(...lines), { level: 'strict' });
  return [verdict, ...violations.map(({ rule }) => rule)];
};

test('models an add as a write, and a read as reading every element invoked so far', () => {
  const lines = [
    ...completed(0, 'read', '[]'),
    ...completed(0, 'add', ':a'),
    op(1, 'invoke', 'add', '2'),
    ...completed(0, 'read', '#{:a}'),
  ];
  expect(
    formatImportedTransactions(read(...lines, op(1, 'info', 'add', '2'), ...completed(0, 'read', '(2 :a)'))),
  ).toEqual([
    'register',
    'p0 ok 0..1: ',
    'p0 ok 2..3: w :a :a',
    'p0 ok 5..6: r :a :a, r 2 initial',
    'p1 info 4..7: w 2 2',
    'p0 ok 8..9: r :a :a, r 2 2',
  ]);
});

test.each([
  ['passes if every added element is read', [...completed(0, 'add', '1'), ...completed(1, 'read', '[1]')], ['pass']],
  [
    'fails if an added element is lost',
    [...completed(0, 'add', '1'), ...completed(0, 'add', '2'), ...completed(1, 'read', '[2]')],
    ['fail', 'G-single-realtime'],
  ],
  [
    'fails if an element was never added',
    [...completed(0, 'add', '1'), ...completed(1, 'read', '[1 7]')],
    ['fail', 'thin-air'],
  ],
  [
    'fails if the element of a failed add is read',
    [op(0, 'invoke', 'add', '1'), op(0, 'fail', 'add', '1'), ...completed(1, 'read', '[1]')],
    ['fail', 'G1a'],
  ],
  [
    'fails if two adds are observed in opposite orders',
    [
      ...[
        op(0, 'invoke', 'add', '1'),
        op(1, 'invoke', 'add', '2'),
        ...completed(2, 'read', '[1]'),
        ...completed(3, 'read', '[2]'),
      ],
      ...[op(0, 'ok', 'add', '1'), op(1, 'ok', 'add', '2')],
    ],
    ['fail', 'G-single-realtime'],
  ],
])('%s', (_, lines, verdict) => {
  expect(verdictOf(...lines)).toEqual(verdict);
});
