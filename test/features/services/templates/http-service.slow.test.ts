import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { externalCommandsOf, TEMPLATE_BLOCK } from '../../../support/docs/commands.js';
import { runCommands } from '../../../support/docs/page-runner.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { useInstalledPackage } from '../../../support/installed-package.js';
import { probeNativeLink } from '../../../support/native-link.js';

const { top, home, shell } = useInstalledPackage();
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(PACKAGE_ROOT, 'examples/bookings/system.yaml')))!),
);

testService("the README's service fails where it is installed", async () => {
  const file = 'node_modules/touchstone/examples/bookings/system.yaml';
  const result = await shell(`npx touchstone conform ${file} --sim --only 'book + book'`);
  expect(result).toMatchObject({ code: 1, out: expect.stringContaining('bookings has an extra row') });
});

const project = join(top, 'shop');

testService('goes from init to a found bug and a kept failure, as in the guide', async () => {
  expect(await runCommands(externalCommandsOf('docs/services.md', TEMPLATE_BLOCK), home, shell)).toBe(project);
  expect(await shell('npx tsc --noEmit', project)).toMatchObject({ code: 0 });
});

testService('finds the same bug with rules, and shrinks it', async () => {
  const search = 'npx touchstone explore with-rules.yaml --sim --first-seed 1 --save-failures failures';
  expect(await shell(search, project)).toMatchObject({ code: 1, out: expect.stringMatching(/to [1-6] operations/) });
  expect(await shell('npx touchstone run failures/rules-*', project)).toMatchObject({ code: 1 });
});

testService('passes its test after the fix', async () => {
  await shell("perl -pi -e 's/LOCK = true/LOCK = false/' src/bugs.ts", project);
  expect(await shell('npm test', project)).toMatchObject({ code: 0, err: expect.stringContaining('4 passed') });
});
