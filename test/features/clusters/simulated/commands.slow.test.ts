import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { analyzeCode } from '../../../../src/features/simulators/native/code/code-sites.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { PYTHON } from '../../../support/examples/languages.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const folder = mkdtempSync(join(tmpdir(), 'touchstone-native-'));
const out = join(folder, 'runs');
afterEach(() => {
  delete process.env.TOUCHSTONE_STEP_LIMIT;
  discardPooledProcesses();
  rmSync(out, { recursive: true, force: true });
});
afterAll(() => rmSync(folder, { recursive: true }));

function compile(source: string, ...flags: string[]): string {
  const path = join(folder, 'program');
  execFileSync('cc', [join(TESTDATA, source), '-pthread', '-o', path, ...flags]);
  return path;
}

function writeScenario(fields: object = {}): string {
  const path = join(folder, 'scenario.yaml');
  const workload = { clients: 4, operations: 30 };
  writeFileSync(
    path,
    JSON.stringify({ scenario: 'count', system: 'g-counter', nodes: { count: 1 }, workload, ...fields }),
  );
  return path;
}

async function touchstone(node: string, ...args: string[]) {
  const result = await runCli([...args, '--node', node, '--out', out]);
  return { code: result.code, text: (result.err + result.out).replace(/\s+/g, ' ') };
}

const ending = (code: number, text: RegExp | string) => ({ code, text: expect.stringMatching(text) });
const threadedAt = (request: number) => `${PYTHON} ${join(TESTDATA, 'counter.py')} ${request}`;
const SEARCH = ['--first-seed', '1', '--seeds', '200', '--jobs', '1', '--fail-fast', '--shrink'];

for (const flag of ['-fplt', '-Wl,-z,ibtplt'])
  testNatively(`only real instructions are found in a stripped file (${flag})`, async () => {
    const sites = analyzeCode(compile('tables.s', '-shared', '-s', flag), true);
    expect(sites.map(({ kind, length }) => `${kind}/${length}`)).toEqual(['1/2', '2/4', '3/3', '4/4', '5/4', '5/5']);
    expect(sites.at(-1)!.place!.at).toBe('probe+0x16');
  });

testNatively('a lost update is shrunk to a stall at its source line', async () => {
  const program = compile('counter.c', '-g');
  expect(await touchstone(`${program} race`, 'explore', writeScenario(), ...SEARCH)).toEqual(
    ending(1, /thread of n0 stall\w+ at counter\.c:\d+ in add/),
  );
  const [shrunk] = globSync('*.yaml', { cwd: out, absolute: true });
  expect(readFileSync(shrunk!, 'utf8')).toContain('simulator: native');
  expect(await touchstone(`${program} race`, 'run', shrunk!)).toEqual(ending(1, 'in native simulation'));
});

testNatively('a run starts again natively when its link refuses it, unless the user has chosen', async () => {
  const run = ['run', writeScenario(), '--sim'];
  expect(await touchstone(threadedAt(5), ...run)).toEqual(
    ending(0, /because it starts a thread.*in native simulation/),
  );
  expect(await touchstone(threadedAt(5), ...run, '--simulator', 'portable')).toEqual(ending(2, 'starts a thread'));
});

testNatively('replay says that the executable has changed', async () => {
  const program = compile('counter.c');
  expect(await touchstone(program, 'run', writeScenario(), '--sim')).toEqual(ending(0, 'in native simulation'));
  const history = join(out, 'count-seed-1/history.jsonl');
  expect(await touchstone(program, 'replay', history)).toEqual({
    code: 0,
    text: expect.not.stringContaining('differ'),
  });
  expect(await touchstone(compile('counter.c', '-O1'), 'replay', history)).toEqual(ending(0, 'The program differs'));
});

testNatively('a failure that does not repeat is no violation', async () => {
  const node = `${compile('counter.c')} unrepeatable ${join(out, 'count-seed-1/n0.1.log')}`;
  expect(await touchstone(node, 'run', writeScenario(), '--sim')).toEqual(ending(4, 'could not repeat this run'));
});

testNatively('run shows the first system call in which two runs differ', async () => {
  expect(await touchstone(`${compile('counter.c')} rdrand`, 'run', writeScenario(), '--sim')).toEqual(
    ending(4, /both n0 \S+ \d+ write\(2, .* one n0 \S+ \d+ write = 17 "total \d+\." .* the other n0 /),
  );
});

testNatively('a crash is reported with its signal and its line', async () => {
  const result = await touchstone(`${compile('counter.c', '-g')} crash`, 'run', writeScenario(), '--sim');
  expect(result.text).toMatch(/SIGSEGV at counter\.c:\d+ in main/);
});

testNatively('a spin loop may count its turns if it pauses', async () => {
  expect(await touchstone(`${compile('counter.c')} backoff`, 'run', writeScenario(), '--sim')).toEqual(
    ending(0, 'PASS'),
  );
});

for (const [mistake, why] of [
  ['unsupported', 'makes the system call sysfs'],
  ['absent', 'failed soon after it made the system call io_uring_setup'],
  ['volatile', 'synced /run/tmp/state and was restarted'],
  ['lost', 'looks for /tmp/touchstone-private-state after a restart'],
  ['endless', 'a loop that waits for another thread'],
] as const)
  testNatively(`a program is refused: ${mistake}`, async () => {
    if (mistake === 'endless') process.env.TOUCHSTONE_STEP_LIMIT = '0.5';
    const scenario = writeScenario({
      workload: { clients: 1, duration: '200ms' },
      faults: [{ at: '50ms', for: '10ms', crash: 'n0' }],
    });
    expect(await touchstone(`${compile('counter.c')} ${mistake}`, 'run', scenario, '--sim')).toEqual(ending(2, why));
  });
