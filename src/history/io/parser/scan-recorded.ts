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
  ...['delivery', 'from', 'fromLife', 'fromSeq', 'copy', 'op', 'fault', 'why', 'body', 'raw'],
];

/** By place in ORDER: the first words of `,"key":`, and which bits of the second and third count. */
const FIRST_WORD = new Int32Array(KEY_ORDER.length);
const SECOND_WORD = new Int32Array(KEY_ORDER.length);
const SECOND_MASK = new Int32Array(KEY_ORDER.length);
const THIRD_WORD = new Int32Array(KEY_ORDER.length);
const THIRD_MASK = new Int32Array(KEY_ORDER.length);
/** The number of the key, how many bytes `,"key":` has (by 32), and whether that is more than eight (by 1024). */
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
 * Scans a line that is spelled as the recorder spells it: no spaces, keys in its order. Answers like `scanLine`, or -1
 * where the line is spelled in another way and `scanLine` must see to it. Sixteen bytes must follow the line in `b`.
 * Throws LineProblem where a value is not what its key needs.
 *
 * Lines of one kind mostly have the same keys: `line.follows` remembers which key came after which, so that one
 * comparison that processors foresee takes the place of a search.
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

/** The place in ORDER, after `place`, of the key with these first words, or -1. */
function searchKey(first: number, second: number, orderIndex: number): number {
  for (let n = orderIndex + 1; n < FIRST_WORD.length; n++) {
    if (FIRST_WORD[n] === first && ((SECOND_WORD[n]! ^ second) & SECOND_MASK[n]!) === 0) return n;
  }
  return -1;
}
