import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Checker,
  check,
  type Log,
  type Operation,
  type Property,
  readHistory,
  run,
  writeReport,
} from './exports.js';
import { toSatisfy } from './jest.js';

const folder = mkdtempSync(join(tmpdir(), 'library-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Write skew: each of two transactions reads the key that the other one writes. */
const skew: Operation[] = [
  {
    process: 0,
    type: 'invoke',
    f: 'txn',
    value: [
      ['append', 'x', 1],
      ['r', 'y', null],
    ],
  },
  {
    process: 1,
    type: 'invoke',
    f: 'txn',
    value: [
      ['append', 'y', 1],
      ['r', 'x', null],
    ],
  },
  {
    process: 0,
    type: 'ok',
    f: 'txn',
    value: [
      ['append', 'x', 1],
      ['r', 'y', []],
    ],
  },
  {
    process: 1,
    type: 'ok',
    f: 'txn',
    value: [
      ['append', 'y', 1],
      ['r', 'x', []],
    ],
  },
  {
    process: 2,
    type: 'invoke',
    f: 'txn',
    value: [
      ['r', 'x', null],
      ['r', 'y', null],
    ],
  },
  {
    process: 2,
    type: 'ok',
    f: 'txn',
    value: [
      ['r', 'x', [1]],
      ['r', 'y', [1]],
    ],
  },
];

const smallTransfers: Checker = {
  name: 'small-transfers',
  says: 'no transfer is larger than 3',
  rules: { 'too-much': { says: 'a transfer is at most 3', kind: 'safety' } },
  needs: { transfers: 'a transfer' },
  check(history) {
    const invoked = history.kindOf('client', 'invoke');
    const rows = Array.from(history.kind.keys()).filter((row) => history.kind[row] === invoked);
    const transfers = rows.filter((row) => history.body(row).do === 'transfer');
    const violations = transfers
      .filter((row) => Number(history.body(row).amount) > 3)
      .map((row) => ({
        rule: 'too-much',
        summary: `a transfer has the amount ${history.body(row).amount}`,
        events: [row],
      }));
    return { violations, counts: { transfers: transfers.length } };
  },
};

const overdrawn = {
  scenario: 'a transfer that should be refused',
  system: 'mutex-ledger',
  steps: [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 4 } }, expect: 'refused' }],
};

test.each<[Property, string]>([
  ['serializable', 'fail'],
  ['snapshot-isolation', 'pass'],
  [{ level: 'strict-snapshot-isolation' }, 'pass'],
  ['read-your-writes', 'unknown'],
  [{}, 'fail'],
])('checks write skew against %j and returns %s', (property, verdict) =>
  expect(check(skew, property).verdict).toBe(verdict),
);

test('explains a failure with its events', () => {
  const explanation = check(skew, 'serializable').explain({ verbose: true });
  expect(explanation).toMatch(/^FAIL {2}serializability\/write-skew: /);
  expect(explanation).toContain('#2  p0     ok f=txn value=[["append","x",1],["r","y",[]]]');
});

test.each<[string, Log, Property, RegExp]>([
  ['a promise', Promise.resolve(skew) as unknown as Log, {}, /but got a promise \(await it first\)/],
  ['undefined', undefined as unknown as Log, {}, /expects the path of a log, .* but got undefined/],
  ['a missing file', join(folder, 'none.jsonl'), {}, /none\.jsonl: no such file/],
  [
    'a misspelled level',
    skew,
    'serialisable',
    /unknown checker or isolation level "serialisable"\. Did you mean serializable\?/,
  ],
  ['a misspelled option', skew, { levle: 'strict' } as Property, /unknown check option "levle"\. Did you mean level\?/],
  [
    'an incomplete checker',
    skew,
    { checkers: [{ name: 'mine' } as Checker] },
    /^checker mine has missing or invalid fields:\n {2}says: /,
  ],
  [
    'a second invocation before the first completes',
    [skew[0]!, skew[0]!],
    {},
    /^historyOf: operation 2: process 0 invokes an operation while its operation 1 is still open/,
  ],
  [
    'a value that JSON cannot represent',
    [{ ...skew[0]!, value: new Map() }],
    {},
    /^historyOf: operation 1: value is a Map or a Set/,
  ],
])('rejects %s, with a stack that starts at the caller', (_, log, property, message) => {
  const error = thrownBy(() => check(log, property));
  expect(error.message).toMatch(message);
  expect(error.stack!.split('\n').find((line) => /^ {4}at /.test(line))).toContain('exports.slow.test');
});

