import { createTokenTable, formatToken, hashToken, type TokenTable, type ValueToken } from './tokens.js';

/**
 * Assigns consecutive IDs to keys and to versions, which are (key, value) pairs.
 *
 * Each has two lookups. A small integer indexes an array directly, which holds the ID plus 1, so that 0 means absent.
 * Anything else goes into a hash table with open addressing, in which -1 marks a free slot. A hash table holds only IDs,
 * and an entry is compared by looking its ID up in `keyToken`, or in `keyOf` and `value`.
 */
export interface VersionTable {
  readonly tokens: TokenTable;
  /** The hash table of key IDs. */
  keyTable: Int32Array;
  /** For each key, its token in the log. */
  keyToken: Float64Array;
  /** The number of keys. */
  keys: number;
  /** A direct lookup for keys that are small integers. It holds the key ID plus 1. */
  readonly smallKeys: Int32Array;
  /** The hash table of version IDs. */
  table: Int32Array;
  /**
   * A direct lookup for small integer values. Each key has a row, which is a slice of `pool`. For a value below
   * `rowLength[key]`, `pool[rowAt[key] + value]` is the version ID plus 1.
   * Most logs count the values of a key up from 1, so they need no hashing.
   */
  pool: Int32Array;
  /** The length of the used part of `pool`. */
  pooled: number;
  rowAt: Int32Array;
  rowLength: Int32Array;
  /** For each version, its key and its value. */
  keyOf: Int32Array;
  value: Float64Array;
  /** The number of versions. */
  count: number;
  /** The number of versions in the hash table. */
  hashed: number;
}

const SMALL_KEYS = 1 << 16;

export function createVersionTable(): VersionTable {
  return {
    tokens: createTokenTable(),
    keyTable: new Int32Array(64).fill(-1),
    keyToken: new Float64Array(32),
    keys: 0,
    smallKeys: new Int32Array(SMALL_KEYS),
    table: new Int32Array(1024).fill(-1),
    pool: new Int32Array(1024),
    pooled: 0,
    rowAt: new Int32Array(32),
    rowLength: new Int32Array(32),
    keyOf: new Int32Array(512),
    value: new Float64Array(512),
    count: 0,
    hashed: 0,
  };
}

function isIndexBelow(token: ValueToken, limit: number): boolean {
  return token >= 0 && token < limit && token === (token | 0);
}

/** Returns the ID of a key. */
export function internKey(versions: VersionTable, token: ValueToken): number {
  if (isIndexBelow(token, SMALL_KEYS)) {
    const known = versions.smallKeys[token]!;
    if (known > 0) return known - 1;
    versions.smallKeys[token] = versions.keys + 1;
    return newKey(versions, token);
  }
  const { keyTable, keyToken } = versions;
  const mask = keyTable.length - 1;
  for (let slot = hashToken(0, token) & mask; ; slot = (slot + 1) & mask) {
    const key = keyTable[slot]!;
    if (key < 0) {
      keyTable[slot] = versions.keys;
      return newKey(versions, token);
    }
    if (keyToken[key] === token) return key;
  }
}

/** Returns the ID of the version that has this key and value. */
export function internVersion(versions: VersionTable, key: number, value: ValueToken): number {
  const length = versions.rowLength[key]!;
  // A value far beyond the row is hashed, because the row would be mostly empty.
  if (isIndexBelow(value, length * 2 + INITIAL_ROW_LENGTH)) {
    if (value >= length) growRow(versions, key, value);
    const index = versions.rowAt[key]! + value;
    const known = versions.pool[index]!;
    if (known > 0) return known - 1;
    versions.pool[index] = versions.count + 1;
    return newVersion(versions, key, value);
  }
  return internByHash(versions, key, value);
}

const INITIAL_ROW_LENGTH = 8;

