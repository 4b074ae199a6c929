import { didYouMean } from '../../../support/text/did-you-mean.js';
import type { AssignmentInputError } from '../course/assignment.js';
import type { Prompt } from '../course/prompt.js';
import { UnknownCommandError } from '../course/prompt-line.js';

/**
 * Returns the one-line message for an invalid typed line. `otherNames` are the caller's own commands, which may also be
 * what the user meant.
 */
export function formatPromptError(
  error: AssignmentInputError,
  { commands }: Prompt,
  otherNames: readonly string[] = [],
): string {
  if (!(error instanceof UnknownCommandError)) return error.reason;
  const names = commands.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
  const suggestion = didYouMean(error.word, [...names, ...otherNames]);
  return `${error.reason}: ${suggestion === undefined ? 'type "help" to list the commands' : `did you mean "${suggestion}"?`}`;
}
