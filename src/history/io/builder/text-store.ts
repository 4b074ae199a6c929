import { sliceText } from '../../json/field-scanner.js';

/**
 * The bytes that stay bytes: bodies, and the few `why`. Either the whole file is in memory and they are ranges of it,
 * or they are copied out of each piece of the file as it passes by.
 */
export interface TextStore {
  /** Keeps [from, to) of `bytes` for `row`, and answers where it begins in the store's current chunk. */
  store(bytes: Uint8Array, from: number, to: number, row: number): number;
  storeWhy(bytes: Uint8Array, from: number, to: number, row: number): void;
  /** The bytes in which what was kept for `row` lies. */
  chunk(row: number): Uint8Array;
  /** The text of `length` bytes at `start`, kept for `row`. */
  text(row: number, start: number, length: number): string;
  why(row: number): string;
}

/** Bytes of a chunk that is copied into. */
const CHUNK_BYTES = 4 * 2 ** 20;

/** `whole`: the bytes that hold everything, and to which all ranges refer; absent: what is kept is copied. */
export function createTextStore(wholeFile?: Uint8Array): TextStore {
  const chunks: Uint8Array[] = wholeFile === undefined ? [] : [wholeFile];
  /** The first row of each chunk. */
  const firstRows: number[] = wholeFile === undefined ? [] : [0];
  let used = 0;
  /** The chunk that was asked for last, and the rows whose bodies it holds. */
  let cached: Uint8Array = new Uint8Array(0);
  let cachedFrom = 0;
  let cachedTo = 0;
  const whyRows: number[] = [];
  const whyChunks: number[] = [];
  const whyStarts: number[] = [];
  const whyEnds: number[] = [];

  function store(bytes: Uint8Array, from: number, to: number, row: number): number {
    if (wholeFile !== undefined) return from;
    const length = to - from;
    let chunk = chunks[chunks.length - 1];
    if (chunk === undefined || used + length > chunk.length) {
      // Text is cut from a Buffer without a view for each piece.
      chunk = Buffer.alloc(Math.max(CHUNK_BYTES, length));
      chunks.push(chunk);
      firstRows.push(row);
      used = 0;
      cachedTo = 0;
    }
    const start = used;
    if (length > 200) chunk.set(bytes.subarray(from, to), start);
    else for (let k = 0; k < length; k++) chunk[start + k] = bytes[from + k]!;
    used += length;
    return start;
  }

  function chunk(row: number): Uint8Array {
    if (row >= cachedFrom && row < cachedTo) return cached;
    const at = lastIndexAtMost(firstRows, row);
    if (at < 0) return cached;
    cached = chunks[at]!;
    cachedFrom = firstRows[at]!;
    cachedTo = firstRows[at + 1] ?? Number.POSITIVE_INFINITY;
    return cached;
  }

  return {
    store,
    chunk,
    storeWhy(bytes, from, to, row) {
      whyStarts.push(store(bytes, from, to, row));
      whyEnds.push(whyStarts[whyStarts.length - 1]! + to - from);
      whyChunks.push(chunks.length - 1);
      whyRows.push(row);
    },
    text(row, start, length) {
      return sliceText(chunk(row), start, start + length);
    },
    why(row) {
      const at = lastIndexAtMost(whyRows, row);
      if (at < 0 || whyRows[at] !== row) return '';
      return JSON.parse(sliceText(chunks[whyChunks[at]!]!, whyStarts[at]!, whyEnds[at]!));
    },
  };
}

/** The last place of an ascending list that is not above `value`, or -1. */
function lastIndexAtMost(list: readonly number[], value: number): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (list[middle]! <= value) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
