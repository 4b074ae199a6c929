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

/** Two transactions that each read what the other one changes. */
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
  name: 'small-payments',
  says: 'no payment is above 3',
  rules: { 'too-much': { says: 'a payment is at most 3', kind: 'safety' } },
  needs: { payments: 'a payment' },
  check(history) {
    const invoked = history.kindOf('client', 'invoke');
    const rows = Array.from(history.kind.keys()).filter((row) => history.kind[row] === invoked);
    const payments = rows.filter((row) => history.body(row).do === 'transfer');
    const violations = payments
      .filter((row) => Number(history.body(row).amount) > 3)
      .map((row) => ({ rule: 'too-much', summary: `${history.body(row).amount} were paid at once`, events: [row] }));
    return { violations, counts: { payments: payments.length } };
  },
};

const overdrawn = {
  scenario: 'paid twice',
  system: 'mutex-ledger',
  steps: [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 4 } }, expect: 'refused' }],
};

test.each<[Property, string]>([
  ['serializable', 'fail'],
  ['snapshot-isolation', 'pass'],
  [{ level: 'strict-snapshot-isolation' }, 'pass'],
  ['read-your-writes', 'unknown'],
  [{}, 'fail'],
])('a write skew and %j: %s', (property, verdict) => expect(check(skew, property).verdict).toBe(verdict));

test('a failure is explained with its events', () => {
  const explanation = check(skew, 'serializable').explain();
  expect(explanation).toMatch(/^FAIL {2}serializability\/write-skew: /);
  expect(explanation).toContain('#2      0.000 ms  p0     ok f=txn value=[["append","x",1],["r","y",[]]]');
});

test.each<[string, Log, Property, RegExp]>([
  ['a promise', Promise.resolve(skew) as unknown as Log, {}, /nothing to judge in a promise: await it first/],
  ['nothing', undefined as unknown as Log, {}, /nothing to judge in undefined: expected the path of a log/],
  ['no such file', join(folder, 'none.jsonl'), {}, /none\.jsonl: there is no such file/],
  [
    'a misspelt level',
    skew,
    'serialisable',
    /no checker or isolation level is called "serialisable"\. Did you mean serializable\?/,
  ],
  [
    'a misspelt option',
    skew,
    { levle: 'strict' } as Property,
    /no option of check is called "levle"\. Did you mean level\?/,
  ],
  [
    'a checker that is none',
    skew,
    { checkers: [{ name: 'mine' } as Checker] },
    /^checker mine is no whole checker\. It lacks\n {2}says: /,
  ],
  [
    'a second question before the answer',
    [skew[0]!, skew[0]!],
    {},
    /^operation 2 given to historyOf: process 0 invokes while its operation number 1 is open/,
  ],
  [
    'what JSON does not know',
    [{ ...skew[0]!, value: new Map() }],
    {},
    /^operation 1 given to historyOf: value is a Map or a Set/,
  ],
])('%s is answered with what was expected, at the line that asked', (_, log, property, message) => {
  const error = thrownBy(() => check(log, property));
  expect(error.message).toMatch(message);
  expect(error.stack!.split('\n').find((line) => /^ {4}at /.test(line))).toContain('library.test');
});

function thrownBy(action: () => unknown): Error {
  try {
    action();
  } catch (error) {
    return error as Error;
  }
  throw new Error('nothing was thrown');
}

test('a scenario is run, judged by a checker of somebody else as well, and its record can be judged again', async () => {
  const result = await run('mutex-ledger/reference-contention', { sim: true, out: folder, checkers: [smallTransfers] });
  expect([result.verdict, result.asExpected]).toEqual(['fail', false]);
  expect(result.checks.filter(({ verdict }) => verdict === 'fail').map(({ checker }) => checker)).toEqual([
    'small-payments',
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

test('a step that does not come out as its scenario says is no pass', async () => {
  const result = await run(overdrawn, { sim: true, out: folder });
  expect([result.verdict, result.asExpected]).toEqual(['fail', false]);
  expect(result.explain()).toContain("c1's transfer at n1 should have come to refused, but came to ok");
});

test('what cannot be run is said, at the line that asked', async () => {
  await expect(run({ ...overdrawn, system: 'mutex-leger' })).rejects.toThrow('did you mean mutex-ledger?');
  await expect(run('mutex-ledger')).rejects.toThrow(/^run takes one scenario, and there are \d+ in mutex-ledger/);
  await expect(run(overdrawn, { node: './no-such-program' })).rejects.toThrow('no-such-program');
  await expect(run(overdrawn, { minOk: 90 })).rejects.toThrow('minOk is 90: it is a share, from 0 to 1');
  const error: Error = await run(overdrawn, { sim: true, out: '/dev/null/runs' }).catch((thrown) => thrown);
  expect(error.message).toMatch(/^cannot write \/dev\/null\/runs/);
  expect(error.stack).toMatch(/^ {4}at .*library\.test/m);
});

test('toSatisfy: what is unknown satisfies neither it nor its opposite', () => {
  const passes = (property: Property, isNot = false) => toSatisfy.call({ isNot }, skew, property).pass !== isNot;
  expect([passes('snapshot-isolation'), passes('snapshot-isolation', true)]).toEqual([true, false]);
  expect([passes('serializable'), passes('serializable', true)]).toEqual([false, true]);
  expect([passes('read-your-writes'), passes('read-your-writes', true)]).toEqual([false, false]);
  const { message } = toSatisfy.call({ isNot: true }, skew, 'read-your-writes');
  expect(message()).toMatch(
    /^expect\(received\)\.not\.toSatisfy\("read-your-writes"\)\n\nUNKNOWN {2}read-your-writes is undecided/,
  );
  expect(skew).toSatisfy('snapshot-isolation');
  expect(toSatisfy.call({}, skew, (operations) => (operations as Operation[]).length === 6).pass).toBe(true);
});
