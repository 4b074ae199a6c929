import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ensureDirectoryWritable } from '../../app/reports/output-paths.js';
import { findSystemFileArgument } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { describeWriteFailure } from '../../app/write-errors.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { openSystemFile } from '../../run/open-system.js';
import { replaceFile } from '../../support/files/replace-file.js';
import { findFolderContaining } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';
import { createNodeStarter, STARTER_LANGUAGES } from '../starters/node.js';
import { ignoreRunsFolder, isGeneratedFile, readIfPresent, type Starter, WORKFLOW_PATH } from '../starters/starter.js';

export interface InitFlags {
  system: string;
  language: string;
}

/** `touchstone init`. */
export const addInitCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('init')
    .description(
      'create a starter node and scenario, the system file of a service, a TypeScript project or a test of a database, without overwriting any file of yours',
    )
    .argument('[folder]', 'the directory to write to', '.')
    .option(
      '--system <name>',
      'the system that the node implements (see touchstone list systems), or a system file, for which it gets types and empty handlers',
      'mutex-ledger',
    )
    .option(
      '--language <name>',
      `the language of the node: ${Object.keys(STARTER_LANGUAGES).join(', ')}; the last two only for mutex-ledger`,
      'python',
    )
    .addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, async ([folder], { system, language }: InitFlags) => {
    const file = findSystemFileArgument(system);
    if (file === undefined) return writeStarter(createNodeStarter(system, language, folder), folder, console);
    const { createSystemStarter, findGeneratedLanguage } = await import('../starters/system/project.js');
    const earlier = command.getOptionValueSource('language') === 'default' ? findGeneratedLanguage(folder) : undefined;
    return writeStarter(createSystemStarter(openSystemFile(file), earlier ?? language, folder), folder, console);
  });
};

/** Writes the files that do not exist yet, replaces those that it has generated, and prints the next steps. Returns the exit code. */
export function writeStarter(starter: Starter, folder: string, console: CliConsole): number {
  ensureDirectoryWritable(folder);
  const { files, generated = {} } = starter;
  for (const [file, text] of Object.entries({ ...files, ...generated })) {
    const path = join(folder, file);
    const isOutdated = file in generated && isGeneratedFile(path) && readIfPresent(path) !== text;
    const change = isOutdated ? 'updated' : existsSync(path) ? 'exists ' : 'created';
    if (change !== 'exists ') writeStarterFile(path, text);
    console.out(`${change}  ${escapeTerminal(path)}\n`);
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

function writeStarterFile(path: string, text: string | Buffer): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, text);
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${describeWriteFailure(error)}. Choose another directory.`);
  }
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
  touchstone init my-queue --system node_modules/job-queue/system.yaml --language go
  touchstone init --database etcd etcd-test
`;
