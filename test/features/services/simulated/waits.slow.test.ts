import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { chooseTraceFile, compareTraces } from '../../../../src/features/simulators/native/call-trace.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const testWithGo = testUnlessMissing(probeNativeLink(), probeProgram('Go', '.', 'go', 'version'));
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/waits');
const folder = mkdtempSync(join(tmpdir(), 'waits-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function simulate(command: string, ...more: string[]): Promise<string> {
  const flags = ['--input', join(TESTDATA, 'script.txt'), '--program', command, '--out', folder, ...more];
  const { out, err } = await runCli(['run', '--system', 'snapshot-bank', '--sim', ...flags]);
  return out + err;
}

function readLog(report: string): string {
  return readFileSync(join(/^history {2}(\S+)/m.exec(report)![1]!, '../program.log'), 'utf8');
}

testNatively('a closed UDP port refuses', async () => {
  expect(await simulate(`python3 -S ${TESTDATA}/refused.py`)).toMatch(/^PASS /);
});

testWithGo("Go's lookup of a name fails at once", async () => {
  execFileSync('go', ['build', '-o', folder, join(TESTDATA, 'lookup.go')]);
  expect(await simulate(join(folder, 'lookup'))).toMatch(/^PASS /);
});

describe('Python', () => {
  const run = (file: string) => simulate(`python3 -S ${TESTDATA}/${file}`);

  testNatively('loops that wait, work or calibrate end in time, and after the same turns in every run', async () => {
    const report = await run('loops.py');
    expect(report).toMatch(/^PASS /);
    const log = readLog(report);
    expect(log).toMatch(/^counting [1-9]/m);
    expect(readLog(await run('loops.py'))).toBe(log);
  });

  testNatively('an endless loop is refused with its line', async () => {
    discardPooledProcesses();
    process.env.TOUCHSTONE_STEP_LIMIT = '2';
    try {
      expect(await run('endless.py')).toMatch(/cannot be simulated: .*endless\.py:\d+\s+in\s+count.*real time/s);
    } finally {
      delete process.env.TOUCHSTONE_STEP_LIMIT;
      discardPooledProcesses();
    }
  });
});

describe('the cost of a loop', () => {
  const WAIT_SECONDS = 30;
  const programs = { py: `python3 -S ${TESTDATA}/styles.py`, cpp: join(folder, 'cpp'), go: join(folder, 'go') };
  const compilers = {
    py: [],
    cpp: ['g++', '-O2', '-w', '-pthread', '-o', programs.cpp, join(TESTDATA, 'styles.cpp')],
    go: ['go', 'build', '-o', programs.go, join(TESTDATA, 'spin.go')],
  };
  const tests = {
    py: testNatively,
    cpp: testUnlessMissing(probeNativeLink(), probeProgram('g++', '.', 'g++', '--version')),
    go: testWithGo,
  };
  type Language = keyof typeof programs;

  /** Returns the virtual seconds that a style took, and the trace, in which each stop of a thread has a line. */
  async function measure(language: Language, style: string) {
    const [compiler, ...args] = compilers[language];
    if (compiler !== undefined && !existsSync(programs[language])) execFileSync(compiler, args);
    const file = join(folder, 'trace');
    rmSync(file, { force: true });
    discardPooledProcesses();
    chooseTraceFile(file);
    try {
      const report = await simulate(`${programs[language]} ${WAIT_SECONDS} ${style}`, '--program-timeout', '10m');
      expect(report).toMatch(/^PASS /);
      const seconds = Number(new RegExp(`^${style} (.+)`, 'm').exec(readLog(report))![1]);
      const trace = readFileSync(file, 'latin1');
      return { seconds, trace, stops: trace.match(/( at [0-9a-f]+|preempted)$/gm)!.length };
    } finally {
      chooseTraceFile(undefined);
      discardPooledProcesses();
    }
  }

  // At full speed, a loop of system calls makes a million stops in each second, and a loop that yields makes a thousand.
  const WAITS: [Language, style: string, maxStops: number][] = [
    ['py', 'wait_flag', 1500],
    ['go', 'wait_spin', 1500],
    ['cpp', 'wait_atomic', 5000],
  ];

  async function expectFewStops(language: Language, style: string, maxStops: number): Promise<string> {
    const { seconds, stops, trace } = await measure(language, style);
    expect(stops).toBeLessThan(maxStops);
    expect(seconds).toBeGreaterThanOrEqual(WAIT_SECONDS);
    expect(seconds).toBeLessThan(WAIT_SECONDS + 0.6);
    return trace;
  }

  for (const [language, style, maxStops] of WAITS)
    tests[language](`${style} in ${language} makes few stops, and ends in time`, async () => {
      await expectFewStops(language, style, maxStops);
    });

  // The limits are virtual seconds. Most of these times are stalls.
  const WORK: [Language, style: string, maxSeconds: number][] = [
    ['py', 'work_after_waits', 0.2],
    ['py', 'work_draining', 0.02],
    ['cpp', 'work_in_new_thread', 1],
    ['go', 'work_on_one_core', 0.2],
  ];
  for (const [language, style, maxSeconds] of WORK)
    tests[language](`${style} in ${language} is not taken for waiting`, async () => {
      expect((await measure(language, style)).seconds).toBeLessThan(maxSeconds);
    });

  testNatively('a loop that reads the clock gets only short dozes', async () => {
    const trace = await expectFewStops('py', 'wait_clock', 5000);
    const times = [...trace.matchAll(/^\S+ (\d+\.\d+) /gm)].map((match) => Number(match[1])).filter((time) => time > 1);
    const pauses = times.slice(1).map((time, i) => (time < WAIT_SECONDS ? time - times[i]! : 0));
    expect(Math.max(...pauses)).toBeGreaterThan(0.01);
    expect(Math.max(...pauses)).toBeLessThan(0.05);
  });

  testNatively('a run with dozes repeats', async () => {
    const first = await expectFewStops('py', 'wait_select', 60_000);
    const { trace: second } = await measure('py', 'wait_select');
    // Only a doze leaves this loop without a call for so long.
    const times = [...first.matchAll(/^\S+ (\d+\.\d+) /gm)].map((match) => Number(match[1]));
    const pauses = times.filter((time, i) => i > 0 && time - times[i - 1]! > 0.015);
    expect(pauses.length).toBeGreaterThan(10);
    expect(compareTraces(Buffer.from(first), Buffer.from(second))).toBeUndefined();
  });
});
