import { unknownValueError } from '../../../app/usage-error.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { courseOf } from '../../courses/banks/courses.js';
import type { PromptCommand } from '../../courses/course/prompt.js';
import type { ShellSession } from '../prompt/session.js';
import { FAULT_COMMANDS } from './faults.js';
import { INPUT_SET_COMMANDS } from './input-sets.js';
import { INSPECTION_COMMANDS } from './inspection.js';
import { findCommand, type ShellCommand } from './shell-command.js';

const SESSION_COMMANDS: readonly ShellCommand[] = [
  {
    name: 'help',
    aliases: ['?'],
    usage: 'help [COMMAND]',
    description: 'List the commands, or describe one.',
    example: 'help crash',
    argument: 'optional',
    completes: 'commands',
    run: (session, argument) => (argument === '' ? listCommands(session) : describeCommand(session, argument)),
  },
  {
    name: 'quit',
    aliases: ['exit'],
    usage: 'quit',
    description: 'Stop the cluster and print the verdict.',
    example: 'quit',
    argument: 'none',
    run(session) {
      session.isOver = true;
    },
  },
];

const SECTIONS = {
  'Input files': INPUT_SET_COMMANDS,
  Faults: FAULT_COMMANDS,
  Inspection: INSPECTION_COMMANDS,
  Session: SESSION_COMMANDS,
};

/** The commands that every system has. They take precedence over a system's own. */
export const SHELL_COMMANDS: readonly ShellCommand[] = Object.values(SECTIONS).flat();

/** The width of the usage column in `help`. A longer usage gets a line of its own. */
const USAGE_COLUMNS = 24;

function listCommands({ system, screen }: ShellSession): void {
  // An operation whose name the shell has taken is still reachable with `do`.
  const own = system.prompt.commands.flatMap((command) => {
    if (findCommand(SHELL_COMMANDS, command.name) === undefined) return [command];
    return courseOf(system.definition) === undefined ? [{ ...command, usage: `do ${command.usage}` }] : [];
  });
  const { 'Input files': inputSets, ...others } = SECTIONS;
  const flush = inputSets.filter(({ name }) => name === 'flush');
  const common = courseOf(system) === undefined ? { ...others, Session: [...flush, ...SESSION_COMMANDS] } : SECTIONS;
  const sections = [[system.name, own] as const, ...Object.entries<readonly PromptCommand[]>(common)];
  for (const [title, commands] of sections)
    screen.print(`${title}:`, ...commands.flatMap((command) => formatSummary(command, screen.layout())));
}

function formatSummary({ usage, description }: PromptCommand, layout: TextLayout): string[] {
  const fits = usage.length <= USAGE_COLUMNS;
  const prefix = `  ${(fits ? usage : '').padEnd(USAGE_COLUMNS)}  `;
  return [...(fits ? [] : [`  ${usage}`]), ...wrapText(prefix, prefix.length, description, layout)];
}

function describeCommand({ system, screen }: ShellSession, word: string): void {
  const all = [...SHELL_COMMANDS, ...system.prompt.commands];
  const command = findCommand(all, word);
  const names = all.map(({ name }) => name);
  if (command === undefined) throw unknownValueError('command', word, names);
  const { usage, description, example, aliases = [] } = command;
  screen.print(usage, ...wrapText('  ', 2, description, screen.layout()), `  Example: ${example}`);
  if (aliases.length > 0) screen.print(`  Aliases: ${aliases.join(', ')}`);
}
