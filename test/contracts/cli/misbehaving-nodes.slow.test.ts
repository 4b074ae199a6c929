import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../../src/app/exit-code.js';
import type { History } from '../../../src/history/history.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { guardFolder, removeGuardedFolder } from '../../../src/support/processes/process-groups.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';

/** When a node, broker or runner misbehaves or dies, the CLI must exit, name the culprit and leave nothing behind. */

const MAIN = compiledEntry('src/cli/main.ts');
const HARNESS = join(PACKAGE_ROOT, 'scenarios/harness');
const folder = mkdtempSync(join(tmpdir(), 'hostile-'));
// Starts this process's cleanup watchdog now, so that it is not mistaken for a leftover of a run.
guardFolder(folder);
afterAll(() => removeGuardedFolder(folder));

/** The places where a run can leave something behind. */
interface RunArtifacts {
  /** A value in the environment of every process that the run starts. */
  marker: string;
  temporary: string;
  runs: string;
}

interface Run extends RunArtifacts {
  child: ChildProcess;
  out: string;
  /** Resolves to the exit code, or to the signal that killed the runner. */
  ended: Promise<number | string>;
}

let count = 0;

function newArtifacts(): RunArtifacts {
  const marker = `hostile-${process.pid}-${++count}`;
  const temporary = join(folder, `tmp-${count}`);
  mkdirSync(temporary);
  return { marker, temporary, runs: join(folder, `runs-${count}`) };
}

