import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeShrunkScenario } from '../../../../src/features/search/shrink/scenario-file.js';
import { shrink } from '../../../../src/features/search/shrink/shrink.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { rebuildGoModule } from '../../../../src/features/simulators/lockstep/wasi/go-modules.js';
import { digestProgram } from '../../../../src/features/workers/job/digests.js';
import { readStallEvents } from '../../../../src/history/stall-events.js';
import { SCENARIO_CONTEXT } from '../../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../../src/scenario/overrides.js';
import { parseScenario } from '../../../../src/scenario/parse.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { printedLines, storedEvents } from '../../../support/examples/node-programs.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';

/** The Go under test. Set the variable to try another release. */
const GO = process.env.TOUCHSTONE_TEST_GO ?? 'go';
const testGo = testUnlessMissing(probeProgram('go', PACKAGE_ROOT, GO, 'version'));

const MODULE = join(PACKAGE_ROOT, 'test/features/simulators/wasi/testdata/go');
const folder = mkdtempSync(join(tmpdir(), 'touchstone-wasi-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

const IDLE = { system: 'g-counter', nodes: { count: 1 }, checks: ['protocol'], steps: [{ wait: '3s' }], stalls: 'off' };
const BUSY = { system: 'g-counter', nodes: { count: 1 }, workload: { clients: 3, operations: 15 } };

function nodeCommand(argument: string): string[] {
  return ['env', 'GREETING=hi', GO, 'run', '-C', MODULE, './cmd/node', argument];
}

function simulate(argument: string, document: object = IDLE) {
  const scenario = parseScenario(JSON.stringify(document), 'scenario.yaml', SCENARIO_CONTEXT);
  return runInSimulation(withNodeCommand(scenario, nodeCommand(argument)));
}

/** Returns the source lines that contain `text`, as a stall names them. */
function findLines(name: string, text: string): string[] {
  const lines = readFileSync(join(MODULE, 'cmd/node', name), 'utf8').split('\n');
  return lines.flatMap((line, index) => (line.includes(text) ? `cmd/node/${name}:${index + 1}` : []));
}

testGo('clocks, randomness and map order depend only on the seed, and configuration can be read', async () => {
  const lines = printedLines(simulate('runtime'));
  expect(lines.slice(0, 2)).toEqual(['2024 1.5s', 'hello hi <nil>']);
  expect(existsSync('/tmp/touchstone-probe.log')).toBe(false);
  expect(printedLines(simulate('runtime', { ...IDLE, seed: 2 }))[2]).not.toBe(lines[2]);
  expect(printedLines(simulate('runtime'))).toEqual(lines);
});

testGo('files survive a crash, a disk can fill, and a sync can fail and stops only its own goroutine', async () => {
  const faults = [
    { at: '1s', for: '1ms', crash: 'n0' },
    { at: '2s', for: '1s', 'failed-sync': 'n0' },
    { at: '2s', for: '1s', 'disk-full': 'n0' },
  ];
  const concurrent = 'others ran during the sync true';
  expect(printedLines(simulate('files', { ...IDLE, faults }))).toEqual([
    ...['found  0', concurrent],
    ...['found Saved 1', concurrent, 'sync fails true', 'no space true true'],
  ]);
});

testGo('a goroutine can stall at every kind of synchronization', async () => {
  const lines = findLines('probes.go', '// point');
  const { log } = simulate('points', { ...IDLE, stalls: lines.map((at) => ({ at, nth: 1, for: '1ms' })) });
  expect(readStallEvents(log!).map(({ at }) => at)).toEqual(lines);
});

testGo('a correct node passes with stalls, which repeat in a new process and end with the faults', async () => {
  const results = [1, 2, 3, 4, 5].map((seed) => simulate('correct', { ...BUSY, seed }));
  expect(results.map(({ verdict }) => verdict.verdict)).toEqual(Array(5).fill('pass'));
  const stalled = results.filter(({ log }) => readStallEvents(log!).length > 0);
  for (const kinds of stalled.map((result) => storedEvents(result).map(({ k }) => k)))
    expect(kinds.lastIndexOf('stall')).toBeLessThan(kinds.indexOf('healed'));
  discardPooledProcesses();
  expect(simulate('correct', { ...BUSY, seed: stalled[0]!.seed }).bytes).toEqual(stalled[0]!.bytes);
  const timed = simulate('correct', { ...BUSY, seed: stalled[0]!.seed, targets: { availability: 1 } });
  expect(readStallEvents(timed.log!)).toEqual([]);
});

testGo('a lost update is found, and shrunk to a few operations and one stall', async () => {
  const failing = [1, 2, 3, 4, 5, 6, 7, 8]
    .map((seed) => simulate('lost-update', { ...BUSY, seed }))
    .find(({ verdict }) => verdict.verdict === 'fail')!;
  const shrunk = (await shrink(failing.scenario, 'counter/final-value'))!;
  expect(shrunk.operations).toBeLessThanOrEqual(5);
  expect(shrunk.faults).toBe(1);

  const path = writeShrunkScenario(shrunk, failing.scenario, folder);
  const { code, out } = await runCli(['run', path, '--out', folder]);
  const window = [findLines('main.go', '\t\tmu.Unlock()')[0], findLines('main.go', '\t\tmu.Lock()')[0]];
  expect(code).toBe(1);
  expect(window).toContain(/A goroutine of n0 stalled at (\S+)/.exec(out)?.[1]);
});

testGo('a node finds time zones and its executable, and locking a mutex again is logged', async () => {
  expect(printedLines(simulate('machine'))).toEqual([
    '<nil> <nil>',
    expect.stringContaining(`waits at ${findLines('probes.go', '// again')} for what`),
  ]);
});

testGo('time passes for a loop that polls', async () => {
  expect(printedLines(simulate('poll'))).toEqual(['done']);
});

for (const [probe, exit] of Object.entries({
  panic: /^code 2: panic: boom\n.*\npanic: boom at cmd\/node\/probes\.go:\d+$/s,
  exit: /^code 7$/,
  deadlock: /^code 2: fatal error: deadlock on mutexes at cmd\/node\/probes\.go:\d+ and at /,
}))
  testGo(`the node exits on "${probe}"`, async () => {
    expect(storedEvents(simulate(probe)).find(({ k }) => k === 'exit')?.why).toMatch(exit);
  });

for (const [probe, why] of Object.entries({
  listen: `it opens a socket at ${findLines('probes.go', 'net.Listen')}.`,
  exec: `it starts a process at ${findLines('probes.go', 'exec.Command')}.`,
  pipe: 'it exits after a call that WebAssembly lacks: panic: pipe',
  recurse: 'it recurses more deeply in main.recurse',
  'sync-elsewhere': 'only files in TOUCHSTONE_DATA_DIR survive a crash',
  'poll-forever': `a goroutine loops through ${findLines('probes.go', 'time.Hour')} without ever waiting`,
}))
  testGo(`"${probe}" is refused`, async () => expect(() => simulate(probe)).toThrow(why));

testGo('a loop that cannot be interrupted is refused with its function', async () => {
  process.env.TOUCHSTONE_STEP_LIMIT = '1.5';
  try {
    expect(() => simulate('spin')).toThrow('in main.spin without ever waiting');
  } finally {
    delete process.env.TOUCHSTONE_STEP_LIMIT;
  }
});

testGo('a program that does not build is refused with the reason', async () => {
  const build = (...words: string[]) => rebuildGoModule([GO, 'run', ...words], 'stdio');
  expect(() => build('-C', MODULE, './cmd/cgo')).toThrow('uses cgo in main.go');
  expect(() => build('-C', MODULE, './cmd/mmap')).toThrow(/not compile for WebAssembly.*undefined: syscall\.Mmap/s);
  expect(() => build('-C', MODULE, '-race', './cmd/node')).toThrow('cannot be built with -race');
  expect(() => rebuildGoModule(nodeCommand('correct'), 'nats')).toThrow('pass --transport stdio');

  writeFileSync(join(folder, 'broken.go'), 'package main\nfunc main() { missing() }\n');
  const node = `${GO} -C ${folder} run broken.go`;
  const { code, err } = await runCli(['run', 'maelstrom/1-echo', '--sim', '--node', node, '--out', folder]);
  expect(code).toBe(2);
  expect(err).toMatch(/does not compile:\n.*broken\.go:2:15: undefined: missing/s);
});

testGo("a program's digest is that of its module, which depends on the sources but not on their folder", async () => {
  const copy = join(folder, 'copy');
  cpSync(MODULE, copy, { recursive: true });
  function digestIn(root: string) {
    const command = [GO, 'run', '-C', root, './cmd/node', 'correct'];
    rebuildGoModule(command, 'stdio');
    return digestProgram(command);
  }
  const original = digestIn(MODULE);
  expect(digestIn(copy)).toEqual(original);
  const main = join(copy, 'cmd/node/main.go');
  writeFileSync(main, readFileSync(main, 'utf8').replace('total + delta', 'total - delta'));
  expect(digestIn(copy).files).not.toEqual(original.files);
});
