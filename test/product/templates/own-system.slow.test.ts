import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { externalCommandsOf, TEMPLATE_BLOCK } from '../../support/docs/commands.js';
import { runCommands } from '../../support/docs/page-runner.js';
import { useInstalledPackage } from '../../support/installed-package.js';

const { home, shell } = useInstalledPackage();
let project = home;

async function runInProject(command: string): Promise<void> {
  const { code, out, err } = await shell(command, project);
  if (code !== 0) throw new Error(`${command} exited with code ${code}:\n${out}${err}`);
}

test('goes from init to a found bug, a kept failure and a fix, as in the guide', async () => {
  project = await runCommands(externalCommandsOf('docs/own-system.md', TEMPLATE_BLOCK), home, shell);
  expect(readdirSync(join(project, 'failures'))).toHaveLength(1);
});

test('passes its workflow, with its own copy of this package', async () => {
  const read = (file: string) => readFileSync(join(project, file), 'utf8');
  expect(JSON.parse(read('package-lock.json')).packages['node_modules/touchstone'].resolved).toMatch(/^file:vendor/);
  // specification.slow.test.ts runs the selftest.
  for (const [, line] of read('.github/workflows/touchstone.yml').matchAll(/- run: (?!sudo |.* selftest )(.*)/g)) {
    // The machine is set up and the packages are installed already, and a test must not depend on random seeds.
    const command = line!.replace('npm ci', '$& --dry-run').replace(/--seeds \d+/, '--seeds 10 --first-seed 100');
    await runInProject(command);
  }
  expect(read('reports/search.xml')).toContain('<testcase');
});

test('fails its kept failure when the bug returns, also under ts-node', async () => {
  // ts-node needs the compiler's JavaScript API, which TypeScript 7 lacks.
  await runInProject('npm install ts-node@10.9.2 typescript@6.0.3 && npm pkg delete type');
  await runInProject("perl -pi -e 's/bug: none/bug: stale-lease/' system.yaml");
  for (const runner of ['npx ts-node', 'node -r ts-node/register']) {
    const result = await shell(`npx touchstone run failures/invariants-* --node '${runner} src/node.ts'`, project);
    expect(result).toMatchObject({ code: 1, out: expect.stringContaining('invariants/agree') });
  }
});
