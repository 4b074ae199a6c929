import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { check, run } from '../../../src/api/exports.js';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

/** An option or an input either takes effect or is reported. It is never dropped, and never fills the memory. */
const folder = mkdtempSync(join(tmpdir(), 'dropped-input-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const operation = (f: string, value: string, result = value): string =>
  `{:process 0, :type :invoke, :f ${f}, :value ${value}}\n{:process 0, :type :ok, :f ${f}, :value ${result}}\n`;
const TRANSACTIONS =
  operation(':txn', '[[:r :x nil] [:w :y 1]]', '[[:r :x 7] [:w :y 1]]') +
  operation(':txn', '[[:r :y nil]]', '[[:r :y 1]]');
const LOG = write('log.edn', TRANSACTIONS);
const BANK = write(
  'bank.edn',
  operation(':transfer', '{:from 0, :to 1, :amount 1}') + operation(':read', 'nil', '{0 4, 1 6}'),
);

test('the library passes preloaded to the reader, and suggests it for show', () => {
  expect(check(LOG, { preloaded: true }).verdict).toBe('pass');
  expect(check(LOG, { preloaded: false }).explain()).toMatch(/^FAIL .*thin-air.*--no-preloaded/s);
});

test('the library warns about an option without effect, and rejects one of the wrong type', async () => {
  const warning = once(process, 'warning');
  expect(check(LOG, { total: 10 }).verdict).toBe(check(LOG).verdict);
  expect(String(await warning)).toContain('apply only to a Jepsen bank test');
  expect(() => check(LOG, { preloaded: 'no' as never })).toThrow(
    'the preloaded option must be a boolean, but got "no"',
  );
  await expect(run('mutex-ledger', { sim: 1 as never })).rejects.toThrow('the sim option must be a boolean');
});

test('report uses --total', async () => {
  const page = join(folder, 'bank.html');
  const titleFor = async (total: string): Promise<string | undefined> => {
    await runCli(['report', BANK, '--total', total, '-o', page]);
    return /<title>(.*?)<\/title>/.exec(readFileSync(page, 'utf8'))?.[1];
  };
  expect([await titleFor('10'), await titleFor('11')]).toEqual([
    expect.stringMatching(/pass/i),
    expect.stringMatching(/fail/i),
  ]);
});

const BRANCH_BANK = join(PACKAGE_ROOT, 'specs/branch-bank/golden/phase-1');
const SUBMISSION = ['check', '--system', 'branch-bank', '--input', `${BRANCH_BANK}.json`, `${BRANCH_BANK}.out`];

test.each([
  [['show', LOG, '--total', '10'], '--total applies only to a Jepsen bank test'],
  [
    ['report', LOG, '-o', join(folder, 'a.html'), '--negative-balances'],
    '--negative-balances applies only to a Jepsen bank test',
  ],
  [
    ['report', LOG, LOG, '-o', join(folder, 'b.html'), '--level', 'causal'],
    '--level has no effect when comparing two histories',
  ],
  [[...SUBMISSION, '--total', '1'], '--total has no effect with assignment'],
  [[...SUBMISSION, '--certificate', join(folder, 'c.json')], '--certificate has no effect'],
])('warns about a flag that has no effect, and still succeeds (%#)', async (args, message) => {
  expect(await runCli(args)).toMatchObject({ code: 0, err: expect.stringContaining(message) });
});

test.each(['show', 'report'])('%s warns about skipped operations', async (command) => {
  const { err } = await runCli([command, write('skipped.edn', TRANSACTIONS + operation(':drain', '1'))]);
  expect(err).toContain('skipped operations that are not transactions: 1 :drain');
});

test.each([
  [operation(':clear', 'nil') + operation(':read', 'nil', '1'), 'unknown'],
  [operation(':increment', '1') + operation(':read', 'nil', '3'), 'unknown'],
  [operation(':increment', '1') + operation(':read', 'nil', '2'), 'unknown'],
  [operation(':final-scan', '1') + operation(':read', 'nil', '1'), 'fail'],
  [operation(':sync', 'nil') + operation(':read', 'nil', '2'), 'pass'],
])('a skipped operation gives unknown only if it may have written (%#)', (rest, verdict) => {
  const log = write('register.edn', operation(':write', '1') + operation(':write', '2') + rest);
  expect(check(log).verdict).toBe(verdict);
});

test('an unreadable log gets a row in the report files', async () => {
  const csv = join(folder, 'rows.csv');
  const { code } = await runCli(['check', BANK, write('cut.edn', '{:process 0'), '--csv', csv]);
  expect([code, readFileSync(csv, 'utf8')]).toEqual([2, expect.stringMatching(/,pass,.*cut\.edn,unreadable,/s)]);
});

test.each([
  ['huge.edn', TRANSACTIONS.repeat(100), 2 ** 30 + 1, '1 GiB'],
  ['huge.txt', '0\t:invoke\t:read\tnil\n'.repeat(1000), 2 ** 27 + 1, '128 MiB'],
])('refuses the oversized %s without reading it', async (name, start, size, limit) => {
  // The rest of the file is a hole, which takes no space.
  truncateSync(write(name, start), size);
  const { code, err } = await runCli(['check', join(folder, name)]);
  expect([code, err]).toEqual([2, expect.stringContaining(`the log is larger than ${limit}`)]);
});

test('applies the limit to the decompressed size', async () => {
  const member = gzipSync('0\t:invoke\t:read\tnil\n'.repeat(2 ** 16));
  const { code, err } = await runCli(['check', write('huge.txt.gz', Buffer.concat(Array(128).fill(member)))]);
  expect([code, err]).toEqual([2, expect.stringContaining('the log is larger than 128 MiB')]);
});

test.each([
  ['yes | $T check -', 'standard input: cannot detect the log format'],
  ['yes "{:process 0}" | $T check -', 'larger than 512 MiB, the limit for standard input'],
  ['yes | $T run --system mutex-ledger --input -', 'larger than the limit of 64 MiB'],
])('refuses endless standard input: %s', (command, message) => {
  const env = { ...process.env, T: `node ${compiledEntry('src/cli/main.ts')}` };
  const { status, stderr } = spawnSync('bash', ['-c', command], { env, cwd: folder, encoding: 'utf8' });
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
});
