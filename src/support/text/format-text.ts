/** Shortens a text to `limit` characters, including the mark that shows where it was cut. */
export function truncateText(text: string, limit: number, mark = '…'): string {
  if (text.length <= limit) return text;
  // The cut may fall between the two halves of a character.
  return text.slice(0, limit - mark.length).replace(/[\ud800-\udbff]$/, '') + mark;
}

/** A unit of up to six characters, such as `\u0000`, that occurs at least 16 times in a row. */
const LONG_REPEAT = /(.{1,6}?)\1{15,65535}/gu;

/** Writes a long repeat as `\x00…(4096 times)`. Numbers, hashes and indentation stay whole. */
export function collapseRepeats(text: string): string {
  return text.replace(LONG_REPEAT, (all, unit: string) =>
    /^[\w\s]+$/.test(unit) ? all : `${unit}…(${all.length / unit.length} times)`,
  );
}

/** Joins words as `a`, `a and b`, or `a, b and c`. */
export function joinWithAnd(words: readonly string[]): string {
  return joinWords(words, 'and');
}

/** Joins words as `a`, `a or b`, or `a, b or c`. */
export function joinWithOr(words: readonly string[]): string {
  return joinWords(words, 'or');
}

function joinWords(words: readonly string[], conjunction: string): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
}
