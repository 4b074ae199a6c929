/** The kinds of line that a pattern file can describe, for each bank. */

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
function prescribed(template: string): PatternKind {
  const field = /\{(\w+)\}/g;
  const allowed = Array.from(template.matchAll(field), ([, name]) => name);
  const format = (fields: PatternFields) => template.replace(field, (_, name) => new Map(fields).get(name)!);
  return { allowed, required: allowed, format };
}

const ignore = { allowed: ['set', 'node', 'account', 'balance', ...TRANSFER_FIELDS], required: [], format: () => '' };

const PLAIN_KINDS = {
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
  ignore,
};

const reply = (name: string, result: string) =>
  prescribed(`{"id": {customer}, "recv": [{"interface": "${name}", ${result}}]}`);

const PRESCRIBED_KINDS: Record<string, Record<string, PatternKind>> = {
  'snapshot-bank': {
    started: prescribed('Started by Node {node}'),
    transfer: prescribed('{from} Transfer {amount}'),
    marker: prescribed('{from} SnapshotToken -1'),
    refused: prescribed('ERR_SEND'),
    nodes: prescribed('---Node states'),
    balance: prescribed('node {node} = {balance}'),
    channels: prescribed('---Channel states'),
    channel: prescribed('channel ({from} -> {to}) = {amount}'),
    ignore,
  },
  'branch-bank': {
    deposit: reply('deposit', '"result": "success"'),
    withdraw: reply('withdraw', '"result": "success"'),
    refused: reply('withdraw', '"result": "fail"'),
    read: reply('query', '"balance": {balance}'),
    ignore,
  },
};

export function patternKindsOf(system = ''): Readonly<Record<string, PatternKind>> {
  return PRESCRIBED_KINDS[system] ?? PLAIN_KINDS;
}