/** Starts the runner as a separate process, so that it can be killed. */
function startRunner(...args: string[]): Run {
  const artifacts = newArtifacts();
  const { TOUCHSTONE_NATS_URL: _url, ...inherited } = process.env;
  const child = spawn(process.execPath, [MAIN, 'run', ...args, '--out', artifacts.runs], {
    cwd: PACKAGE_ROOT,
    env: { ...inherited, TMPDIR: artifacts.temporary, HOSTILE_MARK: artifacts.marker },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const run: Run = { ...artifacts, child, out: '', ended: Promise.resolve(0) };
  for (const stream of [child.stdout!, child.stderr!]) stream.on('data', (chunk) => (run.out += chunk));
  run.ended = new Promise((resolve) => child.on('close', (code, signal) => resolve(code ?? signal!)));
  return run;
}

/** Runs the CLI in this process. Its nodes and broker are still separate processes. */
async function runInProcess(...args: string[]): Promise<RunArtifacts & { code: number; out: string }> {
  const artifacts = newArtifacts();
  const { TMPDIR, HOSTILE_MARK } = process.env;
  Object.assign(process.env, { TMPDIR: artifacts.temporary, HOSTILE_MARK: artifacts.marker });
  try {
    const { code, out, err } = await runCli(['run', ...args, '--out', artifacts.runs]);
    return { ...artifacts, code, out: out + err };
  } finally {
    for (const [name, value] of Object.entries({ TMPDIR, HOSTILE_MARK })) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
  }
}

/** Returns the live processes that a run started. */
function processesOf({ marker }: RunArtifacts): { pid: number; command: string }[] {
  const listed = spawnSync('ps', ['axeww', '-o', 'pid=,stat=,command='], { encoding: 'utf8', maxBuffer: 2 ** 26 });
  return listed.stdout.split('\n').flatMap((line) => {
    const [, pid, stat, command] = /^\s*(\d+)\s+(\S+)\s+(.*)$/.exec(line) ?? [];
    return command?.includes(`HOSTILE_MARK=${marker}`) && !stat!.startsWith('Z') ? [{ pid: Number(pid), command }] : [];
  });
}

/** Waits until a run has no processes and no temporary files left. If any remain, the test times out. */
async function waitForCleanup(run: RunArtifacts): Promise<void> {
  while (readdirSync(run.temporary).length > 0 || processesOf(run).length > 0)
    await new Promise((resolve) => setTimeout(resolve, 20));
}

function historyPathOf({ runs }: RunArtifacts): string | undefined {
  const names = existsSync(runs) ? readdirSync(runs) : [];
  const path = join(runs, names[0] ?? '', 'history.jsonl');
  return names.length === 1 && existsSync(path) ? path : undefined;
}

const historyOf = (run: RunArtifacts): History => readHistoryFile(historyPathOf(run)!);

/** Waits until the history file has at least `bytes` bytes, and returns its path. */
async function waitForHistory(run: Run, bytes: number): Promise<string> {
  for (;;) {
    const path = historyPathOf(run);
    if (path !== undefined && statSync(path).size >= bytes) return path;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** For each scenario with a misbehaving node: the exit code, the expected output, and whether to test it on both brokers. */
const EXPECTED_RESULTS: Record<string, [code: number, output: RegExp, brokers?: 'both']> = {
  'garbage-bytes': [0, /^FAIL {2}protocol\/garbled: n2 sent n1 a payload that is not a valid message: not UTF-8\.$/m],
  'deep-json': [4, /^BROKEN {2}the output of n2 exceeded Touchstone's limit \(nested deeper than 64\)/m],
  'large-message': [
    4,
    /^BROKEN {2}the output of n2 exceeded Touchstone's limit \(2097\d+ bytes; the limit is 1048576\)/m,
  ],
  'enormous-message': [
    4,
    /^BROKEN {2}the output of n2 exceeded Touchstone's limit \(it announced a payload above the limit/m,
    'both',
  ],
  'forged-subject': [0, /^FAIL {2}protocol\/misbehaved: n2 tried to publish to "ts\.\w+\.out\.n3\.1\.n1"\.$/m, 'both'],
  'forged-envelope': [
    0,
    /^FAIL {2}protocol\/envelope: n2 sent n1 a message of type "RELEASE", but its src field is "n3"\.$/m,
  ],
  'endless-flood': [4, /^BROKEN {2}the traffic exceeded Touchstone's limit: \d+ messages of 66 kB /m],
  'malformed-batch': [0, /^FAIL {2}protocol\/garbled: n2 published .*: line 1 of a batch does not have the form /m],
  'endless-trespassing': [0, /^FAIL {2}protocol\/misbehaved: n2 tried to publish to "not\.its\.own"\.$/m, 'both'],
  'hostile-words': [0, /^ +n2 sent n1 a message of type "\\x1b\[2J\\x1b\]0;pwned\\x07\\r\\nPASS {2}/m],
  'death-inside': [0, /^FAIL {2}protocol\/died: n3 exited unexpectedly \(code 3: exiting while holding the lock\)\. /m],
  'killed-wrapper': [0, /^FAIL {2}protocol\/died: n2 exited unexpectedly \(SIGKILL\)\.$/m],
  'stopped-node': [0, /^PASS {2}\d checks passed\.$/m],
  'much-output': [0, /^PASS {2}2 checks passed\.$/m],
  'never-ready': [4, /^BROKEN {2}n1 did not reply to init within 1 s\..* raise limits\.start/m],
  'exit-at-start': [
    1,
    /^FAIL {2}protocol\/died: n2 exited unexpectedly \(code 3: startup failed\)\.\n {6}The run could not complete: n2 exited before/m,
  ],
};

/** Returns the exit code that the comment at the top of a harness scenario gives. */
function documentedExitCode(file: string): string | undefined {
  const text = readFileSync(join(HARNESS, file), 'utf8').replaceAll('\n# ', ' ');
  return /\bexit code is (\d+)/.exec(text)?.[1];
}

test('covers every harness scenario that documents an exit code', () => {
  const files = readdirSync(HARNESS).filter((file) => file.endsWith('.yaml'));
  const documented = files.filter((file) => documentedExitCode(file) !== undefined);
  expect(documented.sort()).toEqual(
    Object.keys(EXPECTED_RESULTS)
      .map((name) => `${name}.yaml`)
      .sort(),
  );
});

test.each(Object.entries(EXPECTED_RESULTS))('%s documents its exit code', (name, [code]) => {
  expect(documentedExitCode(`${name}.yaml`)).toBe(String(code));
});

const MISSING_SERVER = findNatsServer() === undefined ? 'needs nats-server' : undefined;
/** The broker-dependent cases also run on a real nats-server. */
const BROKERS = MISSING_SERVER ? ['embedded'] : ['embedded', 'server'];
/** A real server is one more process that a run could leave behind. */
const PREFERRED_BROKER = MISSING_SERVER ? 'embedded' : 'server';

const cases = Object.entries(EXPECTED_RESULTS).flatMap(([name, [code, pattern, where]]) => {
  const brokers = where === 'both' ? BROKERS : ['embedded'];
  return brokers.map((broker) => ({ name, code, pattern, broker }));
});

test.each(cases)('reports $name and cleans up, on broker $broker', async ({ name, code, pattern, broker }) => {
  const run = await runInProcess(join('scenarios/harness', `${name}.yaml`), '--nats', broker, '--verbose');
  expect([run.code, run.out]).toEqual([code, expect.stringMatching(pattern)]);
  expect(run.out).not.toMatch(/[^\P{C}\n]|^\s*::|##\w*\[/mu);
  await waitForCleanup(run);
  const history = historyOf(run);
  expect(history.ending).toBe('sealed');
  expect(history.length).toBeLessThan(300_000);
  const output = join(historyPathOf(run)!, '../n2.1.out.log');
  expect(existsSync(output) ? statSync(output).size : 0).toBeLessThan(2 ** 22 + 100);
});

/** Starts a run that would take about an hour. */
function startLong(broker: string): Run {
  const scenario = join(folder, 'long.yaml');
  writeFileSync(scenario, 'scenario: long\nsystem: mutex-ledger\nworkload: {operations: 10000000}\n');
  return startRunner(scenario, '--nats', broker);
}

test('a killed runner leaves a truncated but readable history and nothing else', async () => {
  const run = startLong(PREFERRED_BROKER);
  await waitForHistory(run, 100_000);
  expect(processesOf(run).filter(({ command }) => command.includes('child.js'))).toHaveLength(3);
  run.child.kill('SIGKILL');
  expect(await run.ended).toBe('SIGKILL');
  await waitForCleanup(run);
  const history = historyOf(run);
  expect(history.ending).toBe('torn');
  expect(history.length).toBeGreaterThan(100);
});

test('an interrupted runner seals its history', async () => {
  const run = startLong(PREFERRED_BROKER);
  await waitForHistory(run, 100_000);
  run.child.kill('SIGINT');
  expect([await run.ended, run.out]).toEqual([EXIT.interrupted, expect.stringMatching(/^BROKEN {2}interrupted$/m)]);
  await waitForCleanup(run);
  const history = historyOf(run);
  expect([history.ending, kindsOf(history).includes('run/unsettled')]).toEqual(['sealed', true]);
});

test.each(['SIGKILL', 'SIGINT'] as const)('%s ends a simulation and the processes of its nodes', async (signal) => {
  const scenario = join(folder, 'long-simulation.yaml');
  writeFileSync(
    scenario,
    'scenario: long\nsystem: mutex-ledger\nnodes: {count: 2}\nworkload: {operations: 10000000}\n',
  );
  const run = startRunner(scenario, '--sim', '--node', 'node examples/mutex-ledger/javascript/node.mjs');
  await waitForHistory(run, 100_000);
  const fifos = processesOf(run).flatMap(({ command }) => /TOUCHSTONE_SIM_IN=(\S+)/.exec(command)?.[1] ?? []);
  expect(fifos.map(existsSync)).toEqual([true, true]);
  run.child.kill(signal);
  expect(await run.ended).toBe(signal === 'SIGINT' ? EXIT.interrupted : signal);
  await waitForCleanup(run);
  expect(fifos.map(existsSync)).toEqual([false, false]);
  expect(historyOf(run).ending).toBe(signal === 'SIGINT' ? 'sealed' : 'torn');
});

testUnlessMissing(MISSING_SERVER)('blames a killed broker and not the nodes', async () => {
  const run = startLong('server');
  await waitForHistory(run, 100_000);
  const server = processesOf(run).find(({ command }) => /^\S*nats-server /.test(command))!;
  process.kill(server.pid, 'SIGKILL');
  expect([await run.ended, run.out]).toEqual([EXIT.broken, expect.stringMatching(/^BROKEN {2}.*nats/m)]);
  await waitForCleanup(run);
  const history = historyOf(run);
  expect([history.ending, kindsOf(history).includes('run/exit')]).toEqual(['sealed', false]);
});

function kindsOf(history: History): string[] {
  return Array.from({ length: history.length }, (_, row) => {
    const { v, k } = history.kinds[history.kind[row]!]!;
    return `${v}/${k}`;
  });
}
