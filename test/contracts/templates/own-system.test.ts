import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { commandsOf } from '../../support/docs/commands.js';
import { TUTORIAL } from '../../support/docs/pages.js';
import { useInstalledPackage } from '../../support/installed-package.js';

const { home, shell } = useInstalledPackage();
let project = home;

/** Returns the output. Throws it if the exit code is another. */
async function runInProject(command: string, expected = 0): Promise<string> {
  const { code, out, err } = await shell(command, project);
  if (code !== expected) throw new Error(`${command} exited with code ${code}:\n${out}${err}`);
  return out;
}

test('goes from init to a found bug, a kept failure and a fix, as in the tutorial', async () => {
  for (const { line, code, excerpt = '' } of commandsOf(
    parseCodeBlocks(readFileSync(join(PACKAGE_ROOT, TUTORIAL), 'utf8')),
  )) {
    if (line.startsWith('cd ')) project = join(project, line.slice('cd '.length));
    else expect(await runInProject(line, code)).toContain(excerpt.trim());
  }
  expect(readdirSync(join(project, 'failures'))).toHaveLength(2);
});

test('passes its workflow, with its own copy of this package', async () => {
  const read = (file: string) => readFileSync(join(project, file), 'utf8');
  expect(JSON.parse(read('package-lock.json')).packages['node_modules/touchstone'].resolved).toMatch(/^file:vendor/);
  for (const [, line] of read('.github/workflows/touchstone.yml').matchAll(/- run: (?!sudo )(.*)/g)) {
    // The machine is set up and the packages are installed already, and a test must not depend on random seeds.
    const command = line!.replace('npm ci', '$& --dry-run').replace(/--seeds \d+/, '--seeds 10 --first-seed 100');
    await runInProject(command);
  }
  for (const report of ['failures', 'search']) expect(read(`reports/${report}.xml`)).toContain('<testcase');
});

test('fails its kept failure when the bug returns, also under ts-node', async () => {
  const install = "npm install ts-node@10.9.2 && perl -pi -e 's/LEASES = false/LEASES = true/' src/node.ts";
  await runInProject(install);
  for (const runner of ['npx ts-node', 'node -r ts-node/register']) {
    const result = await shell(`npx touchstone run failures/invariants-* --node '${runner} src/node.ts'`, project);
    expect(result).toMatchObject({ code: 1, out: expect.stringContaining('invariants/agree') });
  }
});
