/** The kinds of line that a pattern file can describe. */

export type PatternFields = readonly (readonly [name: string, value: string])[];

export interface PatternKind {
  allowed: readonly string[];
  required: readonly string[];
  /** Returns the line in a format that the bank's reader knows. */
  format(fields: PatternFields): string;
}

export const TRANSFER_FIELDS = ['from', 'to', 'amount'];

/** A line of the plain format names its fields, in any order. */
function plain(allowed: string[], required: string[], suffix = '', prefix = ''): PatternKind {
  return { allowed, required, format: (fields) => [prefix, ...fields.flat(), suffix].filter(Boolean).join(' ') };
}

/** A line that an assignment prescribes needs all of its fields. */
export function prescribedLine(template: string): PatternKind {
  const field = /\{(\w+)\}/g;
  const allowed = Array.from(template.matchAll(field), ([, name]) => name);
  const format = (fields: PatternFields) => template.replace(field, (_, name) => new Map(fields).get(name)!);
  return { allowed, required: allowed, format };
}

export const IGNORED_LINE = {
  allowed: ['set', 'node', 'account', 'balance', ...TRANSFER_FIELDS],
  required: [],
  format: () => '',
};

/** For the assignments that prescribe no format. */
export const PLAIN_PATTERN_KINDS = {
  done: plain(TRANSFER_FIELDS, [], 'committed'),
  refused: plain(TRANSFER_FIELDS, [], 'insufficient funds'),
  failed: plain(TRANSFER_FIELDS, [], 'aborted'),
  queued: plain(TRANSFER_FIELDS, [], 'queued'),
  transfer: plain(TRANSFER_FIELDS, TRANSFER_FIELDS),
  read: plain(['account', 'balance'], ['account', 'balance'], '', 'read'),
  balance: plain(['node', 'account', 'balance'], ['balance']),
  down: plain(['node', 'account'], [], ': down'),
  empty: plain(['node'], [], ': no modified items'),
  heading: plain(['set', 'node', 'account'], []),
  nextset: plain([], [], 'Next set'),
  printbalance: plain(['account'], [], '', 'PrintBalance'),
  printdb: plain([], [], '', 'PrintDB'),
  ignore: IGNORED_LINE,
};
