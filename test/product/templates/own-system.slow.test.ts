/** Follows the two guides that begin with the template own-system. Each test builds on the folders that the previous one left. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { externalCommandsOf, TEMPLATE_BLOCK } from '../../support/docs/commands.js';
import { readerShell, runCommands } from '../../support/docs/page-runner.js';
import { selectTestedCommands } from '../../support/docs/shorter-commands.js';

const GUIDE = 'docs/specifications.md';
const top = mkdtempSync(join(tmpdir(), 'own-system-'));
const [start, project, second] = ['start', 'job-queue', 'my-queue'].map((name) => join(top, name));
mkdirSync(start);
afterAll(() => rmSync(top, { recursive: true }));

const readCommands = (page: string) => selectTestedCommands(page, externalCommandsOf(page, TEMPLATE_BLOCK));

async function runInProject(command: string): Promise<void> {
  const { code, out, err } = await readerShell(command, project);
  if (code !== 0) throw new Error(`${command} exited with code ${code}:\n${out}${err}`);
}

test('goes from the template to a package and a second project, as in the guide', async () => {
  expect(await runCommands(readCommands(GUIDE), start, readerShell)).toBe(second);
});

test('the package has the suite, and brings neither the reference node nor its tools', () => {
  expect(readdirSync(join(second, 'node_modules/job-queue')).sort()).toEqual([
    'README.md',
    'SPEC.md',
    'package.json',
    'scenario.schema.json',
    'scenarios',
    'system.yaml',
  ]);
  expect(readdirSync(join(second, 'node_modules'))).not.toContain('typescript');
});

test('a correct node passes the suite in the second project, with the command of its workflow', async () => {
  const reference = readRepositoryFile('examples/templates/own-system/src/node.ts');
  writeFileSync(join(second, 'src/node.mjs'), stripTypeScriptTypes(reference));
  // A fresh checkout can install only what the project holds.
  const { packages } = JSON.parse(readFileSync(join(second, 'package-lock.json'), 'utf8'));
  for (const name of ['touchstone', 'job-queue'])
    expect(packages[`node_modules/${name}`].resolved).toMatch(/^file:vendor/);
  const workflow = readFileSync(join(second, '.github/workflows/touchstone.yml'), 'utf8');
  const [, conform] = /- run: (.* --junit .*)/.exec(workflow)!;
  expect(await readerShell(`npm ci --dry-run && ${conform} --only lease-expires --jobs 1`, second)).toMatchObject({
    code: 0,
  });
});

test("the guide's rule finds a double booking under the name that the guide gives, also under node_modules", async () => {
  const blocks = parseCodeBlocks(readRepositoryFile(GUIDE));
  const textOf = (kind: string) => blocks.find(({ info }) => info === kind)!.text;
  const folder = join(second, 'node_modules/job-queue');
  writeFileSync(join(folder, 'rules.ts'), textOf('ts'));
  writeFileSync(join(folder, 'seats.yaml'), `${textOf('yaml system')}checks: [./rules.ts]\n`);
  writeFileSync(
    join(second, 'seats.mjs'),
    `import { serve } from 'touchstone/node';
serve((node) => ({
  book: (request) => node.reply(request, { type: 'book_ok', booked: true }),
  chart: (request) => node.reply(request, { type: 'chart_ok', guests: {} }),
}));`,
  );
  const explore = `npx touchstone explore ${folder}/seats.yaml --node 'node seats.mjs' --first-seed 1 --seeds 1 --no-shrink`;
  expect(await readerShell(explore, second)).toMatchObject({
    code: 1,
    out: expect.stringContaining('rules/one-guest-per-seat'),
  });
});

test('goes from the template to a found bug and a kept failure, as in the other guide', async () => {
  const commands = readCommands('docs/own-system.md');
  const setUp = commands.splice(0, 3);
  expect(setUp).toEqual(readCommands(GUIDE).slice(0, 3));
  // A scenario that shows the bug replaces the generated ones, which the campaign `installations` searches and shrinks.
  const shortened = commands.map((command) => ({
    ...command,
    line: command.line.replace('explore system.yaml', 'explore scenarios/late-result.yaml --seeds 1'),
  }));
  await runCommands(shortened, project, readerShell);
  expect(readdirSync(join(project, 'failures'))).toHaveLength(1);
});

test('passes its workflow, with its own copy of this package', async () => {
  const read = (file: string) => readFileSync(join(project, file), 'utf8');
  expect(JSON.parse(read('package-lock.json')).packages['node_modules/touchstone'].resolved).toMatch(/^file:vendor/);
  const ofGuide = externalCommandsOf(GUIDE, TEMPLATE_BLOCK).map(({ line }) => line);
  for (const [, line] of read('.github/workflows/touchstone.yml').matchAll(/- run: (?!sudo )(.*)/g)) {
    // The machine is set up and the packages are installed already, and a test must not depend on random seeds.
    const command = line
      .replace('npm ci', '$& --dry-run')
      .replace(/--seeds \d+/, '--seeds 1 --first-seed 100 --jobs 1');
    if (!ofGuide.includes(line)) await runInProject(command);
  }
  expect(read('reports/search.xml')).toContain('<testcase');
});

test('fails its kept failure when the bug returns, also under ts-node', async () => {
  // ts-node needs the compiler's JavaScript API, which TypeScript 7 lacks.
  await runInProject('npm install ts-node@10.9.2 typescript@6.0.3 && npm pkg delete type');
  await runInProject("perl -pi -e 's/bug: none/bug: stale-lease/' system.yaml");
  for (const runner of ['npx ts-node', 'node -r ts-node/register']) {
    const result = await readerShell(
      `npx touchstone run failures/invariants-* --node '${runner} src/node.ts'`,
      project,
    );
    expect(result).toMatchObject({ code: 1, out: expect.stringContaining('invariants/agree') });
  }
});
