/** The kinds of edge scenario that `conform` derives. `data-edges` files them under a requirement. */
export const EDGE_KINDS = [
  'invalid',
  'unknown-type',
  'unknown-fields',
  'large-numbers',
  'zero-balances',
  'odd-ids',
  'retries',
  'second-init',
  'sizes',
  'lost-replies',
  'long-run',
  'recovery',
  'outcomes',
  'dump-after',
] as const;

export type EdgeKind = (typeof EDGE_KINDS)[number];

/** What can be wrong with a field of a request. */
export const FLAWS = ['missing', 'mistyped', 'boolean', 'fractional', 'negative', 'zero', 'empty', 'unknown'] as const;

export type Flaw = (typeof FLAWS)[number];

export interface EdgeTarget {
  kind: string;
  field: string | undefined;
  flaw: string | undefined;
}

/** A word of `data-edges` is `KIND`, `KIND:FIELD` or `KIND:FIELD=FLAW`. A field may name its operation, as in `pay.amount`. */
export function parseEdgeTarget(word: string): EdgeTarget {
  const [, kind, field, flaw] = /^([^:]*)(?::([^=]*)(?:=(.*))?)?$/s.exec(word)!;
  return { kind, field, flaw };
}
