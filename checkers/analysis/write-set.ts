import type { History } from '../../src/history/history.js';
import { firstAbove } from './numbers.js';
import { oncePerHistory } from './once-per-history.js';

/**
 * A set of writes as a node tells it: for each stream of writes the number up to which it holds all, and single ones
 * beyond a gap. Kept so that no single one could be counted in.
 */
export interface ObservedWriteSet {
  /** By stream: all writes up to this number are in the set. */
  upTo: number[];
  /** Single writes as numbers, ascending: see `singleOf`; undefined: none. */
  extra: readonly number[] | undefined;
}

/** The streams of writes are the nodes that accept them, in the order of the header. */
export const writeStreamsOf: (history: History) => ReadonlyMap<unknown, number> = oncePerHistory(
  ({ header }) => new Map(header.nodes.map((node, stream) => [node, stream])),
);

/**
 * Reads `seen` and `also` as a spec's `writeSets` describes them. Undefined where they do not have that form, or speak of a
 * node that there is not.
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

/** Adds the single writes that `also` tells, and counts in what follows without a gap; false where it does not have the form. */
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

/** Numbers of writes are below this. */
const SEQ_LIMIT = 2 ** 31;

/** A write as one number: by its stream, and then by its number there. */
export function packWriteId(stream: number, seq: number): number {
  return stream * SEQ_LIMIT + seq;
}

export function unpackWriteId(id: number): { stream: number; seq: number } {
  return { stream: Math.floor(id / SEQ_LIMIT), seq: id % SEQ_LIMIT };
}

export function writeSetContains({ upTo, extra }: ObservedWriteSet, stream: number, seq: number): boolean {
  return seq <= upTo[stream] || hasExtraWrite(extra, stream, seq);
}

/** A write in the one set that the other lacks, if there is any. */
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

/** Whether single writes beyond a gap hold this one. */
export function hasExtraWrite(extra: readonly number[] = [], stream: number, seq: number): boolean {
  const id = packWriteId(stream, seq);
  return extra[firstAbove(extra, id) - 1] === id;
}

/** These single writes and this one. */
export function withExtraWrite(extra: readonly number[] = [], stream: number, seq: number): readonly number[] {
  const id = packWriteId(stream, seq);
  return hasExtraWrite(extra, stream, seq) ? extra : extra.toSpliced(firstAbove(extra, id), 0, id);
}

export function isSequenceNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value < SEQ_LIMIT;
}
