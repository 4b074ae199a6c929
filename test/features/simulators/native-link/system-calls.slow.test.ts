import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { createNativeLinkCommand } from '../../../../src/features/simulators/lockstep/environment.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import {
  createMachineSimulator,
  type MachineSimulator,
} from '../../../../src/features/simulators/machine-simulator.js';
import type { NativeServer } from '../../../../src/features/simulators/native/program.js';
import type { HostListener } from '../../../../src/hosts/host.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const LINK = join(PACKAGE_ROOT, 'links/native');
const TESTDATA = join(PACKAGE_ROOT, 'test/features/simulators/native-link/testdata');
const SOURCES = readdirSync(TESTDATA).filter((name) => name.endsWith('.c'));
const RUN_NS = 10e9;

const missing = probeNativeLink();
const testNative = testUnlessMissing(missing);
const folder = mkdtempSync(join(tmpdir(), 'touchstone-probes-'));
const program = join(folder, 'probes');

beforeAll(() => {
  if (missing !== undefined) return;
  const flags = ['-O0', '-Werror', '-fsanitize=address,undefined', '-fno-sanitize-recover=all'];
  execFileSync('sh', ['build.sh', folder, ...flags], { cwd: LINK });
  execFileSync('cc', ['-pthread', '-o', program, ...SOURCES], { cwd: TESTDATA });
  process.env.TOUCHSTONE_NATIVE_LINK = folder;
}, 300_000);

afterAll(() => {
  discardPooledProcesses();
  delete process.env.TOUCHSTONE_NATIVE_LINK;
  rmSync(folder, { recursive: true });
});

function findInSources(names: readonly string[], pattern: RegExp): string[] {
  return names.flatMap((name) => readFileSync(join(TESTDATA, name), 'utf8').match(pattern) ?? []);
}

function runOnKernel(probe: string): string[] {
  const env = { TOUCHSTONE_DATA_DIR: mkdtempSync(join(folder, 'data-')) };
  return spawnSync(program, [probe], { env, encoding: 'utf8', timeout: 100_000 }).stderr.trimEnd().split('\n');
}

/** Returns what the last incarnation printed. Throws if the simulated disk differs from the real folder at the end. */
function simulate(
  probe: string,
  seed = 1,
  plan: (host: MachineSimulator) => void = () => {},
  server?: NativeServer,
): string[] {
  const listener: HostListener = { started() {}, published() {}, reported() {}, exited() {}, broken() {} };
  const asServer = server && { argv: [program, probe], cwd: '/run/data', variables: { TOUCHSTONE_DATA_DIR: '.' } };
  const programs = { n1: { ...createNativeLinkCommand([program, probe], asServer), ...(server && { server }) } };
  const host = createMachineSimulator({ seed, programs, inbox: 0 }, listener);
  try {
    host.start('n1', 1);
    plan(host);
    host.schedule(RUN_NS, host.close);
    host.run(() => false);
  } finally {
    host.close();
  }
  return (host.output.at(-1)?.text ?? '')
    .replace(/^\[t=[\d.]+\] /gm, '')
    .trimEnd()
    .split('\n');
}

const resultsOf = (lines: readonly string[]) => lines.map((line) => line.replace(/.*[:=] /, ''));

