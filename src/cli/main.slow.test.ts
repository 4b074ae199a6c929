import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../support/package-root.js';

/** These tests start the built CLI as a process, to cover pipes, signals and exit codes. */
const MAIN = compiledEntry('src/cli/main.ts');
const folder = mkdtempSync(join(tmpdir(), 'main-'));
afterAll(() => rmSync(folder, { recursive: true }));

function shell(command: string, env: Record<string, string> = {}): Promise<{ code: number; out: string; err: string }> {
  const { TOUCHSTONE_NATS_URL: _url, ...inherited } = process.env;
  return new Promise((resolve) => {
    const options = { cwd: folder, env: { ...inherited, ...env, T: `node ${MAIN}` } };
    execFile('bash', ['-c', `set -o pipefail; ${command}`], options, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}

test('refuses to start on native Windows and advises WSL', async () => {
  const fakeWindows = join(folder, 'fake-windows.cjs');
  writeFileSync(fakeWindows, "Object.defineProperty(process, 'platform', { value: 'win32' });");
  expect(await shell(`node --require ${fakeWindows} ${MAIN} list systems`)).toEqual({
    code: 2,
    out: '',
    err: expect.stringMatching(/^Touchstone does not run on native Windows.*\nUse WSL instead/),
  });
});

test('exits normally if the reader closes the pipe', async () => {
  expect(await shell('$T list scenarios | head -n 1 | wc -l')).toEqual({ code: 0, out: '1\n', err: '' });
});

test('names a missing TMPDIR, and exits with 2', async () => {
  writeFileSync(join(folder, 'idle.mjs'), '');
  writeFileSync(
    join(folder, 'echo.yaml'),
    '{scenario: echo, system: echo, nodes: {count: 1}, workload: {operations: 1}}',
  );
  const { code, err } = await shell('$T run echo.yaml --sim --node "node idle.mjs"', { TMPDIR: join(folder, 'none') });
  expect([code, err]).toEqual([2, expect.stringContaining('does not exist (ENOENT). Create it, or set TMPDIR')]);
});

const testWithDevFull = existsSync('/dev/full') ? test : test.skip;

testWithDevFull.each(['list scenarios', '--help'])(
  'exits with 2 if the output of %s cannot be written',
  async (args) => {
    const { code, err } = await shell(`$T ${args} > /dev/full`);
    expect([code, err]).toEqual([2, expect.stringContaining('cannot write standard output: no space left on device')]);
  },
);

test('writes large output to a pipe completely', async () => {
  const scenario = join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml');
  const { code, out } = await shell(`$T run ${scenario} --sim --json --out json | cat`);
  expect(code).toBe(0);
  expect(JSON.parse(out).runs).toHaveLength(1);
}, 30_000);

test('reads an assignment input from standard input', async () => {
  const { code, out } = await shell("printf 'balance 1\\n' | $T run --system mutex-ledger --input - --sim --out input");
  expect([code, out.trimEnd().split('\n').at(-1)]).toEqual([0, 'Balance: $10.0']);
}, 30_000);

test('exits with 4, without a stack or password, if the broker in TOUCHSTONE_NATS_URL is unreachable', async () => {
  const scenario = join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml');
  const env = { TOUCHSTONE_NATS_URL: 'nats://user:secret@127.0.0.1:1' };
  const { code, out, err } = await shell(`$T run ${scenario} --out broken`, env);
  expect({ code, err }).toEqual({ code: 4, err: '' });
  expect(out).toMatch(/^BROKEN {2}.*nats:\/\/127\.0\.0\.1:1/);
  expect(out).not.toContain('secret');
}, 30_000);

test('exits with 130 on an interrupt and leaves a history that can be checked', async () => {
  const scenario = join(folder, 'long.yaml');
  writeFileSync(scenario, 'scenario: long\nsystem: mutex-ledger\nworkload: {operations: 1000000}\n');
  const child = spawn(process.execPath, [MAIN, 'run', scenario, '--out', 'long'], { cwd: folder });
  let err = '';
  let out = '';
  child.stderr.on('data', (chunk) => (err += chunk));
  child.stdout.on('data', (chunk) => (out += chunk));
  const ended = new Promise((resolve) => child.on('close', resolve));
  while (!isRecording(join(folder, 'long'))) await new Promise((resolve) => setTimeout(resolve, 20));
  child.kill('SIGINT');
  expect(await ended).toBe(130);
  expect(err).toContain('Interrupted: stopping the run.');
  expect(out).toMatch(/^BROKEN {2}interrupted$/m);
  const { code } = await shell('$T check long/*/history.jsonl');
  expect([0, 3]).toContain(code);
}, 60_000);

function isRecording(runs: string): boolean {
  return (
    existsSync(runs) &&
    readdirSync(runs).some((run) => {
      const history = join(runs, run, 'history.jsonl');
      return existsSync(history) && statSync(history).size > 0;
    })
  );
}

test('refuses to start on an old Node.js', async () => {
  const fakeVersion = join(folder, 'fake-version.cjs');
  writeFileSync(fakeVersion, "Object.defineProperty(process.versions, 'node', { value: '24.16.0' });");
  expect(await shell(`node --require ${fakeVersion} ${MAIN} list systems`)).toEqual({
    code: 2,
    out: '',
    err: 'Touchstone needs Node.js 26 or newer, but this is 24.16.0.\n',
  });
});
