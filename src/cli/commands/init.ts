import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ensureDirectoryWritable } from '../../app/reports/output-paths.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { findFolderContaining } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';
import { createNodeStarter, STARTER_LANGUAGES } from '../starters/node.js';
import { ignoreRunsFolder, type Starter, WORKFLOW_PATH } from '../starters/starter.js';

export interface InitFlags {
  system: string;
  language: string;
}

/** `touchstone init`. */
export const addInitCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('init')
    .description(
      'create a starter node and scenario, the system file of a service, a TypeScript project or a test of a database, without overwriting any file',
    )
    .argument('[folder]', 'the directory to write to', '.')
    .option('--system <name>', 'the system that the node implements (see touchstone list systems)', 'mutex-ledger')
    .option(
      '--language <name>',
      `the language of the node: ${Object.keys(STARTER_LANGUAGES).join(', ')}; the last two only for mutex-ledger`,
      'python',
    )
    .addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, ([folder], { system, language }: InitFlags) =>
    writeStarter(createNodeStarter(system, language, folder), folder, console),
  );
};

/** Writes the files that do not exist yet, and prints the next steps. Returns the exit code. */
export function writeStarter(starter: Starter, folder: string, console: CliConsole): number {
  ensureDirectoryWritable(folder);
  for (const [file, text] of Object.entries(starter.files)) {
    const path = join(folder, file);
    const exists = existsSync(path);
    if (!exists) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    console.out(`${exists ? 'exists ' : 'created'}  ${escapeTerminal(path)}\n`);
  }
  const change = ignoreRunsFolder(folder);
  if (change !== undefined) console.out(`${change}  ${escapeTerminal(join(folder, '.gitignore'))}\n`);
  const invocation = [...console.program].map(quoteShellWord).join(' ');
  const steps = [...(folder === '.' ? [] : [`cd ${quoteShellWord(folder)}`]), ...starter.listSteps(invocation)];
  console.out(`\nNext steps:\n${steps.map((step) => `  ${step}\n`).join('')}`);
  console.out(starter.notes.map((note) => `\n${escapeTerminal(note)}\n`).join(''));
  const repository = findFolderContaining('.git', resolve(folder));
  if (WORKFLOW_PATH in starter.files && repository !== undefined && repository !== resolve(folder))
    console.out(
      `\nGitHub reads workflows only at the root of a repository. Move .github to ${escapeTerminal(repository)}.\n`,
    );
  return 0;
}

const HELP = `
Examples:
  touchstone init
  touchstone init --compose compose.yaml
  touchstone init --template own-system my-queue
  touchstone init my-bank --system bank
  touchstone init my-node --language go
  touchstone init --system snapshot-bank --language javascript
  touchstone init --system broadcast --language typescript
  touchstone init --database etcd etcd-test
`;
