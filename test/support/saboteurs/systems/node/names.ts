/** Translates between a system's own names and those of the checks. It shares no code with Touchstone's translation. */

import { type Blueprint, type Fields, type OperationBlueprint, takesKey } from '../blueprint.js';

export const getPath = (fields: Fields, path: string): Fields[string] =>
  path.split('.').reduce((inner, name) => inner?.[name], fields);

export function setPath(fields: Fields, path: string, value: unknown): Fields {
  const names = path.split('.');
  const last = names.pop()!;
  names.reduce((inner, name) => (inner[name] ??= {}), fields)[last] = value;
  return fields;
}

/** The arguments of each kind of operation, besides `key`. */
const ARGUMENTS: Record<string, string[]> = {
  ...{ transfer: ['tx', 'from', 'to', 'amount'], post: ['tx', 'legs'], send: ['tx', 'to', 'amount'] },
  ...{ deposit: ['tx', 'account', 'amount'], withdraw: ['tx', 'account', 'amount'], balance: ['account'] },
  ...{ write: ['value'], put: ['value'], append: ['value'], enqueue: ['value'], cas: ['from', 'to'] },
  ...{ txn: ['ops'], snapshot: ['snapshot'] },
  ...{ getInTxn: ['txn'], putInTxn: ['txn', 'value'], commit: ['txn'], abort: ['txn'] },
  ...{ bid: ['bidder', 'amount'], retract: ['bidder'], cancel: ['id'], hold: ['seat'], free: ['seat'] },
};

/** Returns the arguments that the system's file gives an operation. One that the request lacks is undefined. */
export function readArguments(system: Blueprint, { kind, rename, args }: OperationBlueprint, body: Fields): Fields {
  const mode = system.sharedField !== undefined && kind !== 'release' && { isShared: body[system.sharedField] };
  if (kind === 'work') return { ...(system.hasKeys && { key: getPath(body, system.names.lock!) }), ...mode };
  const own = kind === 'add' ? [system.data === 'set' ? 'element' : 'delta'] : (ARGUMENTS[kind] ?? []);
  const names = [...own, ...(system.hasKeys && takesKey(kind) ? ['key'] : [])].filter(
    (name) => args[name] !== null && !(name === 'account' && system.data === 'snapshots'),
  );
  return { ...Object.fromEntries(names.map((name) => [name, getPath(body, rename[name] ?? name)])), ...mode };
}

export function writeFields({ rename, words }: OperationBlueprint, fields: Fields): Fields {
  const reply: Fields = {};
  for (const [name, value] of Object.entries(fields))
    setPath(reply, rename[name] ?? name, name === 'result' && words ? words[value as keyof typeof words] : value);
  return reply;
}
