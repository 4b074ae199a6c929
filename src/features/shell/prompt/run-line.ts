import { UsageError } from '../../../app/usage-error.js';
import { userErrorMessage } from '../../../app/user-errors.js';
import { formatPromptError } from '../../courses/command/prompt-error.js';
import { AssignmentInputError } from '../../courses/course/assignment.js';
import type { PromptAction } from '../../courses/course/prompt.js';
import { SHELL_COMMANDS } from '../commands/registry.js';
import { findCommand } from '../commands/shell-command.js';
import { MAX_LINE_LENGTH } from './line-limit.js';
import type { ShellSession } from './session.js';

/** Runs one line. Returns the error message if it was rejected or could not finish. Throws only for internal errors. */
export async function runShellLine(session: ShellSession, line: string): Promise<string | undefined> {
  try {
    await dispatch(session, line);
    return undefined;
  } catch (error) {
    const message = userErrorMessage(error);
    if (message === undefined) throw error;
    return message;
  }
}

async function dispatch(session: ShellSession, line: string): Promise<void> {
  if (line.length > MAX_LINE_LENGTH) throw new UsageError(`the line is longer than ${MAX_LINE_LENGTH} characters.`);
  const [word = ''] = line.trim().split(/\s/, 1);
  const command = findCommand(SHELL_COMMANDS, word);
  if (command === undefined) return session.perform(parseSystemLine(session, line));
  const argument = line.trim().slice(word.length).replace(/\s#.*/, '').trim();
  if (command.argument === 'required' && argument === '')
    throw new UsageError(`expected "${command.usage}", as in: ${command.example}`);
  if (command.argument === 'none' && argument !== '') throw new UsageError(`${command.name} takes no argument.`);
  return command.run(session, argument);
}

function parseSystemLine({ reader, system }: ShellSession, line: string): PromptAction {
  try {
    return reader.parse(line);
  } catch (error) {
    if (!(error instanceof AssignmentInputError)) throw error;
    const shellNames = SHELL_COMMANDS.map(({ name }) => name);
    throw new UsageError(formatPromptError(error, system.prompt, shellNames));
  }
}
