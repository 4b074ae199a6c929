import { join } from 'node:path';
import { Argument, type Command, type Option } from 'commander';
import { LEVEL_ALIASES } from '../../../checkers/engines/transactions/levels.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { listBundledEdgeNames } from '../../app/edge-files.js';
import { MODEL_NAMES } from '../../app/model-names.js';
import { SYSTEMS } from '../../banks/registry.js';
import { NIL_READS } from '../../history/logs/options.js';
import { LOG_FORMATS } from '../../history/logs/read-log.js';
import { listVisiblePaths } from '../../support/files/visible-files.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { COMPLETION_SCRIPTS, type CompletionCommand } from '../output/completion-scripts.js';

/** `touchstone completion`. The script completes commands, flags and their known values. */
export const addCompletionCommand: AddCommand = (program, console, finish) => {
  program
    .command('completion')
    .description('print a tab-completion script for bash, zsh or fish')
    .addArgument(new Argument('<shell>', 'the shell to print the script for').choices(Object.keys(COMPLETION_SCRIPTS)))
    .addHelpText('after', HELP)
    .action((shell: keyof typeof COMPLETION_SCRIPTS) => {
      console.out(COMPLETION_SCRIPTS[shell](program.commands.map(describeCommand)));
      finish(0);
    });
};

const HELP = `
Examples:
  eval "$(touchstone completion bash)"                                       # in ~/.bashrc
  eval "$(touchstone completion zsh)"                                        # in ~/.zshrc, after compinit
  touchstone completion fish > ~/.config/fish/completions/touchstone.fish
`;

/** The values to offer for an argument or flag, keyed by its name. */
const KNOWN_VALUES: Readonly<Record<string, () => string[]>> = {
  system: () => Object.keys(SYSTEMS),
  checker: () => Object.keys(CHECKERS),
  level: () => Object.keys(LEVEL_ALIASES),
  model: () => Object.keys(MODEL_NAMES),
  'nil-reads': () => [...NIL_READS],
  format: () => Object.keys(LOG_FORMATS),
  scenario: () =>
    listVisiblePaths(join(PACKAGE_ROOT, 'scenarios'))
      .filter((path) => !path.startsWith('harness'))
      .map((path) => path.replace('.yaml', ''))
      .concat(listBundledEdgeNames())
      .sort(),
};

function describeCommand(command: Command): CompletionCommand {
  return {
    name: command.name(),
    description: command.description(),
    values: command.registeredArguments.flatMap((argument) => [
      ...(argument.argChoices ?? argument.name().split('|').flatMap(knownValuesFor)),
    ]),
    valuesAfter: command.name() === 'list' ? { rules: knownValuesFor('checker') } : {},
    flags: command.options.filter(({ long }) => long !== undefined).map(describeFlag),
  };
}

function describeFlag(option: Option): CompletionCommand['flags'][number] {
  const { long, description, required, argChoices } = option;
  return required
    ? { long: long!, description, values: [...(argChoices ?? knownValuesFor(option.name()))] }
    : { long: long!, description };
}

function knownValuesFor(name: string): string[] {
  return Object.hasOwn(KNOWN_VALUES, name) ? KNOWN_VALUES[name]!() : [];
}
