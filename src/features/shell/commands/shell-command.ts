import { UsageError } from '../../../app/usage-error.js';
import type { PromptCommand } from '../../courses/course/prompt.js';
import type { ShellSession } from '../prompt/session.js';

/** A command of the shell itself, as opposed to one of a system's assignment. */
export interface ShellCommand extends PromptCommand {
  /** Whether the command is followed by an argument. */
  argument: 'none' | 'optional' | 'required';
  /** What Tab completes in the argument. */
  completes?: 'files' | 'nodes' | 'commands' | readonly string[];
  /** `argument` is the rest of the line. Throws UsageError before it changes anything. */
  run(session: ShellSession, argument: string): Promise<void> | void;
}

export function findCommand<Command extends PromptCommand>(
  commands: readonly Command[],
  word: string,
): Command | undefined {
  const lowerCase = word.toLowerCase();
  return commands.find(({ name, aliases = [] }) => name === lowerCase || aliases.includes(lowerCase));
}

/** Returns a file name without the quotes that it may be in. */
export function parseFileArgument(argument: string): string {
  const file = argument.replace(/^(["'])(.*)\1$/, '$2');
  if (file === '' || file === '-') throw new UsageError(`expected the name of a file, but got "${file}".`);
  return file;
}
