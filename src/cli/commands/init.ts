import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Option } from 'commander';
import { ensureDirectoryWritable } from '../../app/reports/output-paths.js';
import { createDatabaseStarter, DATABASES } from '../../features/clusters/starters/database.js';
import { createTemplateStarter, TEMPLATES } from '../../features/clusters/starters/templates.js';
import { createComposeStarter } from '../../features/services/compose/starter.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { findFolderContaining } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { collectFlagValues } from '../flags/option-flags.js';
import { createNodeStarter, STARTER_LANGUAGES } from '../starters/node.js';
import { ignoreRunsFolder, type Starter, WORKFLOW_PATH } from '../starters/starter.js';

interface Options {
  system: string;
  language: string;
  database?: string;
  template?: string;
  compose?: string[];
}

/** `touchstone init`. */
export const addInitCommand: AddCommand = (program, console, finish) => {
  program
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
    .addOption(
      new Option('--database <name>', `write a test of a real server instead: ${DATABASES.join(', ')}`).conflicts([
        'system',
        'language',
      ]),
    )
    .addOption(
      new Option(
        '--template <name>',
        `write a TypeScript project instead: ${Object.keys(TEMPLATES).join(', ')}`,
      ).conflicts(['system', 'language', 'database']),
    )
    .addOption(
      new Option('--compose <file>', 'write a system file for the services of a Compose file instead (repeatable)')
        .argParser(collectFlagValues)
        .conflicts(['system', 'language', 'database', 'template']),
    )
    .addHelpText('after', HELP)
    .action((folder: string, options: Options) => {
      const starter = createStarter(folder, options);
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
      finish(0);
    });
};

function createStarter(folder: string, { compose, template, database, system, language }: Options): Starter {
  if (compose !== undefined) return createComposeStarter(compose, folder);
  if (template !== undefined) return createTemplateStarter(template, folder);
  if (database !== undefined) return createDatabaseStarter(database, folder);
  return createNodeStarter(system, language, folder);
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
