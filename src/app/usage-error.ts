import { didYouMean } from '../support/did-you-mean.js';

/** The command line asks for something that cannot be. The message says what, what was expected and how to mend it. */
export class UsageError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

/** Lists longer than this are cut. */
const MAX_LISTED = 30;

/** `no checker is called "lamport-clok"`: what there is, and what was perhaps meant. */
export function unknownNameError(kind: string, name: string, known: readonly string[], hint = ''): UsageError {
  const suggestion = didYouMean(name, known);
  const guess = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const more = known.length > MAX_LISTED ? ` and ${known.length - MAX_LISTED} more` : '';
  return new UsageError(
    `no ${kind} is called "${name}".${guess} There are: ${known.slice(0, MAX_LISTED).join(', ')}${more}.${hint}`,
  );
}