for (const probe of findInSources(
  SOURCES.filter((name) => name !== 'simulated.c'),
  /(?<=^PROBE\()\w+/gm,
)) {
  testNative(`the link agrees with the kernel: ${probe}`, async () => {
    const expected = runOnKernel(probe);
    expect(expected.at(-1)).toBe('done');
    for (const seed of [1, 2]) expect(simulate(probe, seed)).toEqual(expected);
  });
}

test('every call that the link handles has a probe', () => {
  const probed = findInSources(SOURCES, /(?<=CALL\(|TRY\(|SYS_)\w+/g);
  const handled = readFileSync(join(LINK, 'calls/table.c'), 'utf8').match(/(?<=^ +HANDLE\()\w+(?=, )/gm)!;
  expect(handled).toContain('futex');
  expect(handled.filter((call) => !probed.includes(call))).toEqual([]);
});

for (const [probe, message] of Object.entries({
  unknown_call: 'the system call 1000',
  write_flags: 'pwritev2 with RWF_APPEND',
  full_batch: 'recvmmsg',
  stopping: 'stops a process',
  exchanging: 'renameat2 with RENAME_EXCHANGE',
  raw_socket: 'socket with SOCK_RAW',
  other_machine: 'port 5432 of 192.0.2.1',
  other_name: 'a name server',
  host_service: 'port 5432 of 127.0.0.1',
})) {
  testNative(`refuses a program even if it ignores the result: ${probe}`, async () => {
    expect(() => simulate(probe)).toThrow(message);
  });
}

testNative('optional calls fail as on a kernel or file system without them', async () => {
  expect(resultsOf(simulate('absent_calls'))).toEqual([
    ...Array(20).fill('Function not implemented'),
    ...['Invalid argument', 'Operation not supported', 'Operation not supported', 'done'],
  ]);
});

testNative('direct I/O must be aligned, as on ext4', async () => {
  const error = 'Invalid argument';
  expect(resultsOf(simulate('direct_io'))).toEqual([
    ...[error, '0', '4096', error, error, error, error, '4096'],
    ...['0', '100', '0', error, '4196', '0', 'done'],
  ]);
});

testNative('calls that only tune performance succeed', async () => {
  expect(new Set(resultsOf(simulate('tuning')))).toEqual(new Set(['0', 'done']));
});

testNative('a terminal has modes and a size, and is read and written in lines', async () => {
  const type = (host: MachineSimulator) => host.deliver('n1', 1, 1, Buffer.from('a\nbcd\n'));
  expect(resultsOf(simulate('terminal', 1, type, { onTerminalOutput() {} }))).toEqual([
    ...['3', '0', '1', '1', '0', '1000', 'Bad address', 'No such device or address'],
    ...['2', '4', 'unflushed', 'done'],
  ]);
});

testNative('stdio does not buffer the lines of an output file', async () => {
  const writes: string[] = [];
  const server: NativeServer = { outputs: ['/run/out'], onOutput: (_, bytes) => writes.push(`${bytes}`) };
  expect(resultsOf(simulate('output_file', 1, undefined, server))).toEqual(['0', '1', '0', 'done']);
  expect(writes).toEqual(['', 'first\n', '', 'second\n']);
});

const restart = (host: MachineSimulator) =>
  host.schedule(1e9, () => {
    host.end('n1', 1, 'kill');
    host.start('n1', 2);
  });

testNative('a power loss keeps what was synced, and may keep the rest', async () => {
  const lines = Array.from({ length: 12 }, (_, seed) => simulate('durability', seed, restart)).flat();
  const kept = ['fsync', 'o_dsync', 'msync', 'unsynced', 'stored'].map((name) => `${name} holds 1: "1"`);
  expect(new Set(lines)).toEqual(new Set([...kept, 'unsynced holds 1: "0"', 'stored holds 1: "0"', 'done']));
});

testNative('extended attributes survive a power loss once they are synced, but not a run', async () => {
  const results = Array.from({ length: 8 }, (_, seed) =>
    resultsOf(simulate('lasting_attributes', seed, restart)).join(),
  );
  expect(new Set(results)).toEqual(new Set(['1,2,3,done', '1,2,No data available,done']));
  expect(resultsOf(simulate('lasting_attributes'))[0]).toBe('No data available');
});

testNative('a failed sync is reported once to each description that was open, and to syncfs', async () => {
  const lines = simulate('shared_errors', 1, (host) => {
    host.setDisk!('n1', { fail: 1 });
    host.schedule(1e9, () => host.setDisk!('n1', { fail: 0 }));
  });
  const error = 'Input/output error';
  expect(resultsOf(lines)).toEqual(['0', error, '0', '0', '0', error, '0', error, '0', 'done']);
});

testNative('a full and failing disk gives ENOSPC and EIO', async () => {
  const lines = simulate('disk_errors', 1, (host) =>
    host.schedule(1e9, () => host.setDisk!('n1', { full: true, fail: 1 })),
  );
  expect(resultsOf(lines)).toEqual([
    ...['1', '0', 'File exists', 'No such file or directory', 'Input/output error'],
    ...Array(7).fill('No space left on device'),
    'done',
  ]);
});

function countDaemonProbes(): number {
  return Number(spawnSync('pgrep', ['--count', '--full', `^${program} daemon`], { encoding: 'utf8' }).stdout);
}

for (const [when, end] of Object.entries({ 'is reused': () => {}, 'is killed': discardPooledProcesses })) {
  testNative(`no daemon outlives a run whose link ${when}`, async () => {
    simulate('daemon', 1, (host) => host.schedule(1e9, () => expect(countDaemonProbes()).toBe(2)));
    end();
    while (countDaemonProbes() > 0) await setTimeout(20);
  });
}
