import { join } from 'node:path';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { probeLanguages } from '../examples/languages.js';
import { testUnlessMissing } from '../external-programs.js';
import { probeNativeLink } from '../native-link.js';
import type { Command } from './commands.js';
import { createPageFolder, runCommands } from './page-runner.js';
import { selectTestedCommands } from './shorter-commands.js';

const testPage = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(PACKAGE_ROOT, 'examples/wallet/system.yaml')))!),
  ...probeLanguages('python', 'go'),
);

/** Runs the commands of a page's `sh external` blocks in real processes, unless only those that copy or edit files are left. */
export function testExternalPage(page: string, commands: readonly Command[]): void {
  const shortened = selectTestedCommands(page, commands);
  if (!shortened.some(({ line }) => /^(npx|npm) /.test(line))) return;
  testPage(page, () => inTempDir(async (home) => void (await runCommands(shortened, createPageFolder(home, page)))));
}
