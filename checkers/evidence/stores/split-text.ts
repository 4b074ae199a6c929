/**
 * A read of a map returns one string, which must be traced to the writes that built it. Each written value of the key is a piece,
 * and only the first piece may come from a `put`. After put "a", append "b" and append "c", a read of "abc" has the base "a" and
 * the elements "b" and "c". If "bc" was appended too, it can be split in two ways and is ambiguous. A read of "ax" is unwritten,
 * unless the key may have had an initial value.
 */

import { ACCESS, type StoreLog } from './log.js';
import type { WriteIndex } from './write-index.js';

/** The version that a collection grew from, or -1 for the start, and the versions of its elements in order. */
interface Parts {
  base: number;
  elements: readonly number[];
}

/** The written values of one key, by their text. Null and "" have the same text. */
interface Pieces {
  byText: Map<string, number[]>;
  lengths: Set<number>;
}

/** Splits the string that a read of a map returned into one `put` and the appends that followed it. */
export function createTextSplitter(log: StoreLog, writes: WriteIndex) {
  const { version, keyOf } = log;
  let piecesByKey: Map<number, Pieces> | undefined;

  function piecesOf(key: number): Pieces | undefined {
    if (piecesByKey !== undefined) return piecesByKey.get(key);
    piecesByKey = new Map();
    for (let one = 0; one < log.versions; one++) {
      if (writes.kindOf(one) < 0) continue;
      const { byText, lengths } = piecesByKey.getOrInsertComputed(
        keyOf[one],
        (): Pieces => ({ byText: new Map(), lengths: new Set() }),
      );
      const text = log.textOf(one);
      byText.getOrInsertComputed(text, () => []).push(one);
      lengths.add(text.length);
    }
    return piecesByKey.get(key);
  }

  /** Returns the version that a `delete` of the key writes, or -1. */
  const emptyOf = (key: number) => piecesOf(key)?.byText.get('')?.find(log.isAbsent) ?? -1;

  function split(read: number): Parts | 'ambiguous' | 'unwritten' {
    const key = keyOf[version[read]];
    const text = log.textOf(version[read]);
    const { byText, lengths } = piecesOf(key)!;
    const empties = (byText.get('') ?? []).filter((one) => writes.kindOf(one) === ACCESS.write);
    if (empties.some((one) => !log.isAbsent(one))) return 'ambiguous';
    /** For each length of a prefix: in how many ways it can be split, and the last piece of one of them. */
    const ways = new Map([[0, { count: 1, piece: -1, from: 0 }]]);
    for (let from = 0; from < text.length; from++) {
      const before = ways.get(from);
      if (before === undefined) continue;
      for (const length of lengths) {
        if (length === 0 || from + length > text.length) continue;
        for (const piece of byText.get(text.slice(from, from + length)) ?? []) {
          if (writes.countBefore(piece, read) === 0 || (from > 0 && writes.kindOf(piece) === ACCESS.write)) continue;
          ways.set(from + length, { count: before.count + (ways.get(from + length)?.count ?? 0), piece, from });
        }
      }
    }
    const { count = 0 } = ways.get(text.length) ?? {};
    if (count === 0) return log.isStartFree || log.hasStartValue ? 'ambiguous' : 'unwritten';
    if (count > 1) return 'ambiguous';
    const elements: number[] = [];
    for (let to = text.length; to > 0; to = ways.get(to)!.from) elements.push(ways.get(to)!.piece);
    const hasPut = elements.length > 0 && writes.kindOf(elements.at(-1)!) === ACCESS.write;
    return { base: hasPut ? elements.pop()! : emptyOf(key), elements: elements.reverse() };
  }

  return {
    split,
    /** A map returns "" for a key without a value. */
    orStart: (one: number) =>
      writes.kindOf(one) < 0 && !log.isAbsent(one) && log.textOf(one) === '' ? emptyOf(keyOf[one]) : one,
  };
}
