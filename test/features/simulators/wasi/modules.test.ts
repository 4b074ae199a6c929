import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { runCli } from '../../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-wasm-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

/** Every number in these modules is below 128, so it is one byte. */
const sized = (bytes: number[]) => [bytes.length, ...bytes];
const name = (text: string) => sized([...Buffer.from(text)]);
const section = (id: number, ...entries: number[][]) => [id, ...sized([entries.length, ...entries.flat()])];
const I32 = 0x7f;
const I32_CONST = 0x41;
const CALL = 0x10;
const DROP = 0x1a;
const UNREACHABLE = 0x00;
const END = 0x0b;

/** Returns a module that calls a function of `from` with the arguments of `fd_write(2, "hello\n")`, and then traps. */
function assembleModule(from: string, call: string): Uint8Array {
  const vector = [8, 0, 0, 0, 6, 0, 0, 0];
  const body = [...[2, 0, 1, 16].flatMap((value) => [I32_CONST, value]), CALL, 0, DROP, UNREACHABLE, END];
  return Uint8Array.from([
    ...Buffer.from('\0asm\x01\0\0\0'),
    ...section(1, [0x60, ...sized([I32, I32, I32, I32]), ...sized([I32])], [0x60, 0, 0]),
    ...section(2, [...name(from), ...name(call), 0, 0]),
    ...section(3, [1]),
    ...section(5, [0, 1]),
    ...section(7, [...name('_start'), 0, 1], [...name('memory'), 2, 0]),
    ...section(10, sized([0, ...body])),
    ...section(11, [0, I32_CONST, 0, END, ...sized([...vector, ...Buffer.from('hello\n')])]),
  ]);
}

function run(module: Uint8Array | string, ...flags: string[]) {
  const path = join(mkdtempSync(join(folder, 'module-')), 'node.wasm');
  writeFileSync(path, module);
  return runCli(['run', 'maelstrom/1-echo', '--node', path, '--out', folder, ...flags]);
}

const WASI = 'wasi_snapshot_preview1';

test('a module runs in the simulator, and a trap ends its node', async () => {
  expect((await run(assembleModule(WASI, 'fd_write'), '--sim')).out).toMatch(/code 134.*hello.*trap: unreachable/s);
});

test.each([
  ['it uses a socket', assembleModule(WASI, 'sock_send')],
  ['it imports gojs.write', assembleModule('gojs', 'write')],
  ['it is not a WebAssembly module', 'text'],
])('a module is refused because %s', async (why, module) => {
  const { code, out, err } = await run(module, '--sim');
  expect([code, out + err]).toEqual([2, expect.stringContaining(why)]);
});

test('a module needs --sim', async () => {
  expect(await run('')).toMatchObject({ code: 2, err: expect.stringContaining('runs only in the simulator') });
});
