import { isLongDecimal } from '../exact-numbers.js';

/** A summary of plain data that is much cheaper than its fingerprint. Equal data has equal digests. */
export interface DataDigest {
  /** It has 31 bits, which V8 stores without allocating. */
  hash: number;
  /** A rough estimate of the memory that the data takes, if it shares none. */
  bytes: number;
}

const BYTES_PER_OBJECT = 48;
const BYTES_PER_FIELD = 12;

/** Accepts the same values as `fingerprintOf`, and throws the same errors. */
export function digestData(value: unknown): DataDigest {
  const digest = { hash: 0, bytes: 0 };
  digest.hash = absorb(1, value, digest) >> 1;
  return digest;
}

/** Adds a 32-bit integer to a hash. */
export function mixHash(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return ((product ^ (product >>> 15)) + 0x7f4a7c15) | 0;
}

const float = new Float64Array(1);
const floatWords = new Int32Array(float.buffer);

function absorb(seed: number, value: unknown, digest: DataDigest): number {
  if (typeof value === 'number') {
    if ((value | 0) === value) return mixHash(seed, value);
    if (Number.isNaN(value)) return mixHash(~seed, 1);
    float[0] = value;
    return mixHash(mixHash(seed, floatWords[0]), floatWords[1]);
  }
  if (typeof value === 'string') return absorbText(seed, value, digest);
  if (typeof value === 'boolean') return mixHash(seed + 0x51ed27, value ? 2 : 3);
  if (value === null || value === undefined) return mixHash(seed + 0x51ed27, value === null ? 4 : 5);
  if (typeof value === 'bigint' || isLongDecimal(value)) return absorbText(~seed, String(value), digest);
  if (typeof value !== 'object') throw new TypeError(`it contains a ${typeof value}`);
  let hash = mixHash(seed, 0x2545f491);
  let fields = 0;
  if (Array.isArray(value)) {
    for (; fields < value.length; fields++) {
      // V8 does not inline a recursive call.
      const item = value[fields];
      hash = typeof item === 'number' && (item | 0) === item ? mixHash(hash, item) : absorb(hash, item, digest);
    }
  } else {
    const kind = containerKindOf(value);
    hash = mixHash(hash, ~kind.charCodeAt(0));
    if (kind === 'Object') {
      const record = value as Record<string, unknown>;
      for (const key in record) {
        hash = absorb(absorbText(hash, key, digest), record[key], digest);
        fields++;
      }
    } else {
      const collection = value as Map<unknown, unknown>;
      for (const key of collection.keys()) hash = absorb(hash, key, digest);
      if (kind === 'Map') for (const field of collection.values()) hash = absorb(hash, field, digest);
      fields = 4 * (collection.size + 3);
    }
  }
  digest.bytes += BYTES_PER_OBJECT + BYTES_PER_FIELD * fields;
  return mixHash(hash, fields);
}

function absorbText(seed: number, text: string, digest: DataDigest): number {
  let hash = mixHash(seed + 0x3c6ef372, text.length);
  for (let i = 0; i < text.length; i++) hash = mixHash(hash, text.charCodeAt(i));
  digest.bytes += text.length;
  return hash;
}

/** Whether two values that `digestData` accepts have the same fingerprint. */
export function isSameData(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null)
    return Object.is(one, other);
  if (Array.isArray(one) || Array.isArray(other)) {
    if (!Array.isArray(one) || !Array.isArray(other) || one.length !== other.length) return false;
    for (let i = 0; i < one.length; i++) if (one[i] !== other[i] && !isSameData(one[i], other[i])) return false;
    return true;
  }
  const kind = containerKindOf(one);
  if (kind !== containerKindOf(other)) return false;
  if (kind !== 'Object') return isSameData([...(one as Iterable<unknown>)], [...(other as Iterable<unknown>)]);
  return isSameData(Object.keys(one), Object.keys(other)) && isSameData(Object.values(one), Object.values(other));
}

/** Classifies an object other than an array. Throws TypeError if its data cannot be seen. */
export function containerKindOf(value: object): 'Object' | 'Map' | 'Set' {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return 'Object';
  // No test uses instanceof, because a test runner may create the value in another realm.
  const tag = Object.prototype.toString.call(value);
  if (tag === '[object Map]') return 'Map';
  if (tag === '[object Set]') return 'Set';
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return 'Object';
  throw new TypeError(`it contains an instance of ${value.constructor?.name ?? tag.slice('[object '.length, -1)}`);
}
