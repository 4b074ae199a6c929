/**
 * A set of writes, as it stands in messages: of each branch all up to a number, and beyond a gap the single ones in
 * `also`. Write (by, seq) is the seq-th that branch `by` has accepted, from 1. Sets are never changed in place.
 */
export interface BranchWriteSet {
  readonly seen: Readonly<Record<string, number>>;
  readonly also?: readonly BranchWriteId[];
}

export type BranchWriteId = readonly [by: string, seq: number];

export const EMPTY_WRITE_SET: BranchWriteSet = { seen: {} };

export function hasWrite(set: BranchWriteSet, [by, seq]: BranchWriteId): boolean {
  return seq <= (set.seen[by] ?? 0) || (set.also?.some((other) => other[0] === by && other[1] === seq) ?? false);
}

/** Whether every write of `part` is in `set`. */
export function hasAllWrites(set: BranchWriteSet, subset: BranchWriteSet): boolean {
  for (const [by, seq] of Object.entries(subset.seen)) {
    for (let n = (set.seen[by] ?? 0) + 1; n <= seq; n++) if (!hasWrite(set, [by, n])) return false;
  }
  return subset.also?.every((id) => hasWrite(set, id)) ?? true;
}

export function withWrite(set: BranchWriteSet, id: BranchWriteId): BranchWriteSet {
  if (hasWrite(set, id)) return set;
  return normalize(set.seen, [...(set.also ?? []), id]);
}

export function unionWriteSets(a: BranchWriteSet, b: BranchWriteSet): BranchWriteSet {
  if (hasAllWrites(a, b)) return a;
  const seen = { ...a.seen };
  for (const [by, seq] of Object.entries(b.seen)) seen[by] = Math.max(seen[by] ?? 0, seq);
  return normalize(seen, [...(a.also ?? []), ...(b.also ?? [])]);
}

/** How many writes are in it. */
export function countWritesInSet({ seen, also = [] }: BranchWriteSet): number {
  return Object.values(seen).reduce((sum, seq) => sum + seq, also.length);
}

/** What a message says of a set, without its other fields; nothing, or no such thing, is the empty set. */
export function parseWriteSet({ seen, also }: Readonly<Record<string, unknown>>): BranchWriteSet {
  const upTo = typeof seen === 'object' && seen !== null ? (seen as BranchWriteSet['seen']) : {};
  return Array.isArray(also) ? { seen: upTo, also: also as BranchWriteId[] } : { seen: upTo };
}

/** Moves writes for which there is no gap any more from `also` to `seen`. */
function normalize(prefix: BranchWriteSet['seen'], ids: readonly BranchWriteId[]): BranchWriteSet {
  const seen = { ...prefix };
  const also: BranchWriteId[] = [];
  for (const [by, seq] of [...ids].sort(byBranchAndNumber)) {
    const last = also.at(-1);
    if (seq === (seen[by] ?? 0) + 1) seen[by] = seq;
    else if (seq > (seen[by] ?? 0) && !(last?.[0] === by && last[1] === seq)) also.push([by, seq]);
  }
  return also.length === 0 ? { seen } : { seen, also };
}

function byBranchAndNumber(a: BranchWriteId, b: BranchWriteId): number {
  return a[0] < b[0] ? -1 : a[0] > b[0] ? 1 : a[1] - b[1];
}
