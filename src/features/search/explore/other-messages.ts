import { addIfAbsent } from '../../../support/collections.js';

/** The first seed on which a rule was violated with one message. */
export interface SeedMessage {
  seed: number;
  summary: string;
}

/** These rules name only a symptom, and their messages quote the system's own errors. One of them may cover several bugs. */
export const SYMPTOM_RULES = ['protocol/died', 'progress/unrecovered'];

const MAX_OTHER_MESSAGES = 5;

/** Matches a place in the source, or else a word with a digit, such as a node's name, a count or a time. */
const PLACE_OR_NUMBER = /(\.[a-z]+:\d+)|\b\w*\d[\w.,]*/gi;

/**
 * Returns the first seed of each distinct message, except that of the lowest seed. The lowest seeds stay, so the result
 * does not depend on how a search was split.
 */
export function listOtherMessages(messages: readonly SeedMessage[]): SeedMessage[] {
  const seen = new Set<string>();
  return messages
    .toSorted((a, b) => a.seed - b.seed)
    .filter(({ summary }) => addIfAbsent(seen, summary.replace(PLACE_OR_NUMBER, '$1')))
    .slice(1, 1 + MAX_OTHER_MESSAGES);
}
