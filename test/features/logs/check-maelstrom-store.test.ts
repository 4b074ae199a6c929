import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { runCli } from '../../support/cli/run-cli.js';

/** The logs here have the shapes that Maelstrom's clients produce, with a partition in each. */

const folder = mkdtempSync(join(tmpdir(), 'maelstrom-store-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The maps of one operation without their braces, `:index` and `:time`, or a pause in seconds. */
type Entry = string[] | number;

const call = (process: number, f: string, argument: string, result = argument, extra = ''): string[] => [
  `:type :invoke, :process ${process}, :f :${f}, :value ${argument}${extra}`,
  `:type :ok, :process ${process}, :f :${f}, :value ${result}${extra}`,
];
const unsuccessful = (type: string, process: number, f: string, argument: string): string[] => [
  `:type :invoke, :process ${process}, :f :${f}, :value ${argument}`,
  `:type :${type}, :process ${process}, :f :${f}, :value ${argument}, :error [:some-error "text"], :exception {:via [{:type clojure.lang.ExceptionInfo, :at [a.b$c invoke "b.clj" 9]}]}`,
];
const PARTITION = [
  ':type :info, :process :nemesis, :f :start-partition, :value :one',
  ':type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n0" #{"n1"}, "n1" #{"n0"}}]',
];

/** Writes store/WORKLOAD/TIME/history.edn and the link store/latest, and returns the path of the store. */
function writeStore(workload: string, entries: Entry[]): string {
  const store = join(mkdtempSync(join(folder, 'project-')), 'store');
  const run = join(store, workload, '20250101T120000.000Z');
  const lines: string[] = [];
  let time = 0;
  for (const entry of [PARTITION, ...entries]) {
    if (typeof entry === 'number') time += entry * 1e9;
    else for (const fields of entry) lines.push(`{:index ${lines.length}, :time ${(time += 1e6)}, ${fields}}\n`);
  }
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, 'history.edn'), lines.join(''));
  symlinkSync(run, join(store, 'latest'));
  return store;
}

async function check(store: string, ...flags: string[]): Promise<string> {
  const { out, err } = await runCli(['check', store, '--json', ...flags]);
  const checks: Verdict[] | undefined = out === '' ? undefined : JSON.parse(out).runs?.[0]?.checks;
  if (checks?.[0] === undefined) return out + err;
  return [checks[0].verdict, ...checks[0].violations.map(({ rule }) => rule)].join(' ');
}

const FINAL = ', :final? true';
const read = (process: number, result: string, extra = '') => call(process, 'read', 'nil', result, extra);
const send = (msg: number, offset: number) =>
  call(0, 'send', `[[:send "9" ${msg}]]`, `[[:send "9" [${offset} ${msg}]]]`);
const poll = (pairs?: string, process = 1) =>
  call(process, 'poll', '[[:poll]]', `[[:poll {${pairs === undefined ? '' : `"9" [${pairs}]`}}]]`);
const assign = (process = 1, extra = '') => call(process, 'assign', '["9"]', '["9"]', extra);
const rewind = (process = 1) => assign(process, ', :seek-to-beginning? true');
const crash = (process: number) => unsuccessful('info', process, 'crash', 'nil');