/** Extends a key's row to include `value`. The row moves to the end of the pool and at least doubles in length. */
function growRow(versions: VersionTable, key: number, value: number): void {
  const before = versions.rowLength[key]!;
  const length = Math.max(before * 2, value + 1, INITIAL_ROW_LENGTH);
  if (versions.pooled + length > versions.pool.length) {
    versions.pool = growColumn(versions.pool, Math.max(versions.pool.length * 2, versions.pooled + length));
  }
  const from = versions.rowAt[key]!;
  versions.pool.copyWithin(versions.pooled, from, from + before);
  // Values that were hashed earlier may now be within the row, so copy them in.
  if (versions.hashed > 0) {
    for (let v = before; v < length; v++) versions.pool[versions.pooled + v] = findByHash(versions, key, v) + 1;
  }
  versions.rowAt[key] = versions.pooled;
  versions.rowLength[key] = length;
  versions.pooled += length;
}

function findByHash({ table, keyOf: keys, value: values }: VersionTable, key: number, value: ValueToken): number {
  const mask = table.length - 1;
  for (let slot = hashToken(key, value) & mask; ; slot = (slot + 1) & mask) {
    const version = table[slot]!;
    if (version < 0 || (values[version] === value && keys[version] === key)) return version;
  }
}

function internByHash(versions: VersionTable, key: number, value: ValueToken): number {
  const { table, keyOf: keys, value: values } = versions;
  const mask = table.length - 1;
  let slot = hashToken(key, value) & mask;
  for (; ; slot = (slot + 1) & mask) {
    const version = table[slot]!;
    if (version < 0) break;
    if (values[version] === value && keys[version] === key) return version;
  }
  table[slot] = versions.count;
  const version = newVersion(versions, key, value);
  if (++versions.hashed * 2 > table.length) rehash(versions);
  return version;
}

export function formatKey(versions: VersionTable, key: number): string {
  return formatToken(versions.tokens, versions.keyToken[key]!);
}

export function formatVersionValue(versions: VersionTable, version: number): string {
  return formatToken(versions.tokens, versions.value[version]!);
}

function newKey(versions: VersionTable, token: ValueToken): number {
  const key = versions.keys++;
  if (key === versions.keyToken.length) {
    const grown = new Float64Array(key * 2);
    grown.set(versions.keyToken);
    versions.keyToken = grown;
    versions.rowAt = growColumn(versions.rowAt, key * 2);
    versions.rowLength = growColumn(versions.rowLength, key * 2);
  }
  versions.keyToken[key] = token;
  if (versions.keys * 2 > versions.keyTable.length) {
    versions.keyTable = new Int32Array(versions.keyTable.length * 2).fill(-1);
    const mask = versions.keyTable.length - 1;
    for (let k = 0; k < versions.keys; k++) {
      let slot = hashToken(0, versions.keyToken[k]!) & mask;
      while (versions.keyTable[slot]! >= 0) slot = (slot + 1) & mask;
      versions.keyTable[slot] = k;
    }
  }
  return key;
}

function newVersion(versions: VersionTable, key: number, value: ValueToken): number {
  const version = versions.count++;
  if (version === versions.keyOf.length) {
    versions.keyOf = growColumn(versions.keyOf, version * 2);
    const values = new Float64Array(version * 2);
    values.set(versions.value);
    versions.value = values;
  }
  versions.keyOf[version] = key;
  versions.value[version] = value;
  return version;
}

function rehash(versions: VersionTable): void {
  const { table: before, keyOf: keys, value: values, rowLength, count } = versions;
  const mask = before.length * 2 - 1;
  const table = new Int32Array(mask + 1).fill(-1);
  // Going by ID reads the columns sequentially, which is faster than going through the old table.
  for (let version = 0; version < count; version++) {
    const value = values[version]!;
    const isInRow = isIndexBelow(value, rowLength[keys[version]!]!);
    if (isInRow) continue;
    let slot = hashToken(keys[version]!, value) & mask;
    while (table[slot]! >= 0) slot = (slot + 1) & mask;
    table[slot] = version;
  }
  versions.table = table;
}

function growColumn(column: Int32Array, capacity: number): Int32Array {
  const grown = new Int32Array(capacity);
  grown.set(column);
  return grown;
}
