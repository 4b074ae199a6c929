import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'workloads-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** An invoke and its completion. `extra` holds more keys for both. */
const call = (process: number, f: string, argument: string, result = argument, type = 'ok', extra = '') => [
  `{:process ${process}, :type :invoke, :f :${f}, :value ${argument}${extra}}`,
  `{:process ${process}, :type :${type}, :f :${f}, :value ${result}${extra}}`,
];
const add = (value: string, type = 'ok') => call(0, 'add', value, value, type);
const broadcast = (value: string) => call(0, 'broadcast', value);
const read = (result: string, process = 1) => call(process, 'read', 'nil', result);
const readKey = (key: string, result: string) => call(1, 'read', `[${key} nil]`, `[${key} ${result}]`);
const finalRead = (result: string, process = 1, type = 'ok') =>
  call(process, 'read', 'nil', result, type, ', :final? true');
const generate = (id: string, argument = 'nil') => call(0, 'generate', argument, id);
const at = (seconds: number, lines: string[]) => lines.map((line) => line.replace(/}$/, `, :time ${seconds * 1e9}}`));

async function check(calls: string[][], ...flags: string[]): Promise<string> {
  const file = join(folder, 'history.edn');
  writeFileSync(file, calls.flat().join('\n'));
  return (await runCli(['check', file, ...flags])).out;
}

const STALE_SET = [add('1'), read('[]'), read('[1]')];
const STALE_COUNTER = [add('4'), read('0'), read('4')];

const CASES: [name: string, calls: string[][], expected: string, ...flags: string[]][] = [
  ['sets by key', [add('[:fruit 10]'), add('[:fruit 11]'), readKey(':fruit', '#{10 11}')], 'set pass'],
  [
    'an element under the wrong key',
    [add('[1 10]'), add('[2 11]'), readKey('1', '[10]'), readKey('2', '[10 11]')],
    'set fail unexpected',
  ],
  ['a key that is never read', [add('[1 10]'), add('[2 11]'), readKey('1', '[10]')], 'set unknown'],
  ['a key only in the result of a read', [add('[1 10]'), read('[1 #{10}]')], 'set pass'],
  ['a set of pairs', [add('[1 10]'), add('[2 11]'), read('[[1 10] [2 11]]')], 'set pass'],
  ['a set without reads', [add('1')], 'set unknown'],
  ['a set with a repeated add', [add('1'), add('1'), read('#{1}')], 'set pass'],
  ['a plain set with a lost element', [add('1'), add('2'), finalRead('[2]')], 'set fail lost'],
  ['the same as set-full', [add('1'), add('2'), finalRead('[2]')], 'set fail lost', '--model', 'set-full'],
  ['a stale set', STALE_SET, 'set pass'],
  ['a stale set as set-full', STALE_SET, 'set pass', '--model', 'set-full'],
  ['a stale set as linearizable', STALE_SET, 'set fail stale-read', '--model', 'set-full-linearizable'],
  ['a stale set with a marked final read', [add('1'), read('[]'), finalRead('[1]')], 'set pass'],
  [
    'the same at a level',
    [add('1'), read('[]'), finalRead('[1]')],
    'serializability fail G-single-realtime',
    '--level',
    'strict',
  ],
  ['a stale set that is read after a pause', [at(1, add('1')), at(2, read('[]', 2)), at(12, read('[1]'))], 'set pass'],
  ['a preloaded set', [add('1'), read('[1 7]')], 'set pass', '--model', 'set', '--preloaded'],
  ['a counter by key', [add('[7 2]'), add('[7 3]'), readKey('7', '5')], 'counter pass'],
  ['an add to the wrong counter', [add('[7 2]'), add('[8 3]'), readKey('7', '5')], 'counter fail final-value'],
  ['a lost add', [add('4'), add('4'), read('4')], 'counter fail final-value'],
  ['a failed add that counts', [add('4'), add('4', 'fail'), read('8')], 'counter fail final-value'],
  ['negative adds and a decimal result', [add('4'), add('-6'), read('-2M')], 'counter pass'],
  ['a stale counter', STALE_COUNTER, 'counter fail stale-read'],
  ['a stale counter as g-counter', STALE_COUNTER, 'counter pass', '--model', 'g-counter'],
  ['a stale counter with a marked final read', [add('4'), read('0'), finalRead('4')], 'counter pass'],
  ['a counter whose final read times out', [add('4'), read('4'), finalRead('nil', 1, 'info')], 'counter unknown'],
  ['a counter that is read as nil', [add('4'), read('4'), read('nil')], 'counter unknown'],
  ['a counter beyond 2^53', [add('9007199254740993'), read('4')], 'counter unknown'],
  ['a counter with a skipped reset', [add('4'), call(0, 'reset', 'nil'), read('0')], 'counter unknown'],
  ['a message that is never read', [broadcast('40'), broadcast('41'), read('[40]')], 'set fail lost'],
  ['a message that one node lacks', [broadcast('40'), finalRead('nil'), finalRead('[40]', 2)], 'set fail lost'],
  [
    'a message that arrives late',
    [broadcast('40'), read('[]', 2), finalRead('[40]')],
    'set pass',
    '--model',
    'broadcast',
  ],
  ['a final read that is retried', [broadcast('40'), finalRead('nil', 1, 'info'), finalRead('[40]', 6)], 'set pass'],
  ['a broadcast without a final read', [read('[]'), broadcast('40')], 'set unknown'],
  [
    'a broadcast that had no time to converge',
    [at(1, broadcast('40')), at(1, read('[]')), at(2, read('[40]', 2))],
    'set unknown',
  ],
  ['the same after a pause', [at(1, broadcast('40')), at(11, read('[]')), at(11, read('[40]', 2))], 'set fail lost'],
  ['a repeated ID', [generate('"east-1"'), generate('"east-1"')], 'unique-ids fail duplicate'],
  ['IDs that are pairs', [generate('["n1" 1]'), generate('["n2" 1]')], 'unique-ids pass', '--model', 'unique-ids'],
  [
    'IDs by key',
    [generate('[:a 1]', '[:a nil]'), generate('[:b 1]', '[:b nil]'), generate('[:b 2]', '[:b nil]')],
    'unique-ids pass',
  ],
  ['a model that does not fit', [add('4'), read('4')], 'set unknown', '--model', 'set'],
  [
    'a dirty read',
    [call(0, 'txn', '[[:append 1 1]]', 'nil', 'fail'), call(1, 'txn', '[[:r 1 nil]]', '[[:r 1 [1]]]')],
    'serializability pass',
    '--level',
    'read-uncommitted',
  ],
];

test.each(CASES)('%s', async (_, calls, expected, ...flags) => {
  const report = JSON.parse(await check(calls, '--json', ...flags));
  const [{ checker, verdict, violations }] = report.runs[0].checks as [Verdict];
  expect([checker, verdict, ...violations.map(({ rule }) => rule)].join(' ')).toBe(expected);
});

test('a verdict that depends on stale reads names the other model', async () => {
  expect(await check(STALE_SET)).toContain('set-full-linearizable');
  expect(await check(STALE_COUNTER)).toContain('--model pn-counter');
});
