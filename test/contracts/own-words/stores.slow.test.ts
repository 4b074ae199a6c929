/** The session guarantees and causal order work on users' stores, and on Jepsen logs. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'own-stores-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/own-words/testdata'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

const simulate = (file: string, ...flags: string[]) =>
  runCli(['run', join(folder, file), '--sim', '--seed', '1', ...flags, '--out', join(folder, 'runs')]);

test('a client that writes 7 and reads null at another node violates read-your-writes', async () => {
  const { code, out } = await simulate('store-read-your-writes/scenario.yaml');
  expect(out).toMatch(/read-your-writes\/stale-read: c1's read\(a\) at n2 returned null/);
  expect(code).toBe(1);
});

test("the violation has the user's names", async () => {
  const scenario = readFileSync(join(folder, 'store-read-your-writes/scenario.yaml'), 'utf8');
  const renamed = scenario.replace('system.yaml', 'renamed.yaml').replace('write:', 'save:').replace('read:', 'fetch:');
  writeFileSync(join(folder, 'store-read-your-writes/other.yaml'), renamed);
  const { out } = await simulate('store-read-your-writes/other.yaml');
  expect(out).toMatch(/c1's fetch\(a\) at n2 returned null\.\s+It\s+misses\s+c1's\s+save\(a,\s+7\)/);
});

test('a causal store passes causal-order, unless it applies a duplicate again', async () => {
  expect(await simulate('causal-store/scenario.yaml')).toMatchObject({ code: 0 });
  const { code, out } = await simulate('causal-store/scenario.yaml', '--config', 'bug=true');
  expect(out).toContain('causal-order/stale-read');
  expect(code).toBe(1);
});

/** Each operation is a process, a function, the value of its invocation and that of its completion. */
type Operation = [process: number, f: string, input: string, output?: string];

const write = (process: number, value: string): Operation => [process, 'write', value];
const read = (process: number, value: string): Operation => [process, 'read', 'nil', value];
const txn = (process: number, input: string, output = input): Operation => [process, 'txn', input, output];

test.each<[string, string, Operation[], number, string]>([
  ['a register', 'read-your-writes', [write(0, '1'), write(0, '2'), read(0, '2')], 0, 'PASS'],
  ['a register', 'read-your-writes', [write(0, '1'), write(0, '2'), read(0, '1')], 1, 'stale-read'],
  ['a register', 'monotonic-reads', [write(0, '1'), write(0, '2'), read(1, '2'), read(1, '1')], 1, 'went-back'],
  ['a read of nil', 'read-your-writes', [write(0, '7'), read(0, 'nil')], 1, 'stale-read'],
  ['a read of nil', 'read-your-writes --nil-reads ignore', [write(0, '7'), read(0, 'nil')], 3, 'returned nil'],
  ['an unwritten value', 'causal-order', [read(1, '5'), write(0, '7'), read(0, '7')], 3, '--preloaded'],
  ['an unwritten value', 'causal-order --initial 5', [read(1, '5'), write(0, '7'), read(0, '7')], 0, 'PASS'],
  ['a set', 'monotonic-writes', [[0, 'add', '1'], [0, 'add', '2'], read(1, '#{1}')], 0, 'PASS'],
  ['a set', 'monotonic-writes', [[0, 'add', '1'], [0, 'add', '2'], read(1, '#{2}')], 1, 'elsewhere'],
  [
    'a map',
    'read-your-writes',
    [
      [0, 'put', '"a", :key "k"'],
      [0, 'append', '"b", :key "k"'],
      [0, 'get', 'nil, :key "k"', '"a", :key "k"'],
    ],
    1,
    'stale-read',
  ],
  [
    'lists',
    'causal-order',
    [txn(0, '[[:append 1 1]]'), txn(0, '[[:append 1 2]]'), txn(1, '[[:r 1 nil]]', '[[:r 1 [2 1]]]')],
    1,
    'write-order',
  ],
  ['transactions', 'read-your-writes', [txn(0, '[[:w 1 1]]'), txn(0, '[[:r 1 nil]]')], 1, 'stale-read'],
  ['a counter', 'causal-order', [[0, 'add', '1'], read(1, '1')], 3, 'registers'],
])('checks %s in a Jepsen log with --checker %s (%#)', async (_, flags, operations, expected, text) => {
  const lines = operations.flatMap(([process, f, input, output = input]) => [
    `{:process ${process}, :type :invoke, :f :${f}, :value ${input}}`,
    `{:process ${process}, :type :ok, :f :${f}, :value ${output}}`,
  ]);
  writeFileSync(join(folder, 'history.edn'), lines.join('\n'));
  const { code, out } = await runCli(['check', join(folder, 'history.edn'), '--checker', ...flags.split(' ')]);
  expect(out).toContain(text);
  expect(code).toBe(expected);
});

test('a session check applies to a set, but not to a counter', () => {
  function open(argument: string) {
    const operations = { add: { args: { [argument]: 'unique' } }, read: {} };
    const file = join(folder, `${argument}.yaml`);
    writeFileSync(file, JSON.stringify({ name: 'tally', operations, checks: ['read-your-writes'] }));
    return openSystemFile(file);
  }
  expect(open('element').spec.checks).toContain('read-your-writes');
  expect(() => open('delta')).toThrow('operations that mean write and read');
});

test.each([
  [{}, 3, 'errors:'],
  [{ 20: { value: null } }, 1, 'stale-read'],
])('a read that gets error 20 after a write, with the errors %j, exits with %d', async (errors, expected, text) => {
  const system = `module.exports = {
    name: 'forgetful',
    operations: { save: { means: 'write' }, load: { means: 'read', errors: ${JSON.stringify(errors)} } },
    checks: ['read-your-writes'],
    program: (node) => ({
      save: (request) => node.reply(request, { type: 'save_ok' }),
      load: (request) => node.reply(request, { type: 'error', code: 20 }),
    }),
  };`;
  const steps = [{ save: { value: 7 } }, { load: {} }].map((operation) => ({ client: 'c1', do: operation }));
  writeFileSync(join(folder, `forgetful-${expected}.cjs`), system);
  writeFileSync(join(folder, 'forgetful.yaml'), JSON.stringify({ system: `./forgetful-${expected}.cjs`, steps }));
  const { code, out } = await simulate('forgetful.yaml');
  expect(out).toContain(text);
  expect(code).toBe(expected);
});
