import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Ajv } from 'ajv';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';

const top = mkdtempSync(join(tmpdir(), 'system-project-'));
afterAll(() => rmSync(top, { recursive: true }));

/** With Touchstone among its packages, a project needs no tarball, which is slow to pack. */
const MANIFEST = '{"devDependencies": {"touchstone": "1.0.0", "@team/queue": "1.0.0"}}';
const SYSTEM = 'name: queue\nconfig: {limit: 3}\noperations:\n  push: {args: {job: {int: [1, 9]}}}\n';

function createFolder(files: Record<string, string>): string {
  const folder = mkdtempSync(join(top, 'case-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const read = (...path: string[]) => readFileSync(join(...path), 'utf8');
const init = (folder: string, system: string, ...flags: string[]) =>
  runCli(['init', folder, '--system', system, ...flags]);
const workflowOf = (folder: string) => read(folder, '.github/workflows/touchstone.yml');

test('a system from elsewhere is copied with what it needs, and without its nodes', async () => {
  const kit = createFolder({
    'system.yaml': `${SYSTEM}specification: ./SPEC.md
node: {command: [node, reference.cjs]}
mutants: {slow: {node: {command: [node, slow.cjs]}, breaks: fast}}
checks: [./checks/rules.cjs]`,
    'SPEC.md': '<span id="fast" class="must">A node must be fast.</span>',
    'checks/rules.cjs':
      "require('../limits.cjs');\nconst unused = '../reference.cjs';\nmodule.exports = { always: { holds() {} } };",
    'limits.cjs': '',
    'reference.cjs': "require('./secret.cjs');",
    'secret.cjs': '',
    'slow.cjs': '',
    'scenarios/load.yaml': 'system: ../system.yaml\nworkload: {operations: 3}',
  });
  const folder = createFolder({ 'package.json': MANIFEST });
  expect(await init(folder, kit)).toMatchObject({ code: 0 });
  const copied = readdirSync(join(folder, 'spec'), { recursive: true, encoding: 'utf8' });
  expect(copied.filter((name) => name.includes('.')).sort()).toEqual([
    'SPEC.md',
    'checks/rules.cjs',
    'limits.cjs',
    'scenarios/load.yaml',
    'system.yaml',
  ]);
  expect(workflowOf(folder)).toContain('conform spec/system.yaml --node');

  writeFileSync(join(kit, 'limits.cjs'), '// changed');
  expect(await init(folder, kit)).toMatchObject({ code: 2, err: expect.stringContaining('limits.cjs differs') });
  rmSync(kit, { recursive: true });
  expect((await runCli(['list', 'requirements', join(folder, 'spec/system.yaml')])).out).toContain(
    'A node must be fast.',
  );
});

test.each([
  ['node_modules/@team/queue/system.yaml', 'node_modules/@team/queue/system.yaml'],
  ['node_modules/unlisted/system.yaml', 'spec/system.yaml'],
  ['a: b/system.yaml', "'a: b/system.yaml'"],
])('the workflow finds %s as %s', async (path, named) => {
  const folder = createFolder({ 'package.json': MANIFEST, [path]: SYSTEM });
  await init(folder, join(folder, path));
  expect(workflowOf(folder)).toContain(`conform ${named} --node`);
  expect(workflowOf(folder)).not.toMatch(/run: [^"].*: /);
});

test('a system in the same repository stays where it is', async () => {
  const repository = createFolder({ '.git/HEAD': '', 'kit/system.yaml': SYSTEM, 'mine/package.json': MANIFEST });
  await init(join(repository, 'mine'), join(repository, 'kit/system.yaml'));
  expect(workflowOf(join(repository, 'mine'))).toMatch(/working-directory: "mine".*conform \.\.\/kit\/system\.yaml/s);
});

test('a system file that contains its node is not copied', async () => {
  const folder = createFolder({ 'package.json': MANIFEST });
  const { out } = await init(folder, join(PACKAGE_ROOT, 'examples/own-system/snapshots.cjs'));
  expect([existsSync(join(folder, 'spec')), out]).toEqual([false, expect.stringContaining('so it was not copied')]);
});

test('a second init rewrites only the generated files, in their language', async () => {
  const folder = createFolder({
    'package.json': MANIFEST,
    'old.yaml': SYSTEM,
    'new.yaml': SYSTEM.replace('job', 'task'),
  });
  await init(folder, join(folder, 'old.yaml'), '--language', 'go');
  writeFileSync(join(folder, 'main.go'), 'mine');
  rmSync(join(folder, 'README.md'));
  const { out } = await init(folder, join(folder, 'new.yaml'));
  expect(out.match(/^(created|updated).*/gm)).toEqual(
    ['internal/protocol/protocol.go', 'scenario.schema.json'].map((file) => `updated  ${join(folder, file)}`),
  );
  expect(read(folder, 'internal/protocol/protocol.go')).toContain('Task int64 `json:"task"`');
  expect(read(folder, 'main.go')).toBe('mine');
});

test("keeps a schema of the user's own", async () => {
  const folder = createFolder({ 'package.json': MANIFEST, 'system.yaml': SYSTEM, 'scenario.schema.json': '{}' });
  await init(folder, folder);
  expect(read(folder, 'scenario.schema.json')).toBe('{}');
});

test("the editor's schema knows the system's operations and settings", async () => {
  const folder = createFolder({ 'package.json': MANIFEST, 'system.yaml': SYSTEM });
  await init(folder, folder);
  expect(read(folder, 'scenario.yaml')).toContain('$schema=scenario.schema.json');
  const validate = new Ajv({ strict: false, validateFormats: false, code: { optimize: false } }).compile(
    JSON.parse(read(folder, 'scenario.schema.json')),
  );
  const step = (call: object) => ({ steps: [{ client: 'c1', at: 'n1', do: call }] });
  const parts = [
    step({ push: { job: 1 } }),
    { config: { limit: 1 } },
    step({ psuh: { job: 1 } }),
    { config: { limt: 1 } },
  ];
  expect(parts.map((part) => validate({ system: '../system.yaml', ...part }))).toEqual([true, true, false, false]);
});

test.each([
  [{}, 'system.yaml', ['--language', 'rust'], 'language for a system file'],
  [{}, 'missing.yaml', [], 'missing.yaml'],
  [{ 'protocol.py': 'mine' }, 'system.yaml', [], 'protocol.py is a file of your own'],
  [{ 'protocol.py': '# Code generated by touchstone init for lock.' }, 'system.yaml', [], 'has the types of lock'],
  [{ internal: '' }, 'system.yaml', ['--language', 'go'], 'cannot write'],
])('rejects %j with %s %j', async (files, system, flags, why) => {
  const folder = createFolder({ 'package.json': MANIFEST, 'system.yaml': SYSTEM, ...files });
  expect(await init(folder, join(folder, system), ...flags)).toMatchObject({
    code: 2,
    err: expect.stringContaining(why),
  });
});
