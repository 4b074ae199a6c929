/**
 * An immutable set of writes in its wire format. `seen` stands for all writes of each branch up to a sequence number, and
 * `also` lists individual writes beyond a gap. Write (by, seq) is the seq-th write that branch `by` accepted, from 1.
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

/** Whether every write of `subset` is in `set`. */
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

export function countWritesInSet({ seen, also = [] }: BranchWriteSet): number {
  return Object.values(seen).reduce((sum, seq) => sum + seq, also.length);
}

/** Extracts the write set from a message body. Missing or malformed fields count as empty. */
export function writeSetOfBody({ seen, also }: Readonly<Record<string, unknown>>): BranchWriteSet {
  const upTo = typeof seen === 'object' && seen !== null ? (seen as BranchWriteSet['seen']) : {};
  return Array.isArray(also) ? { seen: upTo, also: also as BranchWriteId[] } : { seen: upTo };
}

/** Moves writes that no longer follow a gap from `also` to `seen`. */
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
