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

describe('the starters', () => {
  const folderOf = (system: string) => join(project, system);
  const flagsOf = (system: string) => [
    '--sim',
    '--node',
    `node ${folderOf(system)}/node.mts`,
    '--out',
    folderOf(system),
  ];
  beforeAll(async () => {
    for (const system of Object.keys(SYSTEMS)) await initBeside(WITH_TOUCHSTONE, system, system);
  });

  test('compile with the strict settings that they share', () => {
    const configs = Object.keys(SYSTEMS).map((system) => readFileSync(join(folderOf(system), 'tsconfig.json'), 'utf8'));
    expect(new Set(configs).size).toBe(1);
    const { compilerOptions } = JSON.parse(configs[0]!);
    expect(compilerOptions.strict).toBe(true);
    const files = Object.keys(SYSTEMS).map((system) => `${system}/node.mts`);
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
    const compiler = join(PACKAGE_ROOT, 'node_modules', '.bin', 'tsc');
    expect(spawnSync(compiler, { cwd: project, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });
  });

  // The tutorial runs that of mutex-ledger. Two stand for the workloads of Maelstrom.
  const SAMPLE = ['bank', 'branch-bank', 'paxos-bank', 'snapshot-bank', 'broadcast', 'lin-kv'];
  test.each(SAMPLE)('that of %s passes its scenario', async (system) => {
    expect(await runCli(['run', join(folderOf(system), 'scenario.yaml'), ...flagsOf(system)])).toMatchObject({
      code: 0,
    });
  });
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
