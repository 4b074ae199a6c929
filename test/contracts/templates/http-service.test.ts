import { join } from 'node:path';
import { openSystemFile } from '../../../src/engine/run/open-system.js';
import { findMissingServer } from '../../../src/runtime/members/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { useInstalledPackage } from '../../support/installed-package.js';
import { probeNativeLink } from '../../support/native-link.js';

const { top, shell } = useInstalledPackage();
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(openSystemFile(join(PACKAGE_ROOT, 'examples/bookings/system.yaml')).cluster!),
);

testService("the README's service fails where it is installed", async () => {
  const file = 'node_modules/touchstone/examples/bookings/system.yaml';
  const result = await shell(`npx touchstone conform ${file} --sim --only 'book + book'`);
  expect(result).toMatchObject({ code: 1, out: expect.stringContaining('bookings has an extra row') });
});

const project = join(top, 'shop');
const setBug = (value: boolean) => shell(`perl -pi -e 's/LOCK = \\w+/LOCK = ${value}/' src/bugs.ts`, project);

testService('goes from init to a found bug and a kept failure', async () => {
  await shell(`npx touchstone init --template http-service ${project}`);
  expect(await shell('npm install && npx tsc --noEmit', project)).toMatchObject({ code: 0 });
  await setBug(true);
  const search = 'npx touchstone explore with-rules.yaml --sim --first-seed 1 --save-failures failures';
  expect(await shell(search, project)).toMatchObject({ code: 1, out: expect.stringMatching(/to [1-6] operations/) });
  expect(await shell('npx touchstone run failures/rules-*', project)).toMatchObject({ code: 1 });
});

testService('passes its test after the fix', async () => {
  await setBug(false);
  expect(await shell('npm test', project)).toMatchObject({ code: 0, err: expect.stringContaining('3 passed') });
});
