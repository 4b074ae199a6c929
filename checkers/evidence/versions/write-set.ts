import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';

/**
 * The set of writes that a node says a balance reflects. Writes are numbered from 1 within their stream. The set is
 * normalized: it is a gapless prefix of each stream, plus extra writes that each come after a gap.
 */
export interface ObservedWriteSet {
  /** For each stream: all writes up to this sequence number are in the set. */
  upTo: number[];
  /** Packed ids of the writes after a gap, ascending (see `packWriteId`). Undefined if there are none. */
  extra: readonly number[] | undefined;
}

/** Maps each node to its stream number. A stream consists of the writes that one node accepted. */
export const writeStreamsOf: (history: History) => ReadonlyMap<unknown, number> = oncePerHistory(
  ({ header }) => new Map(header.nodes.map((node, stream) => [node, stream])),
);

/**
 * Parses the `seen` and `also` fields described by `WriteSetSpec`. Returns undefined if they are malformed or name an
 * unknown node.
 */
export function parseWriteSet(
  history: History,
  { seen, also }: { seen: unknown; also: unknown },
): ObservedWriteSet | undefined {
  const streams = writeStreamsOf(history);
  if (typeof seen !== 'object' || seen === null || Array.isArray(seen)) return undefined;
  const upTo: number[] = [];
  for (let k = 0; k < streams.size; k++) upTo.push(0);
  for (const by in seen) {
    const stream = streams.get(by);
    const number = (seen as Record<string, unknown>)[by];
    if (stream === undefined || !isSequenceNumber(number)) return undefined;
    upTo[stream] = number;
  }
  const set: ObservedWriteSet = { upTo, extra: undefined };
  return also === undefined || addExtraWrites(set, also, streams) ? set : undefined;
}

/**
 * Adds the writes listed in `also`, extending a prefix where they leave no gap. Returns false if `also` is malformed.
 */
export function addExtraWrites(set: ObservedWriteSet, also: unknown, streams: ReadonlyMap<unknown, number>): boolean {
  if (!Array.isArray(also)) return false;
  const ids = also.map((pair) => {
    const [stream, seq] = Array.isArray(pair) ? [streams.get(pair[0]), pair[1]] : [];
    return stream !== undefined && isSequenceNumber(seq) ? packWriteId(stream, seq) : Number.NaN;
  });
  if (ids.includes(Number.NaN)) return false;
  const rest = ids
    .sort((a, b) => a - b)
    .filter((id) => {
      const { stream, seq } = unpackWriteId(id);
      if (seq === set.upTo[stream] + 1) set.upTo[stream] = seq;
      return seq > set.upTo[stream];
    });
  set.extra = rest.length === 0 ? undefined : rest;
  return true;
}

/** Exclusive upper bound on sequence numbers. */
const SEQ_LIMIT = 2 ** 31;

/** Packs a write id into one number that sorts by stream, then by sequence number. */
export function packWriteId(stream: number, seq: number): number {
  return stream * SEQ_LIMIT + seq;
}

export function unpackWriteId(id: number): { stream: number; seq: number } {
  return { stream: Math.floor(id / SEQ_LIMIT), seq: id % SEQ_LIMIT };
}

export function writeSetContains({ upTo, extra }: ObservedWriteSet, stream: number, seq: number): boolean {
  return seq <= upTo[stream] || hasExtraWrite(extra, stream, seq);
}

/** Returns a write that is in `set` but not in `other`, if there is one. */
export function findWriteNotIn(
  set: ObservedWriteSet,
  other: ObservedWriteSet,
): { stream: number; seq: number } | undefined {
  const id = set.extra?.map(unpackWriteId).find(({ stream, seq }) => !writeSetContains(other, stream, seq));
  if (id !== undefined) return id;
  for (const [stream, upTo] of set.upTo.entries())
    for (let seq = other.upTo[stream] + 1; seq <= upTo; seq++)
      if (!writeSetContains(other, stream, seq)) return { stream, seq };
  return undefined;
}

/** Returns true if the sorted list of packed ids contains the write. */
export function hasExtraWrite(extra: readonly number[] = [], stream: number, seq: number): boolean {
  const id = packWriteId(stream, seq);
  return extra[firstAbove(extra, id) - 1] === id;
}

/** Returns the sorted list of packed ids with the write added. Does not modify `extra`. */
export function withExtraWrite(extra: readonly number[] = [], stream: number, seq: number): readonly number[] {
  const id = packWriteId(stream, seq);
  return hasExtraWrite(extra, stream, seq) ? extra : extra.toSpliced(firstAbove(extra, id), 0, id);
}

export function isSequenceNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value < SEQ_LIMIT;
}
