import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

const SCENARIO = 'scenarios/mutex-ledger/mutant-funds-checked-early.yaml';
const STALE_READ_LOG = `{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :write, :value 2}\n{:process 1, :type :ok, :f :write, :value 2}
{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 1}\n`;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-page-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

test('writes a report for a run, for its history, and for one violation', async () => {
  const htmlPath = join(folder, 'run.html');
  const runs = join(folder, 'runs');
  expect((await runCli(['run', SCENARIO, '--sim', '--out', runs, '--html', htmlPath])).code).toBe(0);
  expect(readFileSync(htmlPath, 'utf8')).toContain('but account n1 held only 4');
  const run = join(runs, readdirSync(runs)[0]!);
  expect(await runCli(['report', join(run, 'history.jsonl')])).toMatchObject({
    code: 0,
    out: `${join(run, 'report.html')}\n`,
  });
  const small = join(folder, 'one.html');
  expect((await runCli(['report', join(run, 'history.jsonl'), '--violation', '1', '-o', small])).code).toBe(0);
  expect(statSync(small).size).toBeLessThan(statSync(join(run, 'report.html')).size);
  const { code, err } = await runCli(['report', join(run, 'history.jsonl'), '--violation', '2']);
  expect([code, err]).toEqual([
    2,
    expect.stringContaining('--violation 2 is out of range: this history has 1 listed violation'),
  ]);
});

test('leads with an unmet expectation, even if every check passes', async () => {
  const scenario = join(folder, 'missed.yaml');
  const htmlPath = join(folder, 'missed.html');
  const step = '{client: c1, at: n1, do: {transfer: {to: n2, amount: 5}}}';
  const last = 'finally: {balances: {n1: 6}}';
  writeFileSync(
    scenario,
    `scenario: an unexpected final balance\nsystem: mutex-ledger\nsteps:\n  - ${step}\n${last}\n`,
  );
  const out = join(folder, 'missed');
  expect((await runCli(['run', scenario, '--sim', '--out', out, '--html', htmlPath])).code).toBe(1);
  const history = join(out, readdirSync(out)[0]!, 'history.jsonl');
  expect((await runCli(['report', history])).code).toBe(0);
  for (const file of [htmlPath, join(out, readdirSync(out)[0]!, 'report.html')]) {
    const text = readFileSync(file, 'utf8');
    expect(text).toContain('<p class="verdict">NOT AS EXPECTED</p>');
    expect(text).toContain('the final balance of account n1 is 5');
  }
});

test('shows where two histories first differ', async () => {
  const run = async (file: string, out: string) => {
    expect((await runCli(['run', file, '--sim', '--seed', '7', '--out', join(folder, out)])).code).toBe(0);
    return join(folder, out, readdirSync(join(folder, out))[0]!, 'history.jsonl');
  };
  const reference = 'scenarios/mutex-ledger/reference-contention.yaml';
  const one = await run(reference, 'one');
  const same = await run(reference, 'same');
  expect((await runCli(['report', one, same])).out).toMatch(
    /^every participant has the same events in both histories\n/,
  );
  const broken = await run('scenarios/mutex-ledger/mutant-queue-ignored.yaml', 'broken');
  const { code, out } = await runCli(['report', one, broken, '-o', join(folder, 'difference.html')]);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^\w+ diverges after \d+ identical events?\. First history: /),
  ]);
  expect(readFileSync(join(folder, 'difference.html'), 'utf8')).toContain('DIFFERENT');
});

test('writes a report for an imported log', async () => {
  const log = join(folder, 'history.edn');
  const htmlPath = join(folder, 'log.html');
  writeFileSync(log, STALE_READ_LOG);
  expect((await runCli(['check', log, '--html', htmlPath])).code).toBe(1);
  expect(readFileSync(htmlPath, 'utf8')).toContain('p0 reads 1, but the register was 2');
});

test('writes one overview for several runs', async () => {
  const htmlPath = join(folder, 'many.html');
  const runs = join(folder, 'many');
  const reference = 'scenarios/mutex-ledger/reference-contention.yaml';
  expect((await runCli(['run', SCENARIO, reference, '--sim', '--out', runs, '--html', htmlPath])).code).toBe(0);
  const text = readFileSync(htmlPath, 'utf8');
  expect(text).toContain('1 of 2 passed');
  expect(text).toContain('but account n1 held only 4');
  expect(text).not.toContain('href="#e');
});

test('includes an unreadable submission in the overview', async () => {
  const input = join(folder, 'input.csv');
  const htmlPath = join(folder, 'marks.html');
  const [right, wrong, empty] = ['right.txt', 'wrong.txt', 'empty.txt'].map((name) => join(folder, name));
  writeFileSync(input, '1,"(5, 6, 4)"\n,PrintBalance(5)\n');
  writeFileSync(right!, '✓ 5→6: 4\nPrintBalance(5)\nn1 : 6, n2 : 6, n3 : 6\n');
  writeFileSync(wrong!, '✓ 5→6: 4\nPrintBalance(5)\nn1 : 6, n2 : 10, n3 : 6\n');
  writeFileSync(empty!, 'hello\n');
  const args = ['check', '--system', 'paxos-bank', '--input', input, right!, wrong!, empty!, '--html', htmlPath];
  expect((await runCli(args)).code).toBe(1);
  const text = readFileSync(htmlPath, 'utf8');
  for (const part of [
    '1 of 3 passed',
    'appears to miss a transfer (amount 4, account 5 → 6)',
    'the output has no transfers',
  ])
    expect(text).toContain(part);
});
