import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import {
  CORRECT_OUTPUT,
  SUBMISSION_INPUT as THIRTY_INPUT,
  THIRTY_SUBMISSIONS,
} from '../../../../test/support/cli/thirty-submissions.js';

const folder = mkdtempSync(join(tmpdir(), 'submissions-'));
afterAll(() => rmSync(folder, { recursive: true }));
const write = (name: string, text: string | Buffer) => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};

const INPUT = write('input.csv', '1,"(1, 2, 3)",\n');
const table = (first: string) =>
  [first, ...Array.from({ length: 8 }, (_, i) => `Node ${i + 2}: ${i < 2 ? '1=7, 2=13' : '(No modified items)'}`)].join(
    '\n',
  );
mkdirSync(join(folder, 'all/berta'), { recursive: true });
mkdirSync(join(folder, 'all/anna'));
write('all/anna/printed.txt', table('Node 1: 1=7, 2=13'));
write('all/berta/printed.txt', table('Node 1: 1=4, 2=16'));
const UTF16_OUTPUT = write('wide.txt', Buffer.from(`\ufeff${table('Node 1: 1=7, 2=13')}`, 'utf16le'));
const EMPTY = write('empty.txt', '');

const check = (...args: string[]) => runCli(['check', '--system', 'paxos-bank', '--input', INPUT, ...args]);

test('prints one line per submission and writes the same table as CSV', async () => {
  const csv = join(folder, 'new/marks.csv');
  const { code, out } = await check(join(folder, 'all'), UTF16_OUTPUT, EMPTY, '--csv', csv);
  expect(code).toBe(1);
  expect(out.split('\n').map((line) => line.replace(/\s+/g, ' ').slice(0, 38))).toEqual([
    'anna pass 6 values compared',
    'berta fail the replicas disagree on ac',
    'wide.txt pass 6 values compared',
    expect.stringMatching(/^empty.txt unreadable /),
    '',
    '2 of 4 passed.',
    '',
  ]);
  expect(readFileSync(csv, 'utf8')).toContain('berta,fail,linearizability/no-order,');
});

test('prints a warning that applies to all submissions once', async () => {
  const input = write('status.csv', '1,"(1, 2, 3)",\n,PrintStatus(1),\n');
  const { err } = await runCli(['check', '--system', 'paxos-bank', '--input', input, join(folder, 'all')]);
  expect(err).toBe('All submissions: the output of PrintStatus is not checked and may be absent.\n');
});

test('exits with 2 if the assignment input cannot be read', async () => {
  const { code, err } = await runCli(['check', '--system', 'paxos-bank', '--input', EMPTY, UTF16_OUTPUT]);
  expect([code, err]).toEqual([2, expect.stringContaining('the input has no transfers')]);
});

test('checks a directory of thirty submissions', async () => {
  const input = write('thirty.json', THIRTY_INPUT);
  const all = join(folder, 'thirty');
  const csv = join(folder, 'thirty.csv');
  mkdirSync(all);
  for (const [name, [file]] of Object.entries(THIRTY_SUBMISSIONS)) writeFileSync(join(all, name), file);
  const { code, out } = await runCli(['check', '--system', 'branch-bank', '--input', input, all, '--csv', csv]);
  const rows = out
    .split('\n')
    .slice(0, 30)
    .map((row) => row.split(/ {2,}/));
  expect(rows.map(([name, verdict]) => [name, verdict])).toEqual(
    Object.entries(THIRTY_SUBMISSIONS).map(([name, [, verdict]]) => [name, verdict]),
  );
  for (const [name, , description = ''] of rows) expect(description).toMatch(THIRTY_SUBMISSIONS[name!]![2]);
  expect([code, out]).toEqual([1, expect.stringContaining('\n13 of 30 passed.\n')]);
  expect(readFileSync(csv, 'utf8')).toContain('25-empty.json,unreadable,,the output is empty');
});

test.each<[string, Record<string, string>, string[]]>([
  [
    'parts of one output',
    { 'customers.json': '[{"id": 1, "recv": []}]', 'more.json': '[{"id": 2, "recv": []}]' },
    ['x'],
  ],
  ['one output among source files', { 'out.json': CORRECT_OUTPUT, 'main.py': 'print(1)', 'src/a.py': '' }, ['x']],
  [
    'an archive among outputs',
    { 'a.json': CORRECT_OUTPUT, 'b.json': CORRECT_OUTPUT, 'c.zip': 'PK\u0003\u0004', 'd.py': '' },
    ['a.json', 'b.json', 'c.zip'],
  ],
  ['two complete outputs', { 'a.json': CORRECT_OUTPUT, 'b.json': CORRECT_OUTPUT }, ['a.json', 'b.json']],
  [
    'a note and two subdirectories, one of them empty',
    { 'ana/o.json': CORRECT_OUTPUT, 'bo/.keep': '', 'read.txt': 'hi' },
    ['ana', 'bo'],
  ],
])('finds the submissions in a directory with %s', async (_, files, names) => {
  const { rows } = await grade(createTree(files));
  expect(rows.map((row) => row.split(' ')[0])).toEqual(names);
});

