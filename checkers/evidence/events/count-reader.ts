import { parseFourDigits, parseValueAt } from '../../../src/history/json/field-scanner.js';

const COMMA = 44;
const OPEN_BRACE = 123;
const CLOSE_BRACE = 125;

/**
 * Creates a reader for JSON objects that map `names` to non-negative integers, such as vector clocks and write sets.
 * Keys in `ignored` are skipped. Histories hold many such objects, so the reader scans their bytes directly, and falls
 * back to a full parse on whitespace, escapes or other keys.
 */
export function createCountReader(names: readonly string[], ignored: ReadonlySet<string> = new Set()) {
  const keys = names.map((name) => Buffer.from(`${JSON.stringify(name)}:`.padEnd(4)));
  const words = Int32Array.from(
    keys.flatMap((key) => [key.length, key.readInt32LE(), key.readInt32LE(key.length - 4)]),
  );
  const counts = names.map(() => 0);
  const state: ScanState = { keys, words, counts, bytes: new Uint8Array(), view: new DataView(new ArrayBuffer(0)) };

  function parse(value: unknown): boolean {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
    const entries = Object.entries(value).filter(([name]) => !ignored.has(name));
    if (!entries.every(([name, n]) => names.includes(name) && Number.isSafeInteger(n) && n >= 0)) return false;
    for (const [name, n] of entries) counts[names.indexOf(name)] = n;
    return true;
  }

  return {
    /** The counts of the last object read, in the order of `names`. A missing name counts as 0. */
    counts,
    /** Reads the value at offset `at` into `counts`. Returns false if it is not a valid object of counts. */
    read(bytes: Uint8Array, at: number): boolean {
      if (bytes !== state.bytes) state.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      state.bytes = bytes;
      for (let k = 0; k < counts.length; k++) counts[k] = 0;
      return (bytes[at] === OPEN_BRACE && scan(state, at)) || parse(parseValueAt(bytes, at));
    },
  };
}

interface ScanState {
  keys: readonly Uint8Array[];
  /**
   * Three entries per key: its length, its first four bytes and its last four. For most keys that covers every byte.
   */
  words: Int32Array;
  counts: number[];
  bytes: Uint8Array;
  view: DataView;
}

function scan(state: ScanState, from: number): boolean {
  const { keys, words, counts, bytes, view } = state;
  let p = from;
  let keyIndex = -1;
  do {
    // Keys usually appear in the order of `names`, so try the next one first, then all the others.
    for (let remaining = keys.length; ;) {
      if (++keyIndex >= keys.length) keyIndex = 0;
      if (remaining-- === 0) return false;
      if (isKey(state, keyIndex, p + 1)) break;
    }
    const first = (p += 1 + words[3 * keyIndex]);
    let count = p + 4 > bytes.length ? -1 : parseFourDigits(view.getInt32(p, true));
    if (count < 0) count = 0;
    else p += 4;
    for (let byte = bytes[p]; byte >= 48 && byte <= 57; byte = bytes[++p]) count = count * 10 + (byte - 48);
    if (p === first || count > Number.MAX_SAFE_INTEGER) return false;
    counts[keyIndex] = count;
  } while (bytes[p] === COMMA);
  return bytes[p] === CLOSE_BRACE;
}

function isKey({ keys, words, bytes, view }: ScanState, keyIndex: number, p: number): boolean {
  const length = words[3 * keyIndex];
  if (p + length > bytes.length || view.getInt32(p + length - 4, true) !== words[3 * keyIndex + 2]) return false;
  for (let k = 4; k < length - 4; k++) if (bytes[p + k] !== keys[keyIndex][k]) return false;
  return view.getInt32(p, true) === words[3 * keyIndex + 1];
}