function thrownBy(action: () => unknown): Error {
  try {
    action();
  } catch (error) {
    return error as Error;
  }
  throw new Error('nothing was thrown');
}

test('runs a scenario with a custom checker, checks its history again and writes reports', async () => {
  const result = await run('mutex-ledger/reference-contention', { sim: true, out: folder, checkers: [smallTransfers] });
  expect([result.verdict, result.asExpected]).toEqual(['fail', false]);
  expect(result.checks.filter(({ verdict }) => verdict === 'fail').map(({ checker }) => checker)).toEqual([
    'small-transfers',
  ]);
  expect(check(result, 'money-conservation').verdict).toBe('pass');
  const [path] = /\S+history\.jsonl/.exec(result.explain())!;
  expect(check(readHistory(path)).verdict).toBe('pass');
  for (const [name, prefix] of Object.entries({
    'r.html': '<!doctype html>',
    'r.xml': '<?xml',
    'r.md': '|',
    'made/for/it/r.json': '{',
  })) {
    writeReport(result, join(folder, name));
    expect(readFileSync(join(folder, name), 'utf8').startsWith(prefix)).toBe(true);
  }
  expect(() => writeReport(result, join(folder, 'r.pdf'))).toThrow('ends in .html, .json, .xml, .csv, .md');
  expect(existsSync(join(folder, 'r.pdf'))).toBe(false);
  expect(() => writeReport(result, '/proc/none/r.json')).toThrow('writeReport cannot write /proc/none/r.json: ');
});

test('fails a run whose step does not have the expected result', async () => {
  const result = await run(overdrawn, { sim: true, out: folder });
  expect([result.verdict, result.asExpected]).toEqual(['fail', false]);
  expect(result.explain()).toContain(
    "c1's transfer at n1 returned ok with result applied, tx c1-1, account n1; expected refused",
  );
});

test('rejects a scenario that cannot be run, with a stack that includes the caller', async () => {
  await expect(run({ ...overdrawn, system: 'mutex-leger' })).rejects.toThrow('did you mean mutex-ledger?');
  await expect(run('mutex-ledger')).rejects.toThrow(/^run expects one scenario, but mutex-ledger matches \d+/);
  await expect(run(overdrawn, { node: './no-such-program' })).rejects.toThrow('no-such-program');
  await expect(run(overdrawn, { minOk: 90 })).rejects.toThrow(
    /^options\.minOk must be a number from 0 to 1 .* but got "90"/,
  );
  const error: Error = await run(overdrawn, { sim: true, out: '/dev/null/runs' }).catch((thrown) => thrown);
  expect(error.message).toMatch(/^cannot write to options\.out \/dev\/null\/runs/);
  expect(error.stack).toMatch(/^ {4}at .*exports\.slow\.test/m);
});

test('toSatisfy and not.toSatisfy both fail for an unknown verdict', () => {
  const passes = (property: Property, isNot = false) => toSatisfy.call({ isNot }, skew, property).pass !== isNot;
  expect([passes('snapshot-isolation'), passes('snapshot-isolation', true)]).toEqual([true, false]);
  expect([passes('serializable'), passes('serializable', true)]).toEqual([false, true]);
  expect([passes('read-your-writes'), passes('read-your-writes', true)]).toEqual([false, false]);
  const { message } = toSatisfy.call({ isNot: true }, skew, 'read-your-writes');
  expect(message()).toMatch(
    /^expect\(received\)\.not\.toSatisfy\("read-your-writes"\)\n\nUNKNOWN {2}the verdict of read-your-writes is unknown/,
  );
  expect(skew).toSatisfy('snapshot-isolation');
  expect(toSatisfy.call({}, skew, (operations) => (operations as Operation[]).length === 6).pass).toBe(true);
});
