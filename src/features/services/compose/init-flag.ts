import { type CommandExtension, collectFlagValues } from '../../../cli/command-extension.js';

export const initCompose: CommandExtension<{ compose?: string[] }> = {
  name: 'init --compose',
  command: 'init',
  addFlags: (command) =>
    command.addOption(
      command
        .createOption('--compose <file>', 'write a system file for the services of a Compose file instead (repeatable)')
        .argParser(collectFlagValues)
        .conflicts(['system', 'language', 'database', 'template']),
    ),
  applies: ({ compose }) => compose !== undefined,
  async run([folder], { compose }, console) {
    const { writeStarter } = await import('../../../cli/commands/init.js');
    const { createComposeStarter } = await import('./starter.js');
    return writeStarter(createComposeStarter(compose!, folder), folder, console);
  },
};
