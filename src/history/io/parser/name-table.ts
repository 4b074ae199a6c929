import { createInterner, type Interner, internedText, internJsonString } from '../../json/interner.js';
import { LineError } from '../errors.js';
import { validateJsonString } from './validate-json.js';

/** Interns a small set of names. IDs are assigned in order of first appearance. */
export interface NameTable {
  readonly list: string[];
  readonly interner: Interner;
  /** A hash cache of recent short names. Each slot holds the name as two 32-bit words, and then its ID plus 1. */
  readonly recent: Int32Array;
  readonly limit: number;
  readonly label: string;
}

const RECENT_SLOTS = 64;

/** `label` is a plural noun for the error message if there are more than `limit` names. */
export function createNameTable(label: string, limit: number): NameTable {
  return { list: [], interner: createInterner(), recent: new Int32Array(RECENT_SLOTS * 3), limit, label };
}

/**
 * Looks up the name at `p` in the cache. Its closing quote must be within eight bytes, and `view` must have eight bytes
 * from `p` on. Returns `id * 8 + length`, or -1 if the name is longer or not cached.
 */
export function findRecentShortName(names: NameTable, view: DataView, p: number): number {
  let first = view.getUint32(p, true) | 0;
  let second = 0;
  let length = 0;
  const quoteInFirst = quoteMask(first);
  if (quoteInFirst !== 0) {
    length = (31 - Math.clz32(quoteInFirst & -quoteInFirst)) >> 3;
    first &= (1 << (8 * length)) - 1;
  } else {
    second = view.getUint32(p + 4, true) | 0;
    const quoteInSecond = quoteMask(second);
    if (quoteInSecond === 0) return -1;
    const more = (31 - Math.clz32(quoteInSecond & -quoteInSecond)) >> 3;
    second &= (1 << (8 * more)) - 1;
    length = 4 + more;
  }
  const at = slotOfWords(first, second);
  const { recent } = names;
  const known = recent[at + 2]!;
  return known > 0 && recent[at] === first && recent[at + 1] === second ? (known - 1) * 8 + length : -1;
}

/**
 * Interns the JSON string at `at` and returns its ID. `names.interner.end` is set to the offset after it. Throws
 * LineError.
 */
export function internNameAt(names: NameTable, bytes: Uint8Array, at: number): number {
  const { list, interner } = names;
  const id = internJsonString(interner, bytes, at, validateJsonString);
  if (id === list.length) listName(names, JSON.parse(internedText(interner, id)));
  cacheShortName(names, bytes, at + 1, interner.end - 1, id);
  return id;
}

/** Lists a new name and returns its ID. It is not interned, so the caller must remember it. Throws LineError. */
export function listName({ list, limit, label }: NameTable, text: string): number {
  if (list.length >= limit) throw new LineError(`too many ${label}`, `the limit is ${limit}`);
  return list.push(text) - 1;
}

/** Interns a name and returns its ID. */
export function internName(names: NameTable, text: string): number {
  return internNameAt(names, Buffer.from(JSON.stringify(text)), 0);
}

/** Caches a name for `findRecentShortName` if it has at most seven bytes. */
function cacheShortName(names: NameTable, bytes: Uint8Array, from: number, to: number, id: number): void {
  if (to - from > 7) return;
  let first = 0;
  let second = 0;
  for (let k = from; k < to; k++) {
    if (k - from < 4) first |= bytes[k]! << (8 * (k - from));
    else second |= bytes[k]! << (8 * (k - from - 4));
  }
  const at = slotOfWords(first, second);
  names.recent[at] = first;
  names.recent[at + 1] = second;
  names.recent[at + 2] = id + 1;
}

/** Returns nonzero if any byte of the word is a quote. The lowest set bit is in the first such byte. */
function quoteMask(word: number): number {
  const x = word ^ 0x22222222;
  return (x - 0x01010101) & ~x & 0x80808080;
}

function slotOfWords(first: number, second: number): number {
  const h = Math.imul(first ^ Math.imul(second, 0x85ebca6b), 0x9e3779b1);
  return (h >>> 26) * 3;
}
