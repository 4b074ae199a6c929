import { didYouMean } from '../support/did-you-mean.js';
import { UserError } from '../support/user-error.js';

/** An invalid command line or API call. The message states what is wrong and how to fix it. */
export class UsageError extends UserError {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

/** The most valid names that an error message lists. */
const MAX_LISTED = 30;

/** Builds an error such as `unknown checker "lamport-clok"`, with a suggestion and the valid names. */
export function unknownValueError(kind: string, name: string, known: readonly string[], hint = ''): UsageError {
  const suggestion = didYouMean(name, known);
  const guess = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const more = known.length > MAX_LISTED ? ` and ${known.length - MAX_LISTED} more` : '';
  return new UsageError(
    `unknown ${kind} "${name}".${guess} Available: ${known.slice(0, MAX_LISTED).join(', ')}${more}.${hint}`,
  );
}
