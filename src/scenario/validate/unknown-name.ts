import { didYouMean } from '../../support/did-you-mean.js';
import { describeChoices, quoteYamlValue } from './phrases.js';

/** The words of a mistake: there is no such thing, what there is, and which of these was probably meant. */
export function unknownNameError(
  noun: string,
  word: string,
  valid: readonly string[],
): { message: string; expected: string; nearest?: string } {
  return {
    message: `there is no ${noun} ${quoteYamlValue(word)}`,
    expected: describeChoices(valid, word),
    ...suggestionField(word, valid),
  };
}

/** `{nearest}`, or nothing. */
export function suggestionField(word: string, valid: readonly string[]): { nearest?: string } {
  const found = didYouMean(word, valid);
  return found === undefined ? {} : { nearest: found };
}
