import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { createPageFolder, runCommands } from '../../support/docs/page-runner.js';
import { MANUAL_PAGES, PAGES_WITH_OWN_TESTS } from '../../support/docs/pages.js';
import { probeLanguages } from '../../support/examples/languages.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

/** Runs the `sh external` blocks of each page in real processes, as pages.slow.test.ts runs its `sh` blocks in this one. */

const home = mkdtempSync(join(tmpdir(), 'pages-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

const testPage = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(PACKAGE_ROOT, 'examples/wallet/system.yaml')))!),
  ...probeLanguages('python', 'go'),
);

for (const page of MANUAL_PAGES) {
  const commands = externalCommandsOf(page);
  if (commands.length > 0 && !(page in PAGES_WITH_OWN_TESTS))
    testPage(page, async () => void (await runCommands(commands, createPageFolder(home, page))));
}
