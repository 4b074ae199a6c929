/**
 * Returns the candidate that the user most likely meant, or undefined if none is close. Case, `-`, `_` and spaces are
 * ignored. A candidate is close if `word` is a prefix of it, or if their edit distance is at most a third of the word's
 * length. Names that differ only in their digits are not typos, so n9 does not suggest n1.
 */
export function didYouMean(word: string, candidates: readonly string[]): string | undefined {
  const given = normalize(word);
  if (given.length === 0 || given.length > MAX_LENGTH) return undefined;
  let best: string | undefined;
  let bestDistance = Math.floor(given.length / 3) + 1;
  for (const candidate of candidates) {
    const other = normalize(candidate);
    const isPrefix = given.length >= MIN_PREFIX_LENGTH && other.startsWith(given);
    const cost = isPrefix ? 0 : editDistance(given, other, bestDistance);
    if (cost >= bestDistance || candidate === word) continue;
    if (given !== other && withoutDigits(given) === withoutDigits(other)) continue;
    bestDistance = cost;
    best = candidate;
  }
  return best;
}

const MAX_LENGTH = 100;
/** A shorter prefix is too ambiguous to suggest a completion. */
const MIN_PREFIX_LENGTH = 4;

function normalize(word: string): string {
  return word.toLowerCase().replace(/[-_ ]/g, '');
}

function withoutDigits(word: string): string {
  return word.replace(/\d/g, '');
}

/**
 * The optimal string alignment distance: insertions, deletions, substitutions and swaps of adjacent characters. A distance above
 * `limit` may be returned as `limit`.
 */
export function editDistance(a: string, b: string, limit = Infinity): number {
  if (Math.abs(a.length - b.length) >= limit) return limit;
  let beforeLast: number[] = [];
  let last = [0];
  for (let j = 1; j <= b.length; j++) last.push(j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitutionCost = a[i - 1] === b[j - 1] ? 0 : 1;
      row[j] = Math.min(last[j]! + 1, row[j - 1]! + 1, last[j - 1]! + substitutionCost);
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) row[j] = Math.min(row[j]!, beforeLast[j - 2]! + 1);
    }
    if (row.every((distance) => distance >= limit)) return limit;
    beforeLast = last;
    last = row;
  }
  return last[b.length]!;
}
