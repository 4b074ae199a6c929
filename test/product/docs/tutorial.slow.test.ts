import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { commandsOf } from '../../support/docs/commands.js';
import { runCommands } from '../../support/docs/page-runner.js';
import { TUTORIAL } from '../../support/docs/pages.js';
import { useInstalledPackage } from '../../support/installed-package.js';

const { home, shell } = useInstalledPackage();

test('the tutorial works in a project with the installed package', async () => {
  const blocks = parseCodeBlocks(readRepositoryFile(TUTORIAL));
  const findBlock = (kind: string) => blocks.find(({ info }) => info === kind)!.text;
  writeFileSync(join(home, 'my-scenario.yaml'), findBlock('yaml'));
  const project = await runCommands(commandsOf(blocks), home, shell);
  expect(readFileSync(join(project, 'node.mts'), 'utf8')).toContain(findBlock('ts'));
  expect(readFileSync(join(project, '.github/workflows/touchstone.yml'), 'utf8')).toContain('conform mutex-ledger');
});
