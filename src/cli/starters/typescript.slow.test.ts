import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { useNodeProject } from '../../../test/support/node-project.js';
import { SYSTEMS } from '../../banks/registry.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

const project = useNodeProject();
const WITH_TOUCHSTONE = { devDependencies: { touchstone: 'git+https://example.test/touchstone.git' } };

async function initBeside(manifest: object | string, name: string, system = 'echo') {
  const to = join(project, name);
  mkdirSync(to);
  writeFileSync(join(to, 'package.json'), typeof manifest === 'string' ? manifest : JSON.stringify(manifest));
  return { to, ...(await runCli(['init', to, '--system', system, '--language', 'typescript'])) };
}

test.each(Object.keys(SYSTEMS))('the starter of %s compiles, and passes its scenario', async (system) => {
  const { to } = await initBeside(WITH_TOUCHSTONE, system, system);
  const { compilerOptions } = JSON.parse(readFileSync(join(to, 'tsconfig.json'), 'utf8'));
  expect(compilerOptions.strict).toBe(true);
  const compiler = join(PACKAGE_ROOT, 'node_modules', '.bin', 'tsc');
  expect(spawnSync(compiler, { cwd: to, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });
  const node = `node ${to}/node.mts`;
  expect(await runCli(['run', join(to, 'scenario.yaml'), '--sim', '--node', node, '--out', to])).toMatchObject({
    code: 0,
  });
});

// The node of branch-bank reads its clock, which must not give the generated search an event to aim at.
test.each([
  ['branch-bank', []],
  ['snapshot-bank', ['--first', '99']],
  ['paxos-bank', ['--only', 'durable-votes']],
  ['shard-bank', ['--only', 'durable-votes']],
])('the starter of %s conforms', async (system, scope) => {
  const { to } = await initBeside(WITH_TOUCHSTONE, `${system}-conforms`, system);
  const flags = ['--node', `node ${to}/node.mts`, '--sim', '--seeds', '1', '--jobs', '1', '--out', to];
  expect(await runCli(['conform', system, ...flags, ...scope])).toMatchObject({ code: 0 });
});

test('a project keeps the Touchstone that it has, and is told how to get a test script', async () => {
  const { to, out } = await initBeside(WITH_TOUCHSTONE, 'has-touchstone');
  expect(out).toMatch(/npm install --save-dev --save-exact @types\/node@\S+ typescript@\S+\n/);
  expect(out).toContain("npm pkg set 'scripts.test=tsc && touchstone conform echo");
  expect(existsSync(join(to, 'vendor'))).toBe(false);
});

test('a project without Touchstone gets its tarball, and keeps its test script', async () => {
  const { to, out } = await initBeside({ scripts: { test: 'jest' } }, 'has-tests');
  const [, tarball] = /npm install .* touchstone@file:(\S+)/.exec(out)!;
  expect(existsSync(join(to, tarball!))).toBe(true);
  expect(out).not.toContain('npm pkg set');
});

test('rejects a package.json that is not JSON', async () => {
  expect(await initBeside('{', 'broken')).toMatchObject({ code: 2, err: expect.stringContaining('is not valid JSON') });
});
