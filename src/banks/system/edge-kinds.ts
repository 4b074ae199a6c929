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
  'outcomes',
  'dump-after',
] as const;

export type EdgeKind = (typeof EDGE_KINDS)[number];
