import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'library-environment-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const NODE = `const print = (line) => console.log(JSON.stringify(line));
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  print({ kind: 'assert', name: 'slow path', ok: process.env.FAST_PATH === undefined });
  print({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } });
});`;

const USER_TEST = `const { explore } = require('touchstone');
const scenario = { scenario: 'echo', system: 'echo', nodes: { count: 1 }, workload: { operations: 5 } };
const exploreSeeds = () => explore(scenario, { node: 'node node.cjs', seeds: 6, firstSeed: 1, jobs: 1 });
test('every seed sees the current variables', async () => {
  process.env.FAST_PATH = 'on';
  expect(await exploreSeeds()).toMatchObject({ passed: 0, violations: [{ rule: 'invariants/assert' }] });
  delete process.env.FAST_PATH;
  expect(await exploreSeeds()).toMatchObject({ passed: 6 });
}, 200_000);`;

// Jest's default runner gives each test file a copy of process.env. Ours does not, so this test starts another Jest.
test('explore passes on the variables that a Jest test sets and deletes', () => {
  writeFileSync(join(folder, 'node.cjs'), NODE);
  writeFileSync(join(folder, 'user.test.js'), USER_TEST);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ jest: { transform: {} } }));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules', 'touchstone'));
  const jest = join(PACKAGE_ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
  const { stderr } = spawnSync(process.execPath, [jest], { cwd: folder, encoding: 'utf8' });
  expect(stderr).toMatch(/Tests: .*1 passed/);
});
