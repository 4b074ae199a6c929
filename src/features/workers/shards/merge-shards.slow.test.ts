import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import { EXIT } from '../../../app/exit-code.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import type { ShardFile } from './shard-file.js';

useSharedWorkers();
const root = mkdtempSync(join(tmpdir(), 'touchstone-shards-'));
afterAll(() => rmSync(root, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(root, name), text);
  return join(root, name);
}

const CORRECT = `scenario: shards
system: mutex-ledger
workload: {operations: 4, mix: {transfer: 3, balance: 1}}
network: {delay: {exponential: 5ms}}
`;
const BUGGY = `${CORRECT}nodes: {count: 3, run: {mutant: release-before-block}}\n`;
const correct = write('correct.yaml', CORRECT);

const newFolder = () => mkdtempSync(join(root, 'out-'));
const explore = (file: string, ...flags: string[]) => runCli(['explore', file, '--out', newFolder(), ...flags]);

/** A shard of one seed needs no worker process, which keeps these tests fast. */
async function runShard(file: string, shard: string, flags = ['--seeds', '2'], signal = new AbortController().signal) {
  const args = ['explore', file, '--shard', shard, '--jobs', '1', '--json', '--out', newFolder(), ...flags];
  const { code, out } = await runCli(args, { interruptible: (work) => work(signal) });
  const report = JSON.parse(out);
  return { code, report, file: report.shard.file as string };
}

const withoutTimeAndFolder = (json: string): string =>
  json.replace(/"seconds": [\d.e-]+/, '"seconds": 0').replace(/out-\w{6}/g, 'out');

let first: string;
let second: string;
beforeAll(async () => {
  first = (await runShard(correct, '1/2')).file;
  second = (await runShard(correct, '2/2')).file;
});

test('a merge and parallel jobs print the same JSON text as one process', async () => {
  const file = write('buggy.yaml', BUGGY);
  const single = await explore(file, '--seeds', '25', '--first-seed', '1', '--jobs', '1', '--json');
  expect(new Set(JSON.parse(single.out).violated.map(({ runs }: { runs: number }) => runs)).size).toBeGreaterThan(1);
  const parallel = await explore(file, '--seeds', '25', '--first-seed', '1', '--jobs', '2', '--json');
  expect(withoutTimeAndFolder(parallel.out)).toBe(withoutTimeAndFolder(single.out));
  const files = [];
  for (const shard of ['2/2', '1/2']) files.push((await runShard(file, shard, ['--seeds', '25'])).file);
  const merged = await explore(file, '--json', '--merge', ...files, files[0]!);
  expect(withoutTimeAndFolder(merged.out)).toBe(withoutTimeAndFolder(single.out));
  expect(merged.code).toBe(EXIT.notAsExpected);

  const html = join(root, 'merged.html');
  const partial = await explore(file, '--html', html, '--shrink', '--json', '--merge', files[0]!);
  expect(partial.code).toBe(EXIT.notAsExpected);
  expect(existsSync(JSON.parse(partial.out).shrunk[0].path)).toBe(true);
  expect(readFileSync(html, 'utf8')).toContain('Not run: seeds 1 to 13: shard 1/2 is missing');
}, 60_000);

test('the merge decides whether an expected violation occurred', async () => {
  const rules = 'mutual-exclusion/outside, replica-agreement/fork, exactly-once/everywhere';
  const file = write('expected.yaml', `${BUGGY}expect: {fail: [${rules}]}\n`);
  const flags = ['--seeds', '2', '--first-seed', '7'];
  const lucky = await runShard(file, '1/2', flags);
  const unlucky = await runShard(file, '2/2', flags);
  expect([lucky.code, lucky.report.outcome, unlucky.code, unlucky.report.outcome]).toEqual([
    0,
    'as expected',
    0,
    'deferred',
  ]);
  expect((await explore(file, '--merge', lucky.file, unlucky.file)).code).toBe(EXIT.asExpected);
  expect((await explore(file, '--merge', lucky.file)).code).toBe(EXIT.undecided);
  expect((await explore(file, '--merge', unlucky.file)).code).toBe(EXIT.undecided);

  const never = write('never.yaml', `${CORRECT}expect: {fail: [replica-agreement/fork]}\n`);
  const files = [(await runShard(never, '1/2')).file, (await runShard(never, '2/2')).file];
  expect((await explore(never, '--merge', ...files)).code).toBe(EXIT.notAsExpected);
});

test('names a missing or interrupted shard, and prefers a complete attempt', async () => {
  const missing = await explore(correct, '--merge', join(first, '..'));
  expect(missing.code).toBe(EXIT.undecided);
  expect(missing.out).toMatch(/^UNDECIDED {2}not all seeds ran, because shard 2\/2 is missing\n/);
  const interrupted = await runShard(correct, '2/2', undefined, AbortSignal.abort());
  expect(interrupted.code).toBe(EXIT.interrupted);
  const { code, out } = await explore(correct, '--json', '--merge', first, interrupted.file);
  expect([code, JSON.parse(out).notRun]).toEqual([
    EXIT.undecided,
    [{ firstSeed: 2, seeds: 1, reason: 'shard 2/2 was interrupted' }],
  ]);
  expect((await explore(correct, '--merge', second, first, interrupted.file)).code).toBe(EXIT.asExpected);
});