/** Each log passes with the first value and fails with the second. */
const WORKLOADS: [workload: string, log: (value: string) => Entry[], good: string, bad: string, rule: unknown][] = [
  [
    'echo',
    (text) => [call(0, 'echo', '"Please echo 3"', `{:type "echo_ok", :in_reply_to 1, :echo "${text}"}`)],
    'Please echo 3',
    'Please echo 4',
    expect.stringMatching(/^fail \S+$/),
  ],
  [
    'unique-ids',
    (id) => [call(0, 'generate', 'nil', '9007199254740993'), call(1, 'generate', 'nil', id)],
    '9007199254740992',
    '9007199254740993',
    'fail duplicate',
  ],
  [
    'broadcast',
    (last) => [call(0, 'broadcast', '0'), read(1, 'nil'), 10, read(1, last, FINAL), read(0, '[0]', FINAL)],
    '[0]',
    '[]',
    'fail lost',
  ],
  [
    'g-set',
    (last) => [call(0, 'add', '0'), read(1, '[]'), 10, read(1, last), read(0, '[0]')],
    '[0]',
    '[]',
    expect.stringMatching(/^fail /),
  ],
  [
    'g-counter',
    (last) => [call(0, 'add', '3'), read(1, '0'), 10, read(1, last, FINAL), read(0, '3', FINAL)],
    '3',
    '0',
    expect.stringMatching(/^fail final-value/),
  ],
  [
    'pn-counter',
    (last) => [call(0, 'add', '-3'), unsuccessful('info', 1, 'add', '2'), read(0, '0'), 10, read(0, last, FINAL)],
    '-1',
    '-2',
    'fail final-value',
  ],
  [
    'lin-kv',
    (last) => [
      unsuccessful('fail', 0, 'read', '[0 nil]'),
      call(1, 'write', '[0 3]'),
      unsuccessful('fail', 1, 'cas', '[0 [1 2]]'),
      call(1, 'cas', '[0 [3 4]]'),
      call(0, 'read', '[0 nil]', `[0 ${last}]`),
    ],
    '4',
    '3',
    expect.stringMatching(/^fail \S+$/),
  ],
  [
    'kafka',
    (pairs) => [assign(), send(1, 0), poll('[0 1]'), send(2, 4), crash(1), 10, rewind(3), poll(pairs, 3)],
    '[0 1] [4 2]',
    '[4 2]',
    'fail poll-skip',
  ],
  [
    'txn-list-append',
    (list) => [
      call(0, 'txn', '[[:append 9 1] [:r 8 nil]]'),
      call(0, 'txn', '[[:append 9 2]]'),
      call(0, 'txn', '[[:r 9 nil]]', `[[:r 9 ${list}]]`),
    ],
    '[1 2]',
    '[1 2 2]',
    expect.stringMatching(/^fail /),
  ],
  [
    'txn-rw-register',
    (value) => [
      call(0, 'txn', '[[:w 9 1] [:r 8 nil]]'),
      unsuccessful('fail', 0, 'txn', '[[:w 9 2]]'),
      call(1, 'txn', '[[:r 9 nil]]', `[[:r 9 ${value}]]`),
    ],
    '1',
    '2',
    'fail G1a',
  ],
];

test.each(WORKLOADS)('checks a store of %s, with and without --model', async (workload, log, good, bad, failure) => {
  for (const flags of [[], ['--model', workload]]) {
    expect(await check(writeStore(workload, log(good)), ...flags)).toBe('pass');
    expect(await check(join(writeStore(workload, log(bad)), 'latest'), ...flags)).toEqual(failure);
  }
});

const SENDS = [send(1, 0), send(2, 1), send(3, 2)];
const READ_ALL = [rewind(5), poll('[0 1] [1 2] [2 3]', 5)];

test.each<[string, Entry[], string]>([
  ['a skip between two polls', [assign(), poll('[0 1]'), poll('[2 3]'), ...READ_ALL], 'fail poll-skip'],
  ['a skip across an assignment', [assign(), poll('[0 1]'), assign(), poll('[2 3]'), ...READ_ALL], 'fail poll-skip'],
  ['a repeated message', [assign(), poll('[0 1]'), poll('[0 1]'), ...READ_ALL], 'fail nonmonotonic-poll'],
  ['a repeat after a crash', [assign(), poll('[0 1]'), crash(1), poll('[0 1]'), ...READ_ALL], 'pass'],
  [
    'a skip after a failed poll',
    [assign(), poll('[0 1]'), unsuccessful('fail', 1, 'poll', '[[:poll]]'), poll('[2 3]'), ...READ_ALL],
    'pass',
  ],
  ['final polls that stall on one node', [...READ_ALL, rewind(), poll('[0 1]'), 9, poll()], 'fail unseen'],
  ['final polls that recover', [rewind(), poll('[0 1]'), 9, poll(), poll('[1 2] [2 3]')], 'pass'],
  ['final polls that are cut short', [rewind(), poll('[0 1]'), poll()], 'unknown'],
  ['a subscription', [call(1, 'subscribe', '["9"]')], expect.stringContaining('kafka with :subscribe')],
  ['a poll without steps', [call(1, 'poll', '[[:poll]]', '5')], expect.stringContaining('not a single :poll step')],
])('kafka: %s', async (_, entries, expected) => {
  expect(await check(writeStore('kafka', [...SENDS, ...entries]))).toEqual(expected);
});
