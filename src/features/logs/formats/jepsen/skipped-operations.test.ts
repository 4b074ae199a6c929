import { runCheckers } from '../../../../../checkers/verdict/run-checkers.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { qualifyImportedChecks } from '../../../../run/imported-checks.js';
import { readJepsen } from './read.js';

const call = (process: number, f: string, request: string, result = request, type = 'ok') => [
  `{:process ${process}, :type :invoke, :f :${f}, :value ${request}}`,
  `{:process ${process}, :type :${type}, :f :${f}, :value ${result}}`,
];
const APPEND = call(0, 'txn', '[[:append 1 1]]');
const read = (list: string) => call(0, 'txn', '[[:r 1 nil]]', `[[:r 1 ${list}]]`);
const other = (f: string, type = 'ok') => call(1, f, 'nil', '[]', type);

test.each([
  ['data that survives a :wipe', [other('wipe'), read('[1]')], 'unknown'],
  ['data that a :wipe may have removed', [other('wipe'), read('[]')], 'unknown'],
  ['data that survives a :wipe that timed out', [other('wipe', 'info'), read('[1]')], 'pass'],
  ['data that a :wipe that timed out may have removed', [other('wipe', 'info'), read('[]')], 'unknown'],
  ['a final :drain whose result is not checked', [read('[1]'), other('drain')], 'unknown'],
  ['a final :drain without a result', [read('[1]'), other('drain', 'info')], 'pass'],
  ['a lost append before a :wipe', [read('[]'), other('wipe')], 'fail'],
  ['data that survives a failed :delete', [call(1, 'delete', '1', '1', 'fail'), read('[1]')], 'pass'],
  ['a lost append after a failed :delete', [call(1, 'delete', '1', '1', 'fail'), read('[]')], 'fail'],
  [
    'a failed :delete, and one that timed out',
    [other('delete', 'fail'), other('delete', 'info'), read('[]')],
    'unknown',
  ],
  ['a lost append before a :delete', [read('[]'), call(1, 'delete', '1')], 'fail'],
  ['a :delete during a read', [read('[]').toSpliced(1, 0, ...call(1, 'delete', '1'))], 'unknown'],
  ['a :sleep with a duration', [call(1, 'sleep', '5'), read('[1]')], 'pass'],
  ['a :sleep', [other('sleep'), read('[1]')], 'pass'],
  ['a :scan whose result is not checked', [read('[1]'), other('scan')], 'unknown'],
  ['a lost append beside a :scan', [other('scan'), read('[]')], 'fail'],
])('a log of transactions with %s', (_, operations, verdict) => {
  const text = [APPEND, ...operations].flat().join('\n');
  const history = readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, { preloaded: false });
  const checks = runCheckers(history, [{ name: 'serializability', options: { level: 'strict' }, named: true }]);
  expect(qualifyImportedChecks(history, checks)[0].verdict).toBe(verdict);
});

test('a stale read of a register fails although a skipped operation follows', () => {
  const text = [call(0, 'write', '1'), call(0, 'write', '2'), call(0, 'read', 'nil', '1'), other('stats')]
    .flat()
    .join('\n');
  const history = readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, { preloaded: false });
  const checks = runCheckers(history, [{ name: 'linearizability', options: { model: 'register' }, named: true }]);
  expect(qualifyImportedChecks(history, checks)[0].verdict).toBe('fail');
});
