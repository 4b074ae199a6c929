import { type ExactNumber, isExactNumber, sumExact, toExactNumber } from '../../src/support/exact-numbers.js';

/**
 * A member's ID before its list, as Python, Go and Java print a map: `{'P2': [5]}`, `map[2:[5]]`, `{B=[5]}`. Other keys stay
 * unreadable, because they may name fields that are not money.
 */
const LIST_KEY = /\bmap(?=\[)|(?<=(?:^|[{[\]])[\s,]*['"]?)(?:\w*\d|[A-Z])['"]?\s*[:=]\s*(?=\[)/g;
const EMPTY_LIST = /empty|none|nil|null/i;
const SEPARATORS = /[\s,[\]{}<>()$'"]+/;

/** Returns the money in a number, a list or a map of them, or in the text of a list or of a map of lists. */
export function addUp(value: unknown): ExactNumber {
  if (isExactNumber(value)) return value;
  if (typeof value === 'object' && value !== null)
    return 'amount' in value ? addUp(value.amount) : sumExact(Object.values(value).map(addUp));
  if (typeof value !== 'string') return Number.NaN;
  const numbers = value.replace(LIST_KEY, ' ').replace(EMPTY_LIST, '').split(SEPARATORS);
  return sumExact(numbers.map(toExactNumber));
}
