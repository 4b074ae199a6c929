/** The keys of an event line, and a fast way to recognize them. */

/** All known keys. A key's index is its ID. Integer fields come first, then interned names, then the rest. */
export const EVENT_KEYS = [
  'i',
  't',
  'life',
  'seq',
  'msgId',
  'inReplyTo',
  'clock',
  'claimedSeq',
  'seen',
  'delivery',
  'fromLife',
  'fromSeq',
  'copy',
  'op',
  'fault',
  'handling',
  'v',
  'k',
  'node',
  'to',
  'type',
  'from',
  'tx',
  'why',
  'body',
  'raw',
] as const;

// The key IDs are separate constants because V8 does not inline object properties. A test checks them against the list.
export const I = 0;
export const T = 1;
export const LIFE = 2;
export const SEQ = 3;
export const MSG_ID = 4;
export const IN_REPLY_TO = 5;
export const CLOCK = 6;
export const CLAIMED_SEQ = 7;
export const SEEN = 8;
export const DELIVERY = 9;
export const FROM_LIFE = 10;
export const FROM_SEQ = 11;
export const OP = 13;
export const FAULT = 14;
export const HANDLING = 15;
/** The ID of the first key whose value is an interned name. */
export const FIRST_NAME_KEY = 16;
export const V = 16;
export const K = 17;
export const NODE = 18;
export const TO = 19;
export const TYPE = 20;
export const FROM = 21;
export const TX = 22;
export const WHY = 23;
export const BODY = 24;
export const RAW = 25;

/** The length of `"key":`, by key ID. */
export const KEY_LENGTHS = Uint8Array.from(EVENT_KEYS, (key) => key.length + 3);
/** The maximum number of bytes that `matchEventKey` reads. */
export const KEY_LOOKAHEAD = 13;

/**
 * Returns the ID of the key if `"key":` is at `p` without spaces, or -1. It compares four bytes at a time. The three
 * bytes after the opening quote identify every key, except those that start with `from`. `view` must have KEY_LOOKAHEAD
 * bytes from `p` on.
 */
export function matchEventKey(view: DataView, p: number): number {
  const first = view.getUint32(p + 1, true);
  let key = TABLE[Math.imul(first & 0xffffff, MULTIPLIER) >>> 24]!;
  if (key === FROM) {
    const next = view.getUint8(p + 5);
    if (next === 76) key = FROM_LIFE;
    else if (next === 83) key = FROM_SEQ;
  }
  if (((first ^ WORDS[key * 3]!) & MASKS[key * 3]!) !== 0) return -1;
  if (((view.getUint32(p + 5, true) ^ WORDS[key * 3 + 1]!) & MASKS[key * 3 + 1]!) !== 0) return -1;
  if (MASKS[key * 3 + 2] === 0) return view.getUint8(p) === 34 ? key : -1;
  const last = (view.getUint32(p + 9, true) ^ WORDS[key * 3 + 2]!) & MASKS[key * 3 + 2]!;
  return last === 0 && view.getUint8(p) === 34 ? key : -1;
}

/** For each key, the bytes of `key":` as three 32-bit words, and masks for the bits that are used. */
const WORDS = new Int32Array(EVENT_KEYS.length * 3);
const MASKS = new Int32Array(EVENT_KEYS.length * 3);
for (const [key, name] of EVENT_KEYS.entries()) {
  for (const [k, byte] of Buffer.from(`${name}":`).entries()) {
    WORDS[key * 3 + (k >> 2)]! |= byte << (8 * (k & 3));
    MASKS[key * 3 + (k >> 2)]! |= 255 << (8 * (k & 3));
  }
}

/** A multiplier that makes the hash of the first three bytes collision-free. */
const MULTIPLIER = findMultiplier();
const TABLE = new Uint8Array(256);
for (const key of keysWithDistinctPrefix()) TABLE[slotOf(key, MULTIPLIER)] = key;

function findMultiplier(): number {
  const starts = keysWithDistinctPrefix();
  for (let m = 0x9e3779b1; ; m += 2) if (new Set(starts.map((key) => slotOf(key, m))).size === starts.length) return m;
}

function keysWithDistinctPrefix(): number[] {
  return EVENT_KEYS.flatMap((name, key) => (name.startsWith('from') && name !== 'from' ? [] : [key]));
}

function slotOf(key: number, multiplier: number): number {
  return Math.imul(WORDS[key * 3]! & 0xffffff, multiplier) >>> 24;
}
