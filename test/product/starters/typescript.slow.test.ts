import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useInstalledPackage } from '../../support/installed-package.js';

const { top, shell } = useInstalledPackage();
const project = join(top, 'my-node');

test('the TypeScript starter passes npm install && npm test in a new folder', async () => {
  expect(await shell(`npx touchstone init ${project} --language typescript`)).toMatchObject({ code: 0 });
  const result = await shell('npm install && npm test', project);
  expect(result).toMatchObject({ code: 0, out: expect.stringMatching(/^PASS {2}Ran /m) });
});

test('its tests fail if it ignores the queue', async () => {
  const file = join(project, 'node.mts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('if (!isFirstInQueue()) return;', ''));
  const result = await shell('npm test -- --fail-fast --no-shrink', project);
  expect(result).toMatchObject({ code: 1, out: expect.stringContaining('mutual-exclusion/') });
});