/** Creates a directory named x with these files. */
function createTree(files: Record<string, string>): string {
  const directory = join(mkdtempSync(join(folder, 'case-')), 'x');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

/** Returns the name and verdict of each row, and standard error. */
async function grade(...paths: string[]): Promise<{ rows: string[]; err: string }> {
  const input = write('thirty.json', THIRTY_INPUT);
  const { out, err } = await runCli(['check', '--system', 'branch-bank', '--input', input, ...paths]);
  const lines = out.split('\n\n')[0]!.split('\n');
  return { rows: lines.map((row) => row.split(/ {2,}/, 2).join(' ')), err };
}

const OK = CORRECT_OUTPUT;
const CRASH = 'Traceback (most recent call last):\nKeyError: 1\n';

test.each<[Record<string, string>, string]>([
  [{ 's1.json': OK, 's2.json': OK, 's3/out.txt': CRASH }, 's1.json pass, s2.json pass, s3 unreadable'],
  [{ 'ana.json': OK, 'bo.txt': CRASH }, 'ana.json pass, bo.txt unreadable'],
  [{ 'ana.json': OK, 'bo/main.py': '' }, 'ana.json pass, bo unreadable'],
  [{ 'ana/out.json': OK, 'bo.zip': 'PK\u0003\u0004' }, 'ana pass, bo.zip unreadable'],
  [{ 's1.json': OK, 's1.py': '', 's2.json': OK, 's3.py': '' }, 's1.json pass, s2.json pass, s3.py unreadable'],
  [
    { 'a/s1/out.json': OK, 'a/s2/main.py': '', 'b/ana.json': OK, 'b/bo.json': CRASH },
    's1 pass, s2 unreadable, ana.json pass, bo.json unreadable',
  ],
  [{ 'output_ana.json': OK, 'output_bo.json': CRASH }, 'output_ana.json pass, output_bo.json unreadable'],
  [{ 'output.json': OK, 'ana/out.json': OK, 'bo/out.txt': CRASH }, 'ana pass, bo unreadable, output.json pass'],
])('gives every submission a row (%#)', async (files, rows) =>
  expect((await grade(createTree(files))).rows.join(', ')).toBe(rows),
);

test.each<[Record<string, string>, string]>([
  [{ 'out.txt': CRASH, 'lib/p1/notes.txt': 'a', 'lib/p2/notes.txt': 'b' }, 'unreadable'],
  [{ 'main.py': '', 'bank/p1/a.txt': 'a', 'bank/p2/b.txt': 'b' }, 'unreadable'],
  [{ 'out.txt': CRASH, 'err.txt': CRASH, 'tests/expected.json': OK }, 'unreadable'],
  [{ 'out.json': OK, 'package.json': '{}', 'config.json': '{}', 'node_modules/a/out.json': OK }, 'pass'],
  [{ 'out.txt': CRASH, 'expected_output.json': OK }, 'unreadable'],
  [{ 'out.json': OK, 'old/out.json': OK }, 'pass'],
  [{ 'stdout.txt': 'done', 'project/bank.json': OK, 'report/a.pdf': '%PDF' }, 'pass'],
  [{ 'src/out.json': OK, 'src/main.py': '' }, 'pass'],
])('gives one row to a submission with stray files and directories (%#)', async (files, verdict) => {
  const inS2 = Object.entries(files).map(([name, text]) => [`s2/${name}`, text]);
  const all = createTree({ 's1/out.json': OK, '__MACOSX/s1/out.json': '', ...Object.fromEntries(inS2) });
  for (const paths of [[all], [join(all, 's1'), join(all, 's2')]])
    expect((await grade(...paths)).rows).toEqual(['s1 pass', `s2 ${verdict}`]);
});

test('links and oversized outputs affect only their own submission', async () => {
  const all = createTree({ 's1/out.json': OK, 's2/out.json': OK, 's3/main.py': '', 's6/out.json': OK, 'grade.sh': '' });
  const links = { 's2/here': '.', 's2/up': '..', 's2/loop': 'loop', 's3/peer': '../s1', s4: 'missing', latest: 's1' };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(all, name));
  symlinkSync(createTree({ 'out.json': OK }), join(all, 's5'));
  truncateSync(join(all, 's6/out.json'), 2 ** 26 + 1);
  const { rows, err } = await grade(all);
  expect(rows).toEqual(['s1 pass', 's2 pass', 's3 unreadable', 's4 unreadable', 's5 pass', 's6 unreadable']);
  expect(err).toContain(`Not counted as submissions: ${all}/grade.sh, ${all}/latest.\n`);
});

test('rejects two complete outputs given as parts of one', async () => {
  const input = write('thirty.json', THIRTY_INPUT);
  const one = write('one.json', CORRECT_OUTPUT);
  const two = write('two.json', CORRECT_OUTPUT);
  const { code, err } = await runCli(['check', '--system', 'branch-bank', '--input', input, '--output', one, two]);
  expect([code, err]).toEqual([2, expect.stringContaining('they are separate outputs')]);
});

test("names each row after its author's directory, also if that holds several outputs", async () => {
  for (const file of ['ann/output.txt', 'ann/output_old.txt', 'cy/output.txt']) {
    mkdirSync(dirname(join(folder, 'copies', file)), { recursive: true });
    write(join('copies', file), table('Node 1: 1=7, 2=13'));
  }
  symlinkSync(join(folder, 'nowhere'), join(folder, 'copies/dan.txt'));
  const { out } = await check(join(folder, 'copies'));
  const names = out.split('\n', 4).map((line) => line.split(' ')[0]);
  expect(names.sort()).toEqual(['ann/output.txt', 'ann/output_old.txt', 'cy', 'dan.txt']);
  expect(out).toMatch(/^dan.txt +unreadable +cannot read /m);
});
