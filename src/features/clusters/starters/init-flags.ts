import type { CommandExtension } from '../../../cli/command-extension.js';
import { DATABASES, TEMPLATE_NAMES } from './names.js';

export const initDatabase: CommandExtension<{ database?: string }> = {
  name: 'init --database',
  command: 'init',
  addFlags: (command) =>
    command.addOption(
      command
        .createOption('--database <name>', `write a test of a real server instead: ${DATABASES.join(', ')}`)
        .conflicts(['system', 'language']),
    ),
  applies: ({ database }) => database !== undefined,
  async run([folder], { database }, console) {
    const { writeStarter } = await import('../../../cli/commands/init.js');
    const { createDatabaseStarter } = await import('./database.js');
    return writeStarter(createDatabaseStarter(database!, folder), folder, console);
  },
};

export const initTemplate: CommandExtension<{ template?: string }> = {
  name: 'init --template',
  command: 'init',
  addFlags: (command) =>
    command.addOption(
      command
        .createOption('--template <name>', `write a TypeScript project instead: ${TEMPLATE_NAMES.join(', ')}`)
        .conflicts(['system', 'language', 'database']),
    ),
  applies: ({ template }) => template !== undefined,
  async run([folder], { template }, console) {
    const { writeStarter } = await import('../../../cli/commands/init.js');
    const { createTemplateStarter } = await import('./templates.js');
    return writeStarter(createTemplateStarter(template!, folder), folder, console);
  },
};
