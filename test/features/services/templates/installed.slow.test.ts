import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { externalCommandsOf, TEMPLATE_BLOCK } from '../../../support/docs/commands.js';
import { runCommands } from '../../../support/docs/page-runner.js';
import { shortenCommand } from '../../../support/docs/shorter-commands.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { useInstalledPackage } from '../../../support/installed-package.js';
import { probeNativeLink } from '../../../support/native-link.js';

const { top, home, shell } = useInstalledPackage();
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(PACKAGE_ROOT, 'examples/bookings/system.yaml')))!),
);

const GUIDE = 'docs/services.md';
const project = join(top, 'shop');

testService('the http-service template goes from init to a found bug and a kept failure, as in the guide', async () => {
  const commands = externalCommandsOf(GUIDE, TEMPLATE_BLOCK).map((command) => shortenCommand(GUIDE, command));
  expect(await runCommands(commands, home, shell)).toBe(project);
  expect(await shell('npx tsc --noEmit', project)).toMatchObject({ code: 0 });
});
