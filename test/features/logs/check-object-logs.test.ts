import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { check } from '../../../src/api/check.js';
import { runCli } from '../../support/cli/run-cli.js';

/** Tests that `touchstone check` never guesses about a log of objects, and accepts other tools' names and files. */
const folder = mkdtempSync(join(tmpdir(), 'check-object-logs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const PASS = 0;
const FAIL = 1;
const REFUSED = 2;
const UNKNOWN = 3;

function writeLog(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** One operation that completes before the next begins. `extra` holds more keys of both maps. */
function call(f: string, value: string, result = value, type = 'ok', extra = ''): string {
  const line = (kind: string, text: string) => `{:process 0, :type :${kind}, :f :${f}, :value ${text}${extra}}\n`;
  return line('invoke', value) + line(type, result);
}
const write = (value: string, type = 'ok') => call('write', value, value, type);
const read = (result: string) => call('read', 'nil', result);
const onKey = (f: string, value: string, result = value) => call(f, value, result, 'ok', ', :key "a"');

/** A log, its flags, the expected exit code, and a part of the expected output. */
type Case = [title: string, log: string, flags: string, code: number, message: string];

function testCases(cases: Case[]): void {
  test.each(cases)('%s', async (_, log, flags, expected, message) => {
    const { code, out, err } = await runCli([
      'check',
      writeLog('log', log),
      '--verbose',
      ...flags.split(' ').filter(Boolean),
    ]);
    expect(`${out}${err}`.replace(/\s+/g, ' ')).toContain(message);
    expect(code).toBe(expected);
  });
}

describe('logs that show little', () => {
  const txn = (ops: string) => call('txn', ops);
  const lock = (f: string, name: string, id: number) => call(f, `{:lock :${name} :req ${id}}`);
  const otherKey = write('[1 1]') + call('read', '[2 nil]');
  const locks = lock('acquire', 'a', 1) + lock('acquire', 'b', 2) + lock('release', 'a', 3);
  const unseen = "no read saw another transaction's write";
  testCases([
    ['a read of another key passes with a note', otherKey, '--nil-reads absent', PASS, 'no read saw a write'],
    ['so does a read before the write', read('0') + write('1'), '--initial 0', PASS, 'no read saw a write'],
    ['so does a write that timed out', write('1', 'info') + read('0'), '--initial 0', PASS, 'no read saw a write'],
    ['so do unseen appends', txn('[[:append 1 1]]') + txn('[[:r 1 nil]]').repeat(12), '', PASS, unseen],
    ['so do unseen register writes', txn('[[:w 1 1]]') + txn('[[:r 1 nil]]'), '', PASS, unseen],
    ['lock names inside maps get a hint', locks, '', FAIL, 'log that part in :key'],
  ]);
});

describe('start values', () => {
  const failedWrite = write('["door" 7]', 'fail') + call('read', '["door" nil]', '["door" 7]') + write('["door" 8]');
  const casFromZero = call('cas', '[0 1]') + read('1');
  const appended = onKey('append', '"y"') + onKey('get', 'nil', '"xy"');
  testCases([
    ['a read of a failed write is unknown', failedWrite, '', UNKNOWN, 'only if a register had a value'],
    ['it fails on empty registers', failedWrite, '--no-preloaded', FAIL, 'reads 7'],
    ['it passes on preloaded registers', failedWrite, '--preloaded', PASS, 'PASS'],
    ['a cas from an unwritten value is unknown', casFromZero, '', UNKNOWN, '--initial VALUE'],
    ['it passes from that value', casFromZero, '--initial 0', PASS, 'PASS'],
    ['it fails from another value, and the rerun command says which', casFromZero, '--initial 5', FAIL, '--initial 5'],
    ['two start values fail without a flag', read('3') + read('4'), '', FAIL, 'no-order'],
    ['a map starts empty', appended, '', FAIL, 'no-order'],
    ['a map starts with a bare word', appended, '--initial x', PASS, 'PASS'],
    ['a malformed value is refused', casFromZero, '--initial [1', REFUSED, '--initial must be one value'],
    ['contradictory flags are refused', casFromZero, '--initial 0 --preloaded', REFUSED, 'cannot be combined'],
    ['a lock has no start value', call('acquire', 'nil'), '--initial 0', PASS, '--initial has no effect'],
  ]);

  test('does not ask for more evidence when a flag settles the question', async () => {
    const { out } = await runCli(['check', writeLog('log', casFromZero), '--json']);
    expect(out).toContain('--initial VALUE');
    expect(out).not.toContain('this could be checked if');
  });

  test('the library takes the same settings for a list of operations', () => {
    const operations = [
      { process: 0, type: 'invoke', f: 'read' },
      { process: 0, type: 'ok', f: 'read', value: 7 },
    ] as const;
    const verdicts = [{}, { initial: '7' }, { preloaded: false }].map((options) => check(operations, options).verdict);
    expect(verdicts).toEqual(['unknown', 'pass', 'fail']);
  });
});

describe('reads of nil', () => {
  const nothingReadBack = write('1') + read('nil') + write('2') + read('nil');
  const oneLost = write('[:k 1]') + call('read', '[:k nil]', 'nil') + call('read', '[:k nil]', '[:k 1]');
  const halfSeen =
    call('txn', '[[:w :a 1] [:w :b 1]]') + call('txn', '[[:r :a nil] [:r :b nil]]', '[[:r :a 1] [:r :b nil]]');
  const onlyNil = write('2', 'fail') + read('nil');
  testCases([
    ['after writes they are unknown', nothingReadBack, '', UNKNOWN, 'only if 2 reads of nil are ignored'],
    ['they fail if nil means absent', nothingReadBack, '--nil-reads absent', FAIL, 'reads nil'],
    ['ignoring every read is no pass', nothingReadBack, '--nil-reads ignore', UNKNOWN, 'every read returned nil'],
    ['a plain nil belongs to the key of its invoke', oneLost, '--nil-reads absent', FAIL, 'register :k'],
    ['ignored reads are counted', oneLost, '--nil-reads ignore', PASS, 'ignored 1 read of nil'],
    ['a log with no other result is unknown', onlyNil, '', UNKNOWN, 'every read returned nil'],
    ['it passes if nil means absent', onlyNil, '--nil-reads absent', PASS, 'PASS'],
    ['before the first write they need no flag', read('nil') + write('1') + read('1'), '', PASS, 'PASS'],
    ['they do not hide a stale read', nothingReadBack + read('1'), '', FAIL, 'reads 1'],
    ['both assumptions are named', read('0') + read('nil'), '', UNKNOWN, 'began and 1 read of nil is ignored'],
    ['a multi-register has the same doubt', halfSeen, '--model multi-register', UNKNOWN, '1 read of nil'],
    ['and the same flag', halfSeen, '--model multi-register --nil-reads absent', FAIL, 'no-order'],
    ['an unknown meaning is refused', onlyNil, '--nil-reads skip', REFUSED, 'absent, ignore'],
  ]);
});

describe('deletes and skipped operations', () => {
  const deleted = onKey('put', '"x"') + onKey('delete', 'nil');
  const deletedPair = write('[1 5]') + call('delete', '[1 nil]');
  const twoKeys = write('[1 5]') + write('[2 5]');
  const readKey = (result: string) => call('read', '[1 nil]', `[1 ${result}]`);
  testCases([
    ['a deleted key is empty', deleted + onKey('get', 'nil', '""'), '', PASS, 'PASS'],
    ['a deleted value must not be read', deleted + onKey('get', 'nil', '"x"'), '', FAIL, 'no-order'],
    ['a deleted register is absent', deletedPair + readKey('nil'), '--nil-reads absent', PASS, 'PASS'],
    ['a deleted register must not be read', deletedPair + readKey('5'), '', FAIL, 'reads 5'],
    ['a delete with an argument is skipped', twoKeys + call('delete', '1') + readKey('5'), '', UNKNOWN, 'may have'],
    ['a delete without a key is skipped', twoKeys + call('delete', 'nil') + readKey('5'), '', UNKNOWN, 'without a key'],
    [
      'a possible write prevents a violation',
      write('1') + call('bump', 'nil') + read('2'),
      '',
      UNKNOWN,
      ':bump on line 3',
    ],
    ['a possible write prevents a pass', write('1') + call('get-and-set', '2') + read('1'), '', UNKNOWN, 'may have'],
    ['a skipped read prevents a pass', write('1') + call('scan', 'nil') + read('1'), '', UNKNOWN, 'was not checked'],
    ['a skipped read leaves a violation', write('1') + call('scan', 'nil') + read('2'), '', FAIL, '1 :scan (line 3)'],
    ['a pause changes nothing', write('1') + call('sleep', 'nil') + read('1'), '', PASS, '1 :sleep'],
  ]);
});

describe('history.txt', () => {
  const start = '0\t:invoke\t:write\t6\n0\t:info\t:write\t6\tindeterminate: the server closed the connection.\n';
  const readSix = '1\t:invoke\t:read\tnil\n1\t:ok\t:read\t6\n';
  const nemesis = ':nemesis\t:info\t:start\tCut off {"n1\nand n2\n';
  testCases([
    ['an error has several lines', `${start}It said:\n  try again later\n${readSix}`, '', PASS, 'PASS'],
    [
      'its lines may resemble operations',
      `${start}\nno info for key\n\tat a.B(B.java:1)\n${readSix}`,
      '',
      PASS,
      'PASS',
    ],
    ['the nemesis may print anything', nemesis + start + readSix, '', PASS, 'PASS'],
    ['a damaged operation is no part of an error', `${start}more\n1\t:invok\t:read\n`, '', REFUSED, 'log:4:1'],
    ['only an error is continued', `${start}${readSix}more\n`, '', REFUSED, 'log:5:1'],
  ]);
});

describe("other tools' names", () => {
  const stale = write('1') + write('2') + read('1');
  const staleList = call('txn', '[[:append :x 1]]') + call('txn', '[[:r :x nil]]', '[[:r :x []]]');
  const readAll = call('txn', '[[:r :x nil]]', '[[:r :x [1]]]');
  const pairs = call('put', '[1 "a"]') + call('put', '[2 "b"]') + call('get', '[1 nil]', '[1 "a"]');
  const repeated = call('txn', '[[:w :a 1]]').repeat(2);
  const comments = write('[0 1]') + write('[0 2]') + call('read', '[0 nil]', '[0 #{1 2}]');
  testCases([
    ['cas-register', stale, '--model cas-register', FAIL, 'no-order'],
    ['kv', pairs, '--model kv', PASS, 'PASS'],
    ['list-append is strict by default', staleList + readAll, '--model list-append', FAIL, 'strict-serializable'],
    ['it takes a level', staleList + readAll, '--model list-append --level repeatable-read', PASS, 'PASS'],
    ['an unsupported model', stale, '--model comments', REFUSED, 'unsupported model "comments"'],
    ['an unsupported level', staleList, '--level cursor-stability', REFUSED, 'unsupported level'],
    ['a known unsupported workload', call('poll', 'nil'), '', REFUSED, 'unsupported workload: a message log'],
    ['an unknown workload', call('push', '1'), '', REFUSED, 'unsupported workload: :push'],
    ['reads of all written values', comments, '', REFUSED, 'unsupported workload: reads that return collections'],
    ['the same without keys', write('1') + read('[1]'), '', REFUSED, 'unsupported workload'],
    ['a register may hold a list', write('[1]') + read('[1]'), '', PASS, 'PASS'],
    ['repeated values in transactions', repeated, '', REFUSED, 'pass --model multi-register'],
    ['multi-register', repeated + call('txn', '[[:r :a nil]]', '[[:r :a 1]]'), '--model multi-register', PASS, 'PASS'],
    ['tuples', '[[0 :invoke :read nil]]', '', REFUSED, 'unsupported format: operations as'],
    ['results.edn', '{:perf {:valid? true},\n :valid? true}', '', REFUSED, "results of Jepsen's checkers"],
  ]);
});

describe('store folders', () => {
  const good = writeLog('store/lin-kv/1/history.edn', write('1') + read('1'));
  writeLog('store/lin-kv/1/history.txt', 'not read');
  writeLog('store/lin-kv/1/independent/0/history.edn', 'not read');
  const bad = writeLog(
    'store/lin-kv/2/history.txt',
    '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t2\n',
  );
  symlinkSync('lin-kv/1', join(folder, 'store/latest'));
  symlinkSync('2', join(folder, 'store/lin-kv/latest'));

  test.each([
    ['store/lin-kv/1', PASS, [good]],
    ['store/latest', PASS, [join(folder, 'store/latest/history.edn')]],
    ['store/lin-kv', FAIL, [good, bad]],
    ['store', FAIL, [good, bad]],
  ])('checks each run in %s once', async (path, expected, histories) => {
    const { code, out } = await runCli(['check', join(folder, path), '--json']);
    expect(JSON.parse(out).runs.map((run: { history: string }) => run.history)).toEqual(histories);
    expect(code).toBe(expected);
  });

  test('reports a run that left no history', async () => {
    writeLog('crashed/1/history.edn', write('1') + read('1'));
    writeLog('crashed/2/jepsen.log', '2024-01-01 10:00:00,000{GMT}\tINFO\t[main] jepsen.core: Running test\n');
    const { code, err } = await runCli(['check', join(folder, 'crashed')]);
    expect(err).toContain('2: this run has no history');
    expect(code).toBe(REFUSED);
  });

  test('refuses a folder without runs, and several runs where one is needed', async () => {
    const empty = await runCli(['check', dirname(writeLog('notes/todo.md', ''))]);
    expect(empty).toMatchObject({ code: REFUSED, err: expect.stringContaining('expected history.edn') });
    const several = await runCli(['show', join(folder, 'store')]);
    expect(several).toMatchObject({ code: REFUSED, err: expect.stringContaining('has 2 runs') });
  });
});
