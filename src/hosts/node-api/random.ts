/**
 * Deterministic random numbers. Each number is a hash of (seed, purpose, owner, ordinal) rather than the next value of a
 * shared stream, so removing one operation, node or fault leaves all other numbers unchanged. The hash uses only 32-bit
 * integer arithmetic, so every machine computes the same numbers.
 */

/** Returns a number in [0, 1). The same ordinal always yields the same number. */
export type KeyedRandom = (ordinal: number) => number;

/** Creates the random source for one `purpose` ("delay", "amount") and one `owner` ("n1->n2", "c1"). */
export function keyedRandom(seed: number, purpose: string, owner: string): KeyedRandom {
  const high = mixText(mixText(mix(seed >>> 0, Math.floor(seed / 2 ** 32) >>> 0), purpose), owner);
  const low = mix(high, 0x5bd1e995);
  return (ordinal) => {
    const a = mix(high, ordinal >>> 0);
    const b = mix(mix(low, a), Math.floor(ordinal / 2 ** 32) >>> 0);
    return ((a >>> 5) * 2 ** 26 + (b >>> 6)) / 2 ** 53;
  };
}

/** Turns a keyed source into a stream. Use it only where shrinking never removes individual values. */
export function randomSequence(random: KeyedRandom): () => number {
  let ordinal = 0;
  return () => random(ordinal++);
}

/** Maps a sample from [0, 1) to an integer from `low` to `high`, inclusive. */
export function integerIn(sample: number, low: number, high: number): number {
  return low + Math.floor(sample * (high - low + 1));
}

/** Maps a sample from [0, 1) to a key, in proportion to the weights. At least one weight must be positive. */
export function pickWeighted<Key extends string>(sample: number, weights: Readonly<Record<Key, number>>): Key {
  const keys = Object.keys(weights) as Key[];
  let remaining = sample * keys.reduce((sum, key) => sum + weights[key], 0);
  for (const key of keys) {
    if (remaining < weights[key]) return key;
    remaining -= weights[key];
  }
  return keys.at(-1)!;
}

/**
 * Murmur3's block step and finalizer over two words: cheap, with full avalanche. The result is signed because
 * JavaScript engines store small integers that way.
 */
function mix(state: number, word: number): number {
  let k = Math.imul(word, 0xcc9e2d51);
  k = Math.imul((k << 15) | (k >>> 17), 0x1b873593);
  let h = state ^ k;
  h = (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

function mixText(state: number, text: string): number {
  let h = mix(state, text.length);
  for (let i = 0; i < text.length; i++) h = mix(h, text.charCodeAt(i));
  return h;
}
