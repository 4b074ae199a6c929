import { skipJsonString, sliceText } from './field-scanner.js';

/**
 * Assigns IDs to byte strings in order of first appearance. Equal bytes get the same ID. Unlike a Map, it creates no
 * JavaScript string for a lookup and can hold more entries than a Map allows.
 */
export interface Interner {
  /** An open-addressing hash table of IDs. -1 marks a free slot. */
  table: Int32Array;
  hashes: Int32Array;
  /** The bytes of entry `id` are `arena[starts[id], starts[id + 1])`. */
  starts: Float64Array;
  arena: Uint8Array;
  count: number;
  /** The offset after the string that `internJsonString` read last. */
  end: number;
}

export function createInterner(): Interner {
  return {
    table: new Int32Array(64).fill(-1),
    hashes: new Int32Array(32),
    starts: new Float64Array(33),
    arena: new Uint8Array(256),
    count: 0,
    end: 0,
  };
}

// FNV-1a, a byte at a time.
const FNV_OFFSET_BASIS = 0x811c9dc5 | 0;
const FNV_PRIME = 0x01000193;

/** Returns the ID of `bytes[from, to)`. */
export function internBytes(interner: Interner, bytes: Uint8Array, from: number, to: number): number {
  let hash = FNV_OFFSET_BASIS;
  for (let k = from; k < to; k++) hash = Math.imul(hash ^ bytes[k]!, FNV_PRIME);
  return findOrAdd(interner, bytes, from, to, hash);
}

export function internText(interner: Interner, text: string): number {
  const bytes = Buffer.from(text);
  return internBytes(interner, bytes, 0, bytes.length);
}

/**
 * Returns the ID of the JSON string at `from`, including its quotes. Escapes are canonicalized first. `skip` finds the
 * end of a string that has escapes; for untrusted input, it must throw if the string is invalid.
 */
export function internJsonString(interner: Interner, bytes: Uint8Array, from: number, skip = skipJsonString): number {
  let p = from + 1;
  let hash = Math.imul(FNV_OFFSET_BASIS ^ 34, FNV_PRIME);
  for (let c = bytes[p]!; c !== 34; c = bytes[++p]!) {
    if (c < 32 || c === 92) {
      interner.end = skip(bytes, from);
      return internText(interner, JSON.stringify(JSON.parse(sliceText(bytes, from, interner.end))));
    }
    hash = Math.imul(hash ^ c, FNV_PRIME);
  }
  interner.end = p + 1;
  return findOrAdd(interner, bytes, from, p + 1, Math.imul(hash ^ 34, FNV_PRIME));
}

export function internedText(interner: Interner, id: number): string {
  return sliceText(interner.arena, interner.starts[id]!, interner.starts[id + 1]!);
}

function findOrAdd(interner: Interner, bytes: Uint8Array, from: number, to: number, hash: number): number {
  const { table, hashes, starts, arena } = interner;
  const mask = table.length - 1;
  let slot = (hash ^ (hash >>> 15)) & mask;
  for (; ; slot = (slot + 1) & mask) {
    const id = table[slot]!;
    if (id < 0) break;
    if (hashes[id] !== hash) continue;
    const start = starts[id]!;
    if (starts[id + 1]! - start !== to - from) continue;
    let k = from;
    while (k < to && arena[start + k - from] === bytes[k]) k++;
    if (k === to) return id;
  }
  table[slot] = interner.count;
  return add(interner, bytes, from, to, hash);
}

function add(interner: Interner, bytes: Uint8Array, from: number, to: number, hash: number): number {
  const id = interner.count++;
  if (id === interner.hashes.length) {
    const hashes = new Int32Array(id * 2);
    hashes.set(interner.hashes);
    interner.hashes = hashes;
    const starts = new Float64Array(id * 2 + 1);
    starts.set(interner.starts);
    interner.starts = starts;
  }
  const start = interner.starts[id]!;
  const end = start + to - from;
  if (end > interner.arena.length) {
    const arena = new Uint8Array(Math.max(interner.arena.length * 2, end));
    arena.set(interner.arena);
    interner.arena = arena;
  }
  interner.arena.set(bytes.subarray(from, to), start);
  interner.hashes[id] = hash;
  interner.starts[id + 1] = end;
  if (interner.count * 2 > interner.table.length) {
    interner.table = new Int32Array(interner.table.length * 2).fill(-1);
    const mask = interner.table.length - 1;
    for (let k = 0; k < interner.count; k++) {
      let slot = (interner.hashes[k]! ^ (interner.hashes[k]! >>> 15)) & mask;
      while (interner.table[slot]! >= 0) slot = (slot + 1) & mask;
      interner.table[slot] = k;
    }
  }
  return id;
}

/** An interner for JSON strings that also keeps their decoded text in `list`. */
export interface NameInterner {
  readonly list: string[];
  /** Interns the JSON string at `from` and returns its ID. Returns -1 if the value there is not a string. */
  at(bytes: Uint8Array, from: number): number;
}

export function createNameInterner(): NameInterner {
  const interner = createInterner();
  const list: string[] = [];
  return {
    list,
    at(bytes, from) {
      if (bytes[from] !== 34) return -1;
      const id = internJsonString(interner, bytes, from);
      if (id === list.length) list.push(JSON.parse(internedText(interner, id)));
      return id;
    },
  };
}
