import { valueAt } from '../../src/history/body-scan.js';

const COMMA = 44;
const OPEN = 123;
const CLOSE = 125;

/**
 * Reads objects of whole numbers, at least 0, by name: vector clocks, sets of writes. They are many, and read off their
 * bytes; what is spelt with spaces or escapes, or names somebody else, is parsed. `others` are names that are passed over.
 */
export function createCountReader(names: readonly string[], others: ReadonlySet<string> = new Set()) {
  const keys = names.map((name) => Buffer.from(`${JSON.stringify(name)}:`.padEnd(4)));
  /** Of each key: its length, its first four bytes and its last four, which are all that most have. */
  const words = Int32Array.from(
    keys.flatMap((key) => [key.length, key.readInt32LE(), key.readInt32LE(key.length - 4)]),
  );
  const counts = names.map(() => 0);
  let bytes: Uint8Array | undefined;
  let view: DataView;

  function isKey(place: number, p: number): boolean {
    const length = words[3 * place];
    if (p + length > view.byteLength || view.getInt32(p + length - 4, true) !== words[3 * place + 2]) return false;
    for (let k = 4; k < length - 4; k++) if (view.getUint8(p + k) !== keys[place][k]) return false;
    return view.getInt32(p, true) === words[3 * place + 1];
  }

  function scan(bytes: Uint8Array, from: number): boolean {
    let p = from;
    let place = -1;
    do {
      // Mostly it is the next name; if not, all are tried.
      for (let left = keys.length; ; ) {
        if (++place >= keys.length) place = 0;
        if (left-- === 0) return false;
        if (isKey(place, p + 1)) break;
      }
      p += 1 + words[3 * place];
      let count = bytes[p] - 48;
      if (!(count >= 0 && count <= 9)) return false;
      for (let digit = bytes[++p] - 48; digit >= 0 && digit <= 9; digit = bytes[++p] - 48) count = count * 10 + digit;
      if (count > Number.MAX_SAFE_INTEGER) return false;
      counts[place] = count;
    } while (bytes[p] === COMMA);
    return bytes[p] === CLOSE;
  }

  function parse(value: unknown): boolean {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
    const entries = Object.entries(value).filter(([name]) => !others.has(name));
    if (!entries.every(([name, n]) => names.includes(name) && Number.isSafeInteger(n) && n >= 0)) return false;
    for (const [name, n] of entries) counts[names.indexOf(name)] = n;
    return true;
  }

  return {
    /** By name: what was read last; 0 of those that it does not name. */
    counts,
    /** Reads the value that begins at `at`; false where it is no such object. */
    read(source: Uint8Array, at: number): boolean {
      if (source !== bytes) view = new DataView(source.buffer, source.byteOffset, source.length);
      bytes = source;
      for (let k = 0; k < counts.length; k++) counts[k] = 0;
      return (source[at] === OPEN && scan(source, at)) || parse(valueAt(source, at));
    },
  };
}
