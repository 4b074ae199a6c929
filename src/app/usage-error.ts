import { didYouMean } from '../support/text/did-you-mean.js';
import { UserError } from '../support/user-error.js';

/** Returns what the caller knows a flag as: the flag itself on the command line, and its option in the library. */
export type OptionNamer = (flag: string) => string;

/**
 * An invalid command line or API call. The message states what is wrong and how to fix it. A message that mentions an
 * option is given as a function, so that the library can name the option and not the flag.
 */
export class UsageError extends UserError {
  readonly #describe: (nameOf: OptionNamer) => string;

  constructor(message: string | ((nameOf: OptionNamer) => string)) {
    const describe = typeof message === 'string' ? () => message : message;
    super(describe((flag) => flag));
    this.name = 'UsageError';
    this.#describe = describe;
  }

  describe(nameOf: OptionNamer): string {
    return this.#describe(nameOf);
  }
}

/** The most valid names that an error message lists. */
const MAX_LISTED = 30;

/** Builds an error such as `unknown checker "lamport-clok"`, with a suggestion and the valid names. */
export function unknownValueError(
  kind: string,
  name: string,
  known: readonly string[],
  hint: string | ((nameOf: OptionNamer) => string) = '',
): UsageError {
  const suggestion = didYouMean(name, known);
  const guess = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const more = known.length > MAX_LISTED ? ` and ${known.length - MAX_LISTED} more` : '';
  return new UsageError(
    (nameOf) =>
      `unknown ${kind} "${name}".${guess} Available: ${known.slice(0, MAX_LISTED).join(', ')}${more}.${typeof hint === 'string' ? hint : hint(nameOf)}`,
  );
}
