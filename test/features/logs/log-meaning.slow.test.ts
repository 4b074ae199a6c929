import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { CustomModel } from '../../../checkers/base/user-model.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { adaptCustomModel } from '../../../src/app/check-selection.js';
import { readJepsen } from '../../../src/features/logs/formats/jepsen/read.js';
import { minimalHeader } from '../../../src/history/io/hand-written.js';
import { createLogSource } from '../../../src/history/logs/source.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

/** Logs of other tools that are easy to misread. Each must get the same result with and without its model. */

const CASES = join(PACKAGE_ROOT, 'test/contracts/cli/testdata/log-cases');
const folder = mkdtempSync(join(tmpdir(), 'log-meaning-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(path: string, text: string): string {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

/** Returns the verdict and the violated rules, or the error. */
async function check(log: string, ...flags: string[]): Promise<string> {
  const { out, err } = await runCli(['check', write('history.edn', log), '--json', ...flags]);
  const [{ verdict, checks }]: { verdict: string; checks: Verdict[] }[] = JSON.parse(out).runs;
  const rules = new Set(checks.flatMap(({ violations }) => violations.map(({ rule }) => rule)));
  return checks.length === 0 ? err : [verdict, ...rules].join(' ');
}

/** An invoke and its completion. `extra` holds more keys for both. */
const call = (f: string, argument: string, result = argument, { type = 'ok', process = 0, extra = '' } = {}) =>
  `{:process ${process}, :type :invoke, :f :${f}, :value ${argument}${extra}}\n{:process ${process}, :type :${type}, :f :${f}, :value ${result}${extra}}\n`;
const each = (f: string, ...values: string[]) => values.map((value) => call(f, value)).join('');
const FINAL = { extra: ', :final? true' };
const send = (message: number, offset: number | string) =>
  call('send', `[[:send "a" ${message}]]`, `[[:send "a" [${offset} ${message}]]]`);
const poll = (pairs: string) => call('poll', '[[:poll]]', `[[:poll {"a" [${pairs}]}]]`);
const assign = (keys: string) => call('assign', keys);
const REWIND = call('assign', '["a"]', '["a"]', { extra: ', :seek-to-beginning? true' });
const UNLOGGED_POLL = call('poll', '[[:poll]]');
const SENDS = send(1, 0) + send(2, 1) + send(3, 2);
const READ_ALL = REWIND + poll('[0 1] [1 2] [2 3]');
const NO_INVOKES = expect.stringContaining('the log has no :invoke operations');

/** For each file: its model, its result, and logs of the same kind with their results. */
const KINDS: Record<string, [model: string, result: string, ...variations: [log: string, result: string][]]> = {
  'set-duplicate': [
    'set',
    'fail duplicate',
    [each('add', '[:k 1]') + call('read', '[:k nil]', '[:k (1 1)]'), 'fail duplicate'],
  ],
  'set-nothing-acknowledged': [
    'g-set',
    'unknown',
    [call('add', '1', '1', { type: 'fail' }) + call('read', 'nil', '#{}'), 'unknown'],
  ],
  'set-final-read-failed': [
    'g-set',
    'unknown',
    [each('add', '1') + call('read', 'nil', '[1]') + each('add', '2'), 'unknown'],
    [each('add', '1') + call('read', 'nil', '[1]') + call('read', 'nil', 'nil', { type: 'info', ...FINAL }), 'unknown'],
  ],
  'lock-by-key-broken': [
    'mutex',
    'fail no-order',
    [each('lock', '[:a nil]') + each('unlock', '[:b nil]'), 'fail no-order'],
  ],
  'lock-by-key-correct': [
    'mutex',
    'pass',
    [each('lock', '[["t" 1] nil]', '[["t" 2] nil]'), 'pass'],
    [each('acquire', '[1 nil]', '[2 nil]') + each('release', 'nil'), 'unknown'],
  ],
  'queue-by-key': [
    'fifo-queue',
    'pass',
    [each('enqueue', '[1 5]', '[2 6]') + call('dequeue', '[1 nil]', '[1 6]'), 'fail no-order'],
    [each('enqueue', '[1 5]', '[2 6]') + call('dequeue', 'nil', '[2 6]'), 'fail no-order'],
    [
      each('enqueue', '[1 5]', '[2 6]') +
        call('dequeue', '[2 nil]', ':timeout', { type: 'info' }) +
        call('dequeue', '[2 nil]'),
      'pass',
    ],
  ],
  'register-of-pairs': [
    'cas-register',
    'fail no-order',
    [each('write', '[1 2]') + each('cas', '[[1 2] [3 4]]') + call('read', 'nil', '[3 4]'), 'pass'],
    [each('write', '[1 2]', '[3 4]') + call('read', '[1 nil]', '[1 2]'), 'pass'],
    [
      call('write', 'nil', 'nil', { type: 'fail' }) +
        each('write', '[1 2]', '[3 4]') +
        call('read', '[1 nil]', '[1 2]'),
      'pass',
    ],
    [each('write', '[1 2]', '[3 4]') + each('cas', '[1 [2 5]]') + call('read', 'nil', '[3 4]'), 'pass'],
  ],
  'queue-drain': [
    'queue',
    'fail no-order',
    [each('enqueue', '1', '2') + call('drain', 'nil', '[1 2]'), 'pass'],
    [each('enqueue', '1', '2') + call('drain', 'nil', '#{2 1}'), 'pass'],
    [each('enqueue', '1', '2') + call('drain', 'nil', '[2 1]'), 'fail no-order'],
    [each('enqueue', '1', '2') + call('drain', 'nil', '[1]'), 'fail no-order'],
    [each('enqueue', '1', '1') + call('drain', 'nil', '[1]'), 'fail no-order'],
    [each('enqueue', '1', '2', '1') + call('drain', 'nil', '[1 2 1]'), 'pass'],
    [each('enqueue', '1', '2', '1') + call('drain', 'nil', '[1 1 2]'), 'fail no-order'],
    [
      each('enqueue', '1', '1') +
        call('drain', 'nil', '[1 1]') +
        each('enqueue', '1', '2') +
        call('drain', 'nil', '#{2 1}'),
      'pass',
    ],
    [each('enqueue', '1') + call('drain', 'nil', '[1 1]'), 'fail no-order'],
    [each('enqueue', '1') + call('drain', 'nil', 'nil', { type: 'fail' }) + call('drain', 'nil', '[1]'), 'pass'],
    [each('enqueue', '1') + call('drain', 'nil', 'nil', { type: 'info' }) + call('drain', 'nil', '[]'), 'unknown'],
    [each('enqueue', '[:a 1]', '[:b 2]') + call('drain', '[:b nil]', '[:b [2]]'), 'pass'],
  ],
  'kafka-skip-after-assign': [
    'kafka',
    'fail poll-skip',
    [SENDS + assign('["a"]') + poll('[0 1]') + assign('["b" "a"]') + poll('[2 3]') + READ_ALL, 'fail poll-skip'],
    [SENDS + assign('["a"]') + poll('[0 1]') + assign('["a"]') + poll('[0 1]') + READ_ALL, 'fail nonmonotonic-poll'],
    [SENDS + assign('["a"]') + poll('[0 1]') + assign('["b"]') + assign('["a"]') + poll('[2 3]') + READ_ALL, 'pass'],
  ],
  'kafka-final-polls': [
    'kafka',
    'unknown',
    [SENDS + poll('[0 1]') + REWIND + UNLOGGED_POLL + UNLOGGED_POLL, 'unknown'],
    [SENDS + poll('[0 1]') + UNLOGGED_POLL, 'unknown'],
    [SENDS + REWIND + UNLOGGED_POLL, 'unknown'],
    [SENDS + REWIND + poll('[0 1]') + poll(''), 'fail unseen'],
  ],
  'kafka-large-offset': [
    'kafka',
    'pass',
    [
      send(1, '9007199254740991') +
        send(2, '9007199254740992') +
        send(3, '9007199254740993N') +
        poll('[9007199254740991 1]') +
        poll('[9007199254740993 3]'),
      'fail lost-write',
    ],
    [send(1, '9007199254740993') + send(2, '9007199254740992'), 'fail nonmonotonic-send'],
  ],
  'counter-without-invokes': ['counter', NO_INVOKES, ['{:process 0, :type :ok, :f :write, :value 1}', NO_INVOKES]],
};

describe.each(Object.entries(KINDS))('%s', (name, [model, result, ...variations]) => {
  const logs = [[readFileSync(join(CASES, `${name}.edn`), 'utf8'), result], ...variations];
  test.each(logs.map(([log, expected], i) => [i, log!, expected] as const))('log %d', async (_, log, expected) => {
    expect([await check(log), await check(log, '--model', model)]).toEqual([expected, expected]);
  });
});

const INFO = { type: 'info' };
const FAIL = { type: 'fail' };
const KEY_A = { extra: ', :key "a"' };

async function expectResult(model: string, log: string, expected: unknown): Promise<void> {
  expect([await check(log), await check(log, '--model', model)]).toEqual([expected, expected]);
}

test.each([
  ['register', each('write', '1', '2') + call('read', 'nil', 'nil', INFO), 'unknown'],
  ['register', each('write', '[:a 1]', '[:b 2]') + call('cas', '[:a [1 2]]', '[:a [1 2]]', FAIL), 'unknown'],
  ['register', each('write', '[:a 1]', '[:b 2]') + call('read', '[:a nil]', '[:a 1]'), 'pass'],
  ['register', each('write', '1') + each('cas', '[1 2]'), 'pass'],
  ['queue', each('enqueue', '1', '2') + call('drain', 'nil', 'nil', FAIL), 'unknown'],
  ['queue', each('enqueue', '1') + call('dequeue', 'nil', 'nil', INFO), 'unknown'],
  ['kv', call('put', '"x"', '"x"', KEY_A) + call('append', '"y"', '"y"', KEY_A), 'unknown'],
  ['mutex', each('acquire', 'nil'), 'pass'],
  ['multi-register', each('txn', '[[:w 1 1]]', '[[:w 1 2]]') + call('txn', '[[:r 1 nil]]', 'nil', INFO), 'unknown'],
  ['counter', each('add', '1') + call('read', 'nil', 'nil', FAIL), 'unknown'],
  ['kafka', SENDS, 'unknown'],
  ['unique-ids', call('generate', 'nil', '1'), 'unknown'],
  ['unique-ids', call('generate', '[:a nil]', '[:a 1]') + call('generate', '[:b nil]', '[:b 1]'), 'unknown'],
])('a %s log passes only if something was observed: %#', expectResult);

test('repeated register transactions need a read too', async () => {
  expect(await check(each('txn', '[[:w 1 1]]', '[[:w 1 1]]'), '--model', 'multi-register')).toBe('unknown');
});

test.each([
  [each('acquire', ':a', ':b') + each('release', ':a', ':b'), 'unknown'],
  [each('lock', '"x"') + each('unlock', '"x"') + each('lock', '"x"') + each('unlock', '"y"'), 'unknown'],
  [each('acquire', '1') + each('release', '2') + each('acquire', '3'), 'pass'],
  [each('acquire', '1', '2') + each('release', 'nil'), 'unknown'],
  [each('acquire', ':a', ':b', ':a'), 'fail no-order'],
  [each('acquire', ':a', ':a'), 'fail no-order'],
  [each('acquire', ':a') + each('release', ':a') + each('acquire', ':b'), 'pass'],
])('lock values may be names or owners, and both readings must agree: %#', (log, expected) =>
  expectResult('mutex', log, expected),
);

test.each([
  ['register', each('write', '1') + call('read', ':a', '1') + call('read', ':b', '2'), ':read has the argument :a'],
  ['queue', each('enqueue', '[:a 1]', '[:b 2]') + call('dequeue', ':b', '2'), ':dequeue has the argument :b'],
  ['set', each('add', '[:a 1]', '[:b 2]') + call('read', ':a', '#{1}'), ':read has the argument :a'],
  ['unique-ids', call('generate', ':a', '1') + call('generate', ':b', '1'), ':generate has the argument :a'],
  ['bank', call('read', '[0]', '{0 5}') + call('read', '[1]', '{1 7}') + each('transfer', '{}'), 'argument [0]'],
  ['register', each('write', '1') + each('cas', '[7 1 2]'), 'the argument of :cas is not a pair'],
  ['mutex', call('acquire', 'nil', 'true') + call('acquire', 'nil', 'false'), 'log it as :fail'],
  ['register', each('write', '1') + call('cas', '[2 3]', 'false'), 'log it as :fail'],
  ['register', each('write', '[:a 1]', '[:b 2]') + call('read', '[:a nil]', '[:b 2]'), 'has the key :b'],
  ['kv', call('get', 'nil', '""', KEY_A).replace(/"a"}\n$/, '"b"}'), 'has the key b'],
  ['kafka', call('send', '[[:send "a" 1]]', '[[:send "a" [0 2]]]'), 'another key or message'],
  ['kafka', call('send', '[[:send "a" 1]]', '[[:send "b" [0 1]]]'), 'another key or message'],
])('a %s log is refused if the model would ignore part of an operation: %#', (model, log, message) =>
  expectResult(model, log, expect.stringContaining(message)),
);

test.each([
  each('write', '1') + each('read', '1') + each('write', '2') + each('read', '2'),
  each('write', '1') + call('read', '0', '1') + each('write', '2') + call('read', '0', '2'),
])('the invoke of a read may hold its result or a placeholder: %#', (log) => expectResult('register', log, 'pass'));

test.each([
  ['[["w","x",1],["r","y",null]]', '[["w","x",1],["r","y",null]]', 'pass'],
  ['[["w","x",1],["r","y",null]]', '[["w","x",1]]', 'unknown'],
  ['[["w","x",2]]', '[["w","x",1]]', 'unknown'],
])("a log in Touchstone's format that requests %s and returns %s", async (request, reply, expected) => {
  const transaction = (node: string, ops: string, result: string) => [
    { v: 'client', k: 'invoke', node, body: { do: 'txn', ops: JSON.parse(ops) } },
    { v: 'client', k: 'ok', node, body: { ops: JSON.parse(result) } },
  ];
  const log = [
    { ...minimalHeader(), clients: ['c1', 'c2'] },
    ...transaction('c1', request, reply),
    ...transaction('c2', '[["r","x",null]]', '[["r","x",1]]'),
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
  expect(await check(log, '--level', 'serializable')).toBe(expected);
  expect(await check(log, '--model', 'multi-register')).toBe(expected);
});

test('every file is tested', () => {
  const names = readdirSync(CASES).map((file) => file.replace('.edn', ''));
  expect(names.sort()).toEqual([...Object.keys(KINDS), 'counter-without-adds'].sort());
});

test('leaves undecided the messages that only unlogged final polls may have returned', async () => {
  const { code, out } = await runCli(['check', join(CASES, 'kafka-final-polls.edn')]);
  expect(code).toBe(3);
  expect(out).toMatch(/1\s+acknowledged\s+message\s+was\s+never\s+polled/);
});

test.each([
  [readFileSync(join(CASES, 'counter-without-adds.edn'), 'utf8'), 'counter', 'fail final-value'],
  [call('read', '[:k nil]', '[:k 4]'), 'pn-counter', 'fail final-value'],
  [call('read', 'nil', '[7]'), 'set', 'fail unexpected'],
])('the model says what a log of nothing but reads is about: %#', async (log, model, expected) => {
  expect(await check(log, '--model', model)).toBe(expected);
  expect(await check(log)).not.toMatch(/^(pass|fail)/);
});

describe('a slow model', () => {
  const BUDGET = 50;
  const deposits = (count: number) =>
    Array.from({ length: count }, () => call('deposit', '1', '1', { extra: ', :key 1' })).join('');

  /** Time passes only in the model's function `slow`, by one unit per call. */
  function checkSlowly(log: string, slow: 'step' | 'partition') {
    let calls = 0;
    const model: CustomModel<number> = {
      init: () => 0,
      partition({ key }) {
        calls += Number(slow === 'partition');
        return key;
      },
      step(balance, { f, value }, output) {
        calls += Number(slow === 'step');
        return f === 'deposit' ? [true, balance + Number(value)] : [output === balance, balance];
      },
    };
    const history = readJepsen(createLogSource(Buffer.from(log), 'log.edn'), false, { workload: 'custom' });
    const { verdict, reason } = runChecker(
      adaptCustomModel(model, 'model'),
      history,
      {},
      { isOver: () => calls >= BUDGET },
    );
    return { verdict, reason, calls };
  }

  test.each(['step', 'partition'] as const)('stops at the budget if %s() takes the time', (slow) => {
    expect(checkSlowly(deposits(300), slow)).toEqual({ verdict: 'unknown', reason: 'budget', calls: BUDGET });
  });

  test('keeps a violation that was found in time', () => {
    const log = call('balance', 'nil', '7', { extra: ', :key 0' }) + deposits(300);
    expect(checkSlowly(log, 'step')).toEqual({ verdict: 'fail', reason: undefined, calls: BUDGET });
  });
});

describe('a store with an aborted run', () => {
  const writeStore = (name: string, lastRead: string, leftover: string, content: string) => {
    write(`${name}/register/20260101T100000.000Z/history.edn`, each('write', '1', '2') + call('read', 'nil', lastRead));
    write(`${name}/register/20260101T110000.000Z/${leftover}`, content);
    return join(folder, name);
  };

  test.each([
    ['1', 'test.jepsen', 'JEPSEN\0\0\0\x01', 1, '2 logs: 0 passed, 1 failed, 1 unreadable'],
    [
      '2',
      'jepsen.log',
      '2026-01-01 11:00:00,000 INFO jepsen.core: Running test',
      2,
      '2 logs: 1 passed, 0 failed, 1 unreadable',
    ],
  ])('whose other run reads %s, and which left only %s', async (lastRead, leftover, content, exitCode, total) => {
    const { out, err, code } = await runCli(['check', writeStore(`store-${lastRead}`, lastRead, leftover, content)]);
    expect(err).toContain('20260101T110000.000Z: this run has no history');
    expect([out.trimEnd().split('\n').at(-1), code]).toEqual([total, exitCode]);
  });
});

test('a lock log warns if its pairs need not be keys', async () => {
  const warningsOf = async (...values: string[]) =>
    (await runCli(['check', write('history.edn', each('acquire', ...values))])).err;
  expect(await warningsOf('[:n1 1]', '[:n2 1]')).toContain('taken as the key of a lock');
  expect(await warningsOf('[:n1 nil]', '[:n2 nil]')).toBe('');
});
