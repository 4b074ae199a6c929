import { type Command, Option } from 'commander';
import { flagOfOption, type OptionName, optionSpecOf, VERDICT_OPTIONS } from '../../app/options/option-table.js';
import { collectFlagValues } from '../command-extension.js';

/** Declares the flag of an option in the table. A command may give it another help text and placeholder. */
export function declareOption(name: OptionName, help?: string, syntax?: string): Option {
  const spec = optionSpecOf(name);
  const option = new Option(syntax ?? spec.flag, help ?? spec.help);
  if (spec.default !== undefined) option.default(spec.default);
  const isRepeatable = spec.value.type.split(' or ').includes('list');
  return isRepeatable && !option.variadic ? option.argParser(collectFlagValues) : option;
}

/**
 * Adds flags in the order of the help text. A name is skipped if its flag has been added, so a command can place or
 * reword some options of a group and then add the whole group.
 */
export function addOptions(command: Command, options: readonly (OptionName | Option)[]): Command {
  for (const option of options) {
    if (typeof option !== 'string') command.addOption(option);
    else if (!command.options.some(({ long }) => long === flagOfOption(option)))
      command.addOption(declareOption(option));
  }
  return command;
}

/** Adds the flags that say what a run must show in order to pass. `--checker` adds to a scenario's checks. */
export function addRequirementFlags(command: Command): Command {
  return addOptions(command, [...VERDICT_OPTIONS, 'checkers']);
}
