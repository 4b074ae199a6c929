import { EVENT_KEYS, FIRST_NAME_KEY, I, K, TX } from './keys.js';
import { CACHED_KINDS, type ScannedLine, scanIntegerField, scanNameField, scanTextField } from './scan-line.js';

/** The keys in the order in which the recorder writes them. */
const KEY_ORDER = [
  ...[
    'i',
    't',
    'v',
    'k',
    'node',
    'life',
    'seq',
    'to',
    'type',
    'msgId',
    'inReplyTo',
    'clock',
    'tx',
    'claimedSeq',
    'seen',
  ],
  ...['delivery', 'from', 'fromLife', 'fromSeq', 'copy', 'op', 'fault', 'handling', 'why', 'body', 'raw'],
];

/** For each index in KEY_ORDER, the bytes of `,"key":` as three 32-bit words, with masks for the second and third. */
const FIRST_WORD = new Int32Array(KEY_ORDER.length);
const SECOND_WORD = new Int32Array(KEY_ORDER.length);
const SECOND_MASK = new Int32Array(KEY_ORDER.length);
const THIRD_WORD = new Int32Array(KEY_ORDER.length);
const THIRD_MASK = new Int32Array(KEY_ORDER.length);
/**
 * For each index in KEY_ORDER, the key ID in bits 0-4, the length of `,"key":` in bits 5-9, and bit 10 if that length
 * exceeds 8.
 */
const KEY_INFO = new Int32Array(KEY_ORDER.length);
for (const [n, key] of KEY_ORDER.entries()) {
  const bytes = Buffer.from(`,"${key}":`);
  KEY_INFO[n] = (EVENT_KEYS as readonly string[]).indexOf(key) + bytes.length * 32 + (bytes.length > 8 ? 1024 : 0);
  for (const [k, byte] of bytes.subarray(0, 12).entries()) {
    const shift = 8 * (k & 3);
    [FIRST_WORD, SECOND_WORD, THIRD_WORD][k >> 2]![n]! |= byte << shift;
    if (k > 3) [SECOND_MASK, THIRD_MASK][(k >> 2) - 1]![n]! |= 255 << shift;
  }
}
const LINE_START = Buffer.from('{"i"').readInt32LE();

/**
 * The fast path of `scanEventLine`, for lines in the recorder's exact format: no spaces, and keys in KEY_ORDER. Returns
 * the offset after the line, or -1 if the format differs and the caller must use `scanEventLine`. At least 16 bytes
 * must follow the line in `bytes`. Throws LineError if a value has the wrong type.
 *
 * Events of one kind usually have the same keys. `line.nextKeyCache` predicts each key from the previous one, which
 * replaces a search with one predictable comparison.
 */
export function scanRecordedLine(bytes: Uint8Array, view: DataView, at: number, line: ScannedLine): number {
  if (view.getInt32(at, true) !== LINE_START || bytes[at + 4] !== 58 || bytes[at + 5]! <= 32) return -1;
  const { nextKeyCache, numbers } = line;
  let p = scanIntegerField(bytes, at + 5, numbers, I);
  let present = 1 << I;
  let orderIndex = 0;
  let cacheBase = 0;
  while (bytes[p] === 44) {
    const first = view.getInt32(p, true);
    const second = view.getInt32(p + 4, true);
    let next = nextKeyCache[cacheBase + orderIndex]!;
    if (
      FIRST_WORD[next] !== first ||
      ((SECOND_WORD[next]! ^ second) & SECOND_MASK[next]!) !== 0 ||
      next <= orderIndex
    ) {
      next = searchKey(first, second, orderIndex);
      if (next < 0) return -1;
      nextKeyCache[cacheBase + orderIndex] = next;
    }
    const info = KEY_INFO[next]!;
    const after = p + ((info >> 5) & 31);
    if (info >= 1024) {
      const third = (THIRD_WORD[next]! ^ view.getInt32(p + 8, true)) & THIRD_MASK[next]!;
      if (third !== 0 || bytes[after - 1] !== 58) return -1;
    }
    if (bytes[after]! <= 32) return -1;
    p = after;
    orderIndex = next;
    const key = info & 31;
    present |= 1 << key;
    if (key < FIRST_NAME_KEY) p = scanIntegerField(bytes, p, numbers, key);
    else if (key < TX) {
      p = scanNameField(bytes, view, p, line, key);
      if (key === K) cacheBase = (line.names[K - FIRST_NAME_KEY]! & (CACHED_KINDS - 1)) * KEY_ORDER.length;
    } else p = scanTextField(bytes, p, key, line);
  }
  if (bytes[p] !== 125 || bytes[p + 1] !== 10) return -1;
  line.present = present;
  return p + 2;
}

/** Returns the first index in KEY_ORDER after `orderIndex` whose key starts with these two words, or -1. */
function searchKey(first: number, second: number, orderIndex: number): number {
  for (let n = orderIndex + 1; n < FIRST_WORD.length; n++) {
    if (FIRST_WORD[n] === first && ((SECOND_WORD[n]! ^ second) & SECOND_MASK[n]!) === 0) return n;
  }
  return -1;
}
