import { valueAt } from '../../src/history/body-scan.js';

const OPEN = 123;
const CLOSE = 125;

/**
 * Reads objects of whole numbers, at least 0, by name: vector clocks, sets of writes. They are many, and read off their
 * bytes on the guess that each has the names of the one before, in the same order; what does not fit that is parsed.
 * `others` are names that are passed over.
 */
export function createCountReader(names: readonly string[], others: ReadonlySet<string> = new Set()) {
  const keys = names.map((name) => Buffer.from(`${JSON.stringify(name)}:`.padEnd(4)));
  const words = Int32Array.from(
    keys.flatMap((key) => [key.length, key.readInt32LE(), key.readInt32LE(key.length - 4)]),
  );
  let viewed: Uint8Array | undefined;
  let view: DataView;
  const counts = names.map(() => 0);
  const guess: Guess = { keys, words, order: [], counts };

  function parse(value: unknown): boolean {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
    counts.fill(0);
    const entries = Object.entries(value).filter(([name]) => !others.has(name));
    const isSound = entries.every(([name, n]) => names.includes(name) && Number.isSafeInteger(n) && n >= 0);
    guess.order = isSound ? entries.map(([name]) => names.indexOf(name)) : [];
    for (const [k, place] of guess.order.entries()) counts[place] = entries[k][1];
    return isSound;
  }

  return {
    /** By name: what was read last; 0 of those that it does not name. */
    counts,
    /** Reads the value that begins at `at`; false where it is no such object. */
    read(bytes: Uint8Array, at: number): boolean {
      if (bytes !== viewed) view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      viewed = bytes;
      return (bytes[at] === OPEN && readAsGuessed(guess, bytes, view, at)) || parse(valueAt(bytes, at));
    },
  };
}

interface Guess {
  keys: readonly Uint8Array[];
  /** Of each key: its length, its first four bytes and its last four, which are all that most have. */
  words: Int32Array;
  /** The names that the object before had, in its order. */
  order: readonly number[];
  counts: number[];
}

function readAsGuessed(
  { keys, words, order, counts }: Guess,
  bytes: Uint8Array,
  view: DataView,
  from: number,
): boolean {
  if (order.length < counts.length) counts.fill(0);
  let p = from + 1;
  for (let n = 0; n < order.length; n++) {
    const place = order[n];
    const length = words[3 * place];
    if (p + length > bytes.length || view.getInt32(p, true) !== words[3 * place + 1]) return false;
    if (view.getInt32(p + length - 4, true) !== words[3 * place + 2]) return false;
    for (let k = 4; k < length - 4; k++) if (bytes[p + k] !== keys[place][k]) return false;
    p += length;
    let count = bytes[p] - 48;
    if (!(count >= 0 && count <= 9)) return false;
    for (let digit = bytes[++p] - 48; digit >= 0 && digit <= 9; digit = bytes[++p] - 48) count = count * 10 + digit;
    if (count > Number.MAX_SAFE_INTEGER) return false;
    counts[place] = count;
    p++;
  }
  return p > from + 1 && bytes[p - 1] === CLOSE;
}
