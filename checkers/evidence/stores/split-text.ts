/**
 * A read of a map returns one string, which must be traced to the writes that built it. Each written value of the key is a piece,
 * and only the first piece may come from a `put`. After put "a", append "b" and append "c", a read of "abc" has the base "a" and
 * the elements "b" and "c". If "bc" was appended too, it can be split in two ways and is ambiguous. A read of "ax" is unwritten,
 * unless the key may have had an initial value.
 *
 * A version is a pair of a key and a value, and `one` and `piece` are versions. `writes.kindOf` says how a version was first written:
 * by ACCESS.write for a `put` or a `delete`, by another access for an append, or never (-1). A `delete` writes the absent value.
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

/** For one prefix of a text: in how many ways it can be split, and the last piece of one of them, which starts at `from`. */
interface PrefixSplits {
  count: number;
  piece: number;
  from: number;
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

  const isPut = (one: number) => writes.kindOf(one) === ACCESS.write;

  /** Extends each prefix that can be split by each piece that fits there. The result is indexed by the length of the prefix. */
  function splitPrefixes(read: number, text: string, { byText, lengths }: Pieces): Map<number, PrefixSplits> {
    const ways = new Map([[0, { count: 1, piece: -1, from: 0 }]]);
    for (let from = 0; from < text.length; from++) {
      const before = ways.get(from);
      if (before === undefined) continue;
      for (const length of lengths) {
        if (length === 0 || from + length > text.length) continue;
        for (const piece of byText.get(text.slice(from, from + length)) ?? []) {
          const wasWrittenInTime = writes.countBefore(piece, read) !== 0;
          if (!wasWrittenInTime || (from > 0 && isPut(piece))) continue;
          const otherWays = ways.get(from + length)?.count ?? 0;
          ways.set(from + length, { count: before.count + otherWays, piece, from });
        }
      }
    }
    return ways;
  }

  function split(read: number): Parts | 'ambiguous' | 'unwritten' {
    const key = keyOf[version[read]];
    const text = log.textOf(version[read]);
    const pieces = piecesOf(key)!;
    // A put of "" leaves no trace in the text, so it is unknown whether the appends followed it.
    const hasEmptyPut = pieces.byText.get('')?.some((one) => isPut(one) && !log.isAbsent(one));
    if (hasEmptyPut) return 'ambiguous';

    const ways = splitPrefixes(read, text, pieces);
    const count = ways.get(text.length)?.count ?? 0;
    const mayHaveInitialValue = log.isStartFree || log.hasStartValue;
    if (count === 0) return mayHaveInitialValue ? 'ambiguous' : 'unwritten';
    if (count > 1) return 'ambiguous';

    // Collect the pieces from the last to the first. Without a put, they were appended after a delete or from the start.
    const elements: number[] = [];
    for (let to = text.length; to > 0; to = ways.get(to)!.from) elements.push(ways.get(to)!.piece);
    const hasPut = elements.length > 0 && isPut(elements.at(-1)!);
    return { base: hasPut ? elements.pop()! : emptyOf(key), elements: elements.reverse() };
  }

  /**
   * A map returns "" for a key without a value. So if a read returned a "" that nobody wrote, this gives the version of the key's
   * `delete`, or -1 for the start. Any other version stays as it is.
   */
  function orStart(one: number): number {
    const isUnwrittenEmptyText = writes.kindOf(one) < 0 && !log.isAbsent(one) && log.textOf(one) === '';
    return isUnwrittenEmptyText ? emptyOf(keyOf[one]) : one;
  }

  return { split, orStart };
}
