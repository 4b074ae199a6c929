import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import { type Blueprint, type Fields, isRead } from '../blueprint.js';
import { executeOnModelledData } from './modelled-data.js';
import type { Command, Outcome } from './service.js';
import { createTransactionalStore } from './transactions.js';

/** One copy of a system's data. `stamp` orders concurrent writes of a key, and by default the latest wins. */
export type StateMachine = (command: Command, stamp?: string) => Outcome;

/** The sabotages of single updates hit one in this many. */
const PERIOD = 7;
/** The number of updates after which a key stays locked. */
const LOCKING_UPDATE = 12;

export function createStateMachine(system: Blueprint, balances: Record<string, number>): StateMachine {
  const { sabotage, has, architecture } = system;
  const execute = system.isolation === undefined ? createData(system, balances) : createTransactionalStore(system);
  /** The outcome of each update, by transaction ID or else by request. */
  const outcomes = new Map<string, Outcome>();
  const hasPositions = has.positions && system.data === 'ledger' && !['causal', 'shards'].includes(architecture);
  /** Only one kind of update has that bug, so a suite must retry each kind. */
  const kindWithoutRetries =
    sabotage === 'books a retry again' && system.operations.findLast(({ kind }) => !isRead(kind))!.kind;
  let updates = 0;
  let lockedKey: unknown;

  function update(command: Command, stamp: string | undefined): Outcome {
    const isHit = ++updates % PERIOD === 0;
    if (sabotage === 'leaves a key locked' && updates === LOCKING_UPDATE) lockedKey = keyOf(command);
    if (lockedKey === keyOf(command)) return { code: ERROR_CODES.txnConflict.code };
    if (sabotage === 'applies an update twice' && isHit) execute(command, stamp, true);
    const isKept = sabotage !== 'stores nothing' && !(sabotage === 'drops an update' && isHit);
    return execute(command, stamp, isKept);
  }

  const withPosition = (outcome: Outcome): Outcome =>
    hasPositions && outcome.fields ? { fields: { ...outcome.fields, position: updates } } : outcome;

  return (command, stamp) => {
    if (isRead(command.kind)) return withPosition(execute(command, stamp, false));
    const { tx } = command.args;
    const id = tx === undefined || command.kind === kindWithoutRetries ? `request ${command.id}` : `tx ${tx}`;
    return outcomes.getOrInsertComputed(id, () => withPosition(update(command, stamp)));
  };
}

/** The key or account that a command uses first. */
export const keyOf = ({ args }: Command): string =>
  String(args.key ?? args.account ?? args.legs?.[0].account ?? args.ops?.[0]?.[1] ?? (args.amount && args.from) ?? '');

/** Returns a function that computes the outcome of a command, and with `isKept` stores its changes. */
function createData(system: Blueprint, balances: Record<string, number>) {
  const cents = system.hasDecimals ? 100 : 1;
  const values = new Map<unknown, Fields[string]>(Object.entries(balances).map(([name, one]) => [name, one * cents]));
  const stamps = new Map<unknown, string>();
  /** The state before the latest transaction, which a racing one still sees. */
  let earlier = values;
  /** What the last two updates have overwritten. A torn scan lacks the earlier of them. */
  let overwritten: [key: unknown, value: unknown][] = [];

  return (command: Command, stamp: string | undefined, isKept: boolean): Outcome => {
    if (command.kind === 'scan') {
      const isTorn = system.sabotage === 'tears a scan' && overwritten[0]?.[0] !== overwritten[1]?.[0];
      return { fields: { values: Object.fromEntries([...values, ...overwritten.slice(0, Number(isTorn))]) } };
    }
    const changes = new Map<unknown, unknown>();
    const source = system.sabotage === 'loses an update to a race' ? earlier : values;
    const get = (key: unknown) => (changes.has(key) ? changes.get(key) : source.get(key)) ?? null;
    const outcome =
      system.data === 'ledger'
        ? executeOnLedger(system, command, get, changes, Object.keys(balances))
        : (system.model ? executeOnModelledData : executeOnStore)(system, command, get, changes);
    if (!isKept) return outcome;
    if (system.sabotage === 'loses an update to a race') earlier = new Map(values);
    const isOverwrite = ['write', 'put', 'delete'].includes(command.kind) && stamp !== undefined;
    for (const [key, value] of changes) {
      if (isOverwrite && stamp < (stamps.get(key) ?? '')) continue;
      if (isOverwrite) stamps.set(key, stamp);
      overwritten = [...overwritten.slice(-1), [key, values.get(key) ?? null]];
      values.set(key, value);
    }
    return outcome;
  };
}

type Get = (key: unknown) => Fields[string];

const add = ({ sabotage }: Blueprint, a: number, b: number) =>
  sabotage === 'has sums of 32 bits' ? (a + b) | 0 : a + b;

function executeOnLedger(
  system: Blueprint,
  { kind, args }: Command,
  get: Get,
  changes: Map<unknown, unknown>,
  accounts: string[],
): Outcome {
  const cents = system.hasDecimals ? 100 : 1;
  if (kind === 'balance') return { fields: { balance: get(args.account) / cents } };
  if (kind === 'balances')
    return { fields: { balances: Object.fromEntries(accounts.map((name) => [name, get(name) / cents])) } };
  for (const { account, change } of listLegs(kind, args))
    changes.set(account, add(system, get(account), Math.round(change * cents)));
  const overdraws = changes.values().some((balance) => (balance as number) < 0);
  if (overdraws) changes.clear();
  return { fields: { result: overdraws ? 'refused' : 'applied' } };
}

function listLegs(kind: string, { legs, from, to, account, amount }: Fields): { account: string; change: number }[] {
  if (kind === 'post') return legs;
  if (kind !== 'transfer') return [{ account, change: kind === 'deposit' ? amount : -amount }];
  return [
    { account: from, change: -amount },
    { account: to, change: amount },
  ];
}

function executeOnStore(system: Blueprint, { kind, args }: Command, get: Get, changes: Map<unknown, unknown>): Outcome {
  const { data, has } = system;
  const old = get(args.key);
  const store = (value: unknown, fields: Fields = {}): Outcome => {
    changes.set(args.key, value);
    return { fields };
  };
  switch (kind) {
    case 'write':
    case 'put':
      return store(args.value);
    case 'append':
      return store(`${old ?? ''}${args.value}`);
    case 'delete':
      return store(null);
    case 'cas':
      return old === args.from ? store(args.to, { ok: true }) : { fields: { ok: false } };
    case 'add':
      return store(data === 'set' ? [...new Set(old).add(args.element)] : add(system, old ?? 0, args.delta));
    case 'enqueue':
      return store([...(old ?? []), args.value]);
    case 'dequeue':
      return store(old?.slice(1), { value: old?.[0] ?? null });
    case 'txn':
      return { fields: { ops: args.ops.map((step: unknown[]) => executeStep(step, get, changes)) } };
  }
  if (data === 'set' || data === 'counter') return { fields: { value: old ?? (data === 'set' ? [] : 0) } };
  return old === null && has.missingKeyError ? { code: ERROR_CODES.keyDoesNotExist.code } : { fields: { value: old } };
}

function executeStep([f, key, value]: unknown[], get: Get, changes: Map<unknown, unknown>): unknown[] {
  if (f === 'r') return [f, key, get(key)];
  changes.set(key, f === 'append' ? [...(get(key) ?? []), value] : value);
  return [f, key, value];
}
