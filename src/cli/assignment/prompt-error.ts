import { didYouMean } from '../../support/did-you-mean.js';
import type { AssignmentInputError } from '../../systems/api/assignment.js';
import type { Prompt } from '../../systems/api/prompt.js';
import { UnknownCommandError } from '../../systems/api/prompt-line.js';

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
