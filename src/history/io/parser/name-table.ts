import { createInterner, type Interner, internedText, internJsonString } from '../../json/interner.js';
import { LineError } from '../errors.js';
import { validateJsonString } from './validate-json.js';

/** A small set of names, each with a number in order of appearance. */
export interface NameTable {
  readonly list: string[];
  readonly interner: Interner;
  /** Short names seen lately, by a hash of their words: first word, second word, number; see `shortNameAt`. */
  readonly recent: Int32Array;
  readonly limit: number;
  readonly label: string;
}

const RECENT_SLOTS = 64;

/** `what` are they, for the message when there are more than `limit`. */
export function createNameTable(label: string, limit: number): NameTable {
  return { list: [], interner: createInterner(), recent: new Int32Array(RECENT_SLOTS * 3), limit, label };
}

/**
 * The number of the name that stands at `p` and ends, with a quote, within eight bytes, if it was met lately; else -1.
 * `view` must show eight bytes from `p` on. Answers `number * 8 + length`.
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

/** The number of the name whose string begins at `at`; `names.spellings.end` is behind it. Throws LineProblem. */
export function internNameAt(names: NameTable, bytes: Uint8Array, at: number): number {
  const { list, interner, limit, label } = names;
  const id = internJsonString(interner, bytes, at, validateJsonString);
  if (id === list.length) {
    if (id >= limit) throw new LineError(`more than ${limit} ${label}`, 'this is more than a history may have');
    list.push(JSON.parse(internedText(interner, id)));
  }
  cacheShortName(names, bytes, at + 1, interner.end - 1, id);
  return id;
}

/** The number of a name given as text. */
export function internName(names: NameTable, text: string): number {
  return internNameAt(names, Buffer.from(JSON.stringify(text)), 0);
}

/** Remembers a name of at most seven bytes for `shortNameAt`. */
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

/** Not 0 where one of the word's bytes is a quote; the lowest bit that is set tells the first. */
function quoteMask(word: number): number {
  const x = word ^ 0x22222222;
  return (x - 0x01010101) & ~x & 0x80808080;
}

function slotOfWords(first: number, second: number): number {
  const h = Math.imul(first ^ Math.imul(second, 0x85ebca6b), 0x9e3779b1);
  return (h >>> 26) * 3;
}
