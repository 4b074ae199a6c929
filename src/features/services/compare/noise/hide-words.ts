import type { CellValue } from '../state/rows.js';
import { isWrittenTime, mayBeTimestamp, splitAtWords } from './words.js';

/**
 * Hides the generated parts of one value. If only `paid` and `for` are the same in equal runs, `paid 10:00:01 for x7-Kq` becomes
 * `paid <time> for □`, with the hidden text `x7-Kq`. The caller chooses what replaces the hole □.
 */

export const TIME_MASK = '<time>';
export const HOLE = '\0';

/** What the masks of a column depend on. */
export interface Column {
  /** The words and values that equal runs agree on. */
  stable: ReadonlySet<string>;
  /** Whether its numbers of ten digits and more are times. */
  hasTimestamps: boolean;
}

/** A value after masking, in which `HOLE` stands for each of the `hidden` texts. */
export interface Masked {
  text: string;
  hidden: string[];
}

/** The punctuation that the alphabets of random IDs have besides letters and digits. */
const ID_PUNCTUATION = '[-_+/=.]';
const ONLY_PUNCTUATION = new RegExp(`^${ID_PUNCTUATION}*$`);
/**
 * Matches a hole with the punctuation around it, except for what separates it from a stable word. `ticket--□_` becomes `ticket-□`.
 * The `<` and `>` in the pattern are the edges of `<time>`, which counts as a word.
 */
const HOLE_WITH_PUNCTUATION = new RegExp(
  `(?:(?<![\\p{L}\\d>])${ID_PUNCTUATION})*${HOLE}(?:${ID_PUNCTUATION}(?![\\p{L}\\d<]))*`,
  'gu',
);

/** A random ID such as `x7-Kq_2` consists of several words, and may begin or end with punctuation. All of that becomes one hole. */
export function hideWords(value: CellValue, { stable, hasTimestamps }: Column): Masked {
  const parts = splitAtWords(value);
  const hidden: string[] = [];
  let text = '';
  for (let i = 1; i < parts.length; i += 2) {
    const gap = parts[i - 1];
    const word = parts[i];
    if (isWrittenTime(word) || (hasTimestamps && mayBeTimestamp(word))) text += gap + TIME_MASK;
    else if (stable.has(word)) text += gap + word;
    else if (text.endsWith(HOLE) && ONLY_PUNCTUATION.test(gap)) hidden.push(hidden.pop() + gap + word);
    else {
      text += gap + HOLE;
      hidden.push(word);
    }
  }
  return { text: (text + parts.at(-1)).replace(HOLE_WITH_PUNCTUATION, HOLE), hidden };
}
