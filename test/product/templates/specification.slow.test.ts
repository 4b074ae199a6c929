import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { externalCommandsOf, TEMPLATE_BLOCK } from '../../support/docs/commands.js';
import { runCommands } from '../../support/docs/page-runner.js';
import { useInstalledPackage } from '../../support/installed-package.js';

const GUIDE = 'docs/specifications.md';
const { top, home, shell } = useInstalledPackage();
const second = join(top, 'my-queue');

test('goes from the template to a package and a second project, as in the guide', async () => {
  expect(await runCommands(externalCommandsOf(GUIDE, TEMPLATE_BLOCK), home, shell)).toBe(second);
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

test('a correct node passes the suite in a fresh checkout of the second project, in real time', async () => {
  const reference = readRepositoryFile('examples/templates/own-system/src/node.ts');
  writeFileSync(join(second, 'src/node.mjs'), stripTypeScriptTypes(reference));
  const checkout = join(top, 'checkout');
  cpSync(second, checkout, { recursive: true, filter: (path) => !/\/(node_modules|runs)$/.test(path) });
  const workflow = readFileSync(join(checkout, '.github/workflows/touchstone.yml'), 'utf8');
  const [, conform] = /- run: (.* --junit .*)/.exec(workflow)!;
  expect(await shell(`npm ci && ${conform} --only lease-expires`, checkout)).toMatchObject({ code: 0 });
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
  const explore = `npx touchstone explore ${folder}/seats.yaml --node 'node seats.mjs' --first-seed 1 --seeds 1`;
  expect(await shell(explore, second)).toMatchObject({
    code: 1,
    out: expect.stringContaining('rules/one-guest-per-seat'),
  });
});