test('refuses files that do not belong together, by name', async () => {
  function edited(edit: (content: ShardFile) => void): string {
    const content = JSON.parse(readFileSync(second, 'utf8'));
    edit(content);
    return write('edited.json', JSON.stringify(content));
  }
  const cases: [() => string | Promise<string>, string][] = [
    [async () => (await runShard(write('other.yaml', CORRECT.replace('5ms', '6ms')), '2/2')).file, 'the scenario of'],
    [async () => (await runShard(correct, '2/2', ['--seeds', '2', '--black-box'])).file, 'has --black-box'],
    [async () => (await runShard(correct, '2/2', ['--seeds', '3'])).file, 'one of 2 shards of seeds 1 to 3'],
    [async () => (await runShard(correct, '2/3', ['--seeds', '3'])).file, 'one of 3 shards'],
    [() => edited((file) => file.job.programs.push({ words: ['mine'], files: {}, nodes: ['n1'] })), 'the node "mine"'],
    [() => edited((file) => Object.assign(file, { version: '0.0.1' })), 'written by Touchstone 0.0.1'],
    [() => edited((file) => Object.assign(file, { host: 'nats' })), 'has --nats'],
    [() => edited((file) => Object.assign(file, { job: null })), 'description of the scenario is malformed'],
    [() => edited((file) => file.shard.index++), 'there is no shard 3/2'],
    [() => edited((file) => file.result.tally.runs++), 'must cover seed 2'],
    [() => edited((file) => file.result.tally.covered.events++), 'both shard 2/2, but have different results'],
    [() => write('cut.json', readFileSync(second, 'utf8').slice(0, 99)), 'it is not JSON, or it is truncated'],
    [() => write('null.json', 'null'), 'it lacks "touchstone": "shard"'],
    [() => join(root, 'absent.json'), 'does not exist'],
    [newFolder, 'contains no file shard-I-of-N.json'],
  ];
  for (const [create, message] of cases) {
    const path = await create();
    const { code, err } = await explore(correct, '--merge', first, second, path);
    expect(err).toContain(message);
    expect(err).toContain(path);
    expect(code).toBe(EXIT.badInput);
  }
});

test('refuses a shard whose scenarios were generated for other clusters', async () => {
  const { file } = await runShard('mutex-ledger', '1/2', ['--generate', '--seeds', '2', '--nodes', '2']);
  expect(await explore('mutex-ledger', '--generate', '--nodes', '3', '--merge', file)).toMatchObject({
    code: EXIT.badInput,
    err: expect.stringContaining('do not generate scenarios for the same clusters'),
  });
});

test('--for ends normally, and prints commands for exactly the seeds that ran', async () => {
  // The first seed always runs, and outlasts this limit.
  const flags = ['--for', '1ns'];
  const single = await explore(correct, ...flags, '--first-seed', '7');
  expect(single.code).toBe(EXIT.asExpected);
  expect(single.out).toContain(`\nrerun    npx touchstone explore ${correct} --first-seed 7 --seeds 1\n`);
  const files = [(await runShard(correct, '1/2', flags)).file, (await runShard(correct, '2/2', flags)).file];
  const merged = await explore(correct, '--json', '--merge', ...files);
  expect(JSON.parse(merged.out)).toMatchObject({
    outcome: 'as expected',
    interrupted: false,
    seeds: 2,
    ran: [
      { firstSeed: 1, seeds: 1 },
      { firstSeed: 1_000_000_001, seeds: 1, again: expect.stringContaining('--first-seed 1000000001 --seeds 1') },
    ],
  });
  const interrupted = await runShard(correct, '2/2', flags, AbortSignal.abort());
  expect((await explore(correct, '--merge', files[0]!, interrupted.file)).code).toBe(EXIT.undecided);
  expect((await explore(correct, '--for', '2h', '--seeds', '1')).code).toBe(EXIT.asExpected);
});

test('a shard is unusable if its node was edited during the run, even if the edit was undone', async () => {
  cpSync('examples/lock-service', join(root, 'lock'), { recursive: true });
  const file = write('lock/small.yaml', 'system: ./lock.yaml\nworkload: {clients: 2, operations: 4}\n');
  const out = newFolder();
  const shard = await runCli(['explore', file, '--shard', '1/1', '--seeds', '1', '--out', out], {
    interruptible(work) {
      write('lock/lock.mjs', readFileSync(join(root, 'lock/lock.mjs'), 'utf8'));
      return work(new AbortController().signal);
    },
  });
  discardPooledProcesses();
  for (const result of [shard, await explore(file, '--merge', out, '--jobs', '1')])
    expect(result).toMatchObject({ code: EXIT.undecided, out: expect.stringContaining('lock.mjs was written') });
});

test.each([
  [['--shard', '0/2'], '--shard must be I/N'],
  [['--shard', '3/2'], '--shard must be I/N'],
  [['--shard', '1/4', '--seeds', '3'], 'needs at least 4 seeds'],
  [['--for', '10'], '--for must be a positive duration'],
  [['--for', '0s'], '--for must be a positive duration'],
  [['--seeds', '5', '--merge', 'x'], '--seeds cannot be combined with --merge'],
])('rejects %j', async (flags, message) => {
  expect(await explore(correct, ...flags)).toMatchObject({
    code: EXIT.badInput,
    err: expect.stringContaining(message),
  });
});
