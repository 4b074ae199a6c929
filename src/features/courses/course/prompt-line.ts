import { type AssignmentCommand, AssignmentInputError } from './assignment.js';
import type { PromptCommand } from './prompt.js';

/** The file name in errors about a typed line. */
export const PROMPT_FILE = 'prompt';

const MAX_QUOTED_LENGTH = 40;

/** A typed line that starts with a word that is not one of the system's commands. */
export class UnknownCommandError extends AssignmentInputError {
  constructor(readonly word: string) {
    super(PROMPT_FILE, 1, `unknown command "${word.slice(0, MAX_QUOTED_LENGTH)}"`);
  }
}

export function promptLineError(reason: string): AssignmentInputError {
  return new AssignmentInputError(PROMPT_FILE, 1, reason);
}

/** Finds a command by its name or an alias, in any case. Throws UnknownCommandError. */
export function findPromptCommand(commands: readonly PromptCommand[], word: string): PromptCommand {
  const given = word.toLowerCase();
  const command = commands.find(({ name, aliases }) => name === given || aliases?.includes(given));
  if (command === undefined) throw new UnknownCommandError(word);
  return command;
}

export function promptUsageError({ usage, example }: PromptCommand): AssignmentInputError {
  return promptLineError(`usage: ${usage}${usage === example ? '' : `, such as "${example}"`}`);
}

/** Splits a line of a script into words. `#` or `//` starts a comment. */
export function splitScriptWords(line: string): string[] {
  return line
    .replace(/(#|\/\/).*$/, '')
    .split(/\s+/)
    .filter((word) => word !== '');
}

/** Marks a command as typed at a prompt. */
export function markTyped(command: AssignmentCommand): AssignmentCommand {
  if ('print' in command) return { ...command, isTyped: true };
  if ('do' in command) return { ...command, do: { ...command.do, isTyped: true } };
  if ('together' in command)
    return { ...command, together: command.together.map((one) => ({ ...one, isTyped: true })) };
  return command;
}

/** Describes a typed operation without a result, for which the assignment has no output. */
export function formatTypedFailure({ why, isOpen }: { why: string; isOpen?: boolean }, isWrite: boolean): string {
  return isOpen && isWrite ? `outcome unknown (${why}); it may still take effect` : `failed: ${why}`;
}
