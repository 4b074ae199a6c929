import { didYouMean } from '../../support/text/did-you-mean.js';
import type { FieldError } from './field-error.js';
import { describeChoices, quoteYamlValue } from './phrases.js';

/** Builds the error for an unknown name, with the valid names and a "did you mean" suggestion. */
export function unknownNameFields(
  noun: string,
  word: string,
  valid: readonly string[] | (() => readonly string[]),
): Required<Pick<FieldError, 'message' | 'choices' | 'suggest'>> {
  return {
    message: `there is no ${noun} ${quoteYamlValue(word)}`,
    choices: valid,
    suggest() {
      const names = typeof valid === 'function' ? valid() : valid;
      return { expected: describeChoices(names, word), ...suggestionField(word, names) };
    },
  };
}

/** Returns `{nearest}` if a valid name is similar to `word`, and `{}` otherwise. */
export function suggestionField(word: string, valid: readonly string[]): { nearest?: string } {
  const found = didYouMean(word, valid);
  return found === undefined ? {} : { nearest: found };
}
