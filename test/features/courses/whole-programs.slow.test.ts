import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run as runInLibrary } from '../../../src/api/run.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { addSecretVariables } from '../../../src/support/secrets/redact.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const SCRIPT = join(PACKAGE_ROOT, 'specs/snapshot-bank/golden/original-example.txt');
const folder = mkdtempSync(join(tmpdir(), 'whole-programs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const master = (words: string) => `python3 -ES ${TESTDATA}/master.py ${words}`;
const flagsOf = (command: string, input = SCRIPT) => ['--input', input, '--program', command, '--out', folder];

async function call(args: string[]) {
  const { code, out, err } = await runCli(args);
  const history = /^history {2}(\S+)/m.exec(out)?.[1] ?? '';
  return { code, out, text: (out + err).replace(/\s+/g, ' '), history };
}

const run = (command: string, ...flags: string[]) =>
  call(['run', '--system', 'snapshot-bank', ...flagsOf(command), ...flags]);

testNatively('every style of polling ends, and its run repeats', async () => {
  const input = join(folder, 'refusal.txt');
  writeFileSync(input, 'StartMaster\nCreateNode 1 5\nCreateNode 2 5\nSend 1 2 9\n');
  const args = ['run', '--system', 'snapshot-bank', ...flagsOf(`python3 -S ${TESTDATA}/polling.py`, input), '--sim'];
  const first = await call(args);
  const second = await call(args);
  expect(first.text).toMatch(/^PASS /);
  expect(readFileSync(second.history, 'utf8')).toBe(readFileSync(first.history, 'utf8'));
});

testNatively('a loop that polls for ever is reported', async () => {
  const code =
    'import multiprocessing as m, os\ne = m.get_context("fork").Event()\nos.fork() or os._exit(0)\nwhile not e.is_set(): pass';
  const { text } = await run(`python3 -S -c '${code}'`, '--sim', '--program-timeout', '2s');
  expect(text).toMatch(/^FAIL .* did not exit within 2 s of virtual time/);
});

testNatively('a program that outlasts the default timeout is not accused', async () => {
  const { code, text } = await run("python3 -S -c 'import time; time.sleep(150)'", '--sim');
  expect([code, text]).toEqual([4, expect.stringContaining('raise --program-timeout')]);
});

testNatively('a wrong output fails, also when its history is checked again', async () => {
  const { code, text, history } = await run(master('wrong {input}'), '--sim');
  expect([code, text]).toEqual([1, expect.stringMatching(/^FAIL snapshot-consistency/)]);
  expect(text).toContain('> output line 5: ---Node states output line 6: node 1 = 301');
  expect((await call(['check', history])).text).toMatch(/^FAIL snapshot-consistency/);
  expect((await call(['replay', history])).text).toContain('replay never runs a command from a history');
});

testNatively('neither the checked output nor the log is saved with its secrets', async () => {
  addSecretVariables({ PRINTED_KEY: 'made-up-key-1' });
  for (const host of [[], ['--sim']]) {
    const { history } = await run('echo made-up-key-1', ...host);
    const saved = ['output.txt', 'program.log'].map((file) => readFileSync(join(history, '..', file), 'utf8').trim());
    expect(saved).toEqual(['<masked PRINTED_KEY>', '***']);
  }
});

testNatively('a crash is reported with its last lines', async () => {
  const { text } = await run(master('crash'), '--sim');
  expect(text).toMatch(/^FAIL protocol\/died.*AssertionError: no state to collect/);
});

testNatively('only a file that this run wrote is checked', async () => {
  const file = join(folder, 'result.txt');
  for (const host of [[], ['--sim']]) {
    expect((await run(master(`ok {input} ${file}`), '--program-output', file, ...host)).text).toMatch(/^PASS /);
    const stale = await run('true', '--program-output', file, ...host);
    expect([stale.code, stale.text]).toEqual([3, expect.stringContaining('without writing anything')]);
  }
});

testNatively('a search passes a correct program, and finds a race', async () => {
  // Schedules depend on paths and on the interpreter's build. With this many chances, most seeds hit the race on any machine.
  const input = join(folder, 'exchanges.txt');
  const exchanges = 'Send 1 2 3\nSend 2 1 4\nReceive 2 1\nReceive 1 2\n'.repeat(10);
  writeFileSync(input, `StartMaster\nCreateNode 1 50\nCreateNode 2 50\n${exchanges}KillAll\n`);
  const explore = (mode: string, seeds: string) =>
    call([
      'explore',
      'snapshot-bank',
      ...flagsOf(master(mode), input),
      '--first-seed',
      '1',
      '--seeds',
      seeds,
      '--jobs',
      '1',
      '--no-shrink',
    ]);
  expect((await explore('ok', '2')).code).toBe(0);
  expect((await explore('race', '30')).code).toBe(1);
});

testNatively('in real time, the library checks a program and kills the child that outlives it', async () => {
  const out = join(folder, 'library');
  const result = await runInLibrary('snapshot-bank', { program: master('orphan'), input: SCRIPT, out });
  expect(result.verdict).toBe('pass');
  const log = readFileSync(join(out, readdirSync(out)[0]!, 'program.log'), 'utf8');
  const readState = () => readFileSync(`/proc/${/orphan (\d+)/.exec(log)![1]}/stat`, 'utf8');
  let state = 'gone';
  try {
    state = readState().split(' ')[2]!;
  } catch (error) {
    if (!/ENOENT|ESRCH/.test(String(error))) throw error;
  }
  expect(['gone', 'Z', 'X']).toContain(state);
});

test.each([
  [['run', '--system', 'bank', '--input', SCRIPT, '--program', 'true'], 'needs the system of its assignment'],
  [['run', '--system', 'snapshot-bank', '--program', 'true'], 'requires --input'],
  [['explore', 'snapshot-bank', '--input', SCRIPT], '--input requires --program'],
  [['explore', 'snapshot-bank', ...flagsOf('true'), '--node', 'x'], '--node cannot be combined with --program'],
])('%j is rejected', async (args, message) => {
  expect(await call(args)).toMatchObject({ code: 2, text: expect.stringContaining(message) });
});
