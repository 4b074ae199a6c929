import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { commandsOf } from '../../support/docs/commands.js';
import { createPageFolder, readerShell, runCommands } from '../../support/docs/page-runner.js';
import { TUTORIAL } from '../../support/docs/pages.js';
import { selectTestedCommands } from '../../support/docs/shorter-commands.js';

const top = mkdtempSync(join(tmpdir(), 'tutorial-'));
afterAll(() => rmSync(top, { recursive: true }));

test('the tutorial leads to a project with a node and a workflow', async () => {
  const blocks = parseCodeBlocks(readRepositoryFile(TUTORIAL));
  const commands = selectTestedCommands(TUTORIAL, commandsOf(blocks));
  const project = await runCommands(commands, createPageFolder(top, TUTORIAL), readerShell);
  expect(readFileSync(join(project, 'node.mts'), 'utf8')).toContain(blocks.find(({ info }) => info === 'ts')!.text);
  expect(readFileSync(join(project, '.github/workflows/touchstone.yml'), 'utf8')).toContain('conform mutex-ledger');
});
