/**
 * Reads the arguments of a bank request into legs (see legs.ts). What counts as an update depends on what a history declares:
 *
 *     parseUpdate             an open bank declares its operations, so the name decides
 *     inferUpdate             other banks choose their own names, so any request with an `amount` or a `change` is one
 *     parseExplicitTransfer   an imported log declares nothing, so only a request with `from`, `to` and `amount` is one
 *
 * The outcome is left to the views. calls.ts also learns it from lost replies, and merges the attempts of a transaction.
 * transfer-requests.ts lists every way in which a transaction ID ended.
 */

import type { Header } from '../../../src/history/header.js';
import {
  absExact,
  type ExactNumber,
  isExactNumber,
  negateExact,
  toExactNumber,
} from '../../../src/support/exact-numbers.js';
import { type Leg, type LegChange, mergeLegs, transferLegs } from './legs.js';

type Arguments = Record<string, unknown>;

export type UpdateKind = 'transfer' | 'post' | 'deposit' | 'withdraw';

export interface BankUpdate {
  legs: readonly Leg[];
  /** The legs as the client listed them, with a transfer's source first. Several may have the same account. */
  requested: readonly LegChange[];
}

/** Returns the kind of update that each operation is, by its name in the checks' vocabulary. */
export function updateKindsOf({ totals, changes = {} }: Header['spec']): ReadonlyMap<unknown, UpdateKind> {
  const kinds = new Map<unknown, UpdateKind>([['send', 'transfer']]);
  for (const kind of ['transfer', 'post', 'deposit', 'withdraw'] as const) kinds.set(kind, kind);
  for (const [name, sign] of Object.entries(changes)) kinds.set(name, sign > 0 ? 'deposit' : 'withdraw');
  return kinds.set(totals?.transfer ?? 'transfer', 'transfer');
}

/** `own` is the account of a request that names none. */
export function parseUpdate(kind: UpdateKind, args: Arguments, own: string): BankUpdate {
  const amount = toExactNumber(args.amount);
  if (kind === 'transfer') return createTransfer(args.from ?? own, args.to, amount);
  const listed: Arguments[] = Array.isArray(args.legs) ? args.legs : [];
  const requested =
    kind === 'post'
      ? listed.map((leg) => ({ account: String(leg?.account), change: toExactNumber(leg?.change) }))
      : [{ account: String(args.account ?? own), change: kind === 'deposit' ? amount : negateExact(amount) }];
  return { legs: mergeLegs(requested), requested };
}

function createTransfer(source: unknown, destination: unknown, amount: ExactNumber): BankUpdate {
  const from = String(source);
  const to = String(destination);
  const legs = transferLegs(from, to, amount);
  if (from !== to) return { legs, requested: legs };
  return { legs, requested: [negateExact(amount), amount].map((change) => ({ account: from, change })) };
}

export interface InferredUpdate extends Pick<BankUpdate, 'requested'> {
  amount: ExactNumber;
  /** False if neither the request nor `changes` in the spec says whether it adds or removes the amount. The change is then 0. */
  hasDirection: boolean;
}

/**
 * Returns undefined if the request moves no money. A transfer's source defaults to the node in `at`. The account of any other
 * update defaults to the bank's only one, or else to ''.
 */
export function inferUpdate({ accounts, spec }: Header, args: Arguments): InferredUpdate | undefined {
  if (args.amount === undefined && args.change === undefined) return undefined;
  const amount = args.amount === undefined ? absExact(toExactNumber(args.change)) : toExactNumber(args.amount);
  if (args.to !== undefined) {
    const { requested } = createTransfer(args.from ?? args.at, args.to, amount);
    // An empty destination names no account.
    return { amount, requested: args.to === '' ? [requested[0]] : requested, hasDirection: true };
  }
  const account = typeof args.account === 'string' ? args.account : onlyAccountOf(accounts);
  const change = typeof args.change === 'number' ? args.change : applyDeclaredSign(spec, inferredNameOf(args), amount);
  return { amount, requested: [{ account, change: change ?? 0 }], hasDirection: change !== undefined };
}

/** An update without a name is called a change. */
export function inferredNameOf(args: Arguments): string {
  return typeof args.do === 'string' ? args.do : 'change';
}

function onlyAccountOf(accounts: Header['accounts']): string {
  const names = Object.keys(accounts);
  return names.length === 1 ? names[0] : '';
}

function applyDeclaredSign({ changes }: Header['spec'], name: string, amount: ExactNumber): ExactNumber | undefined {
  if (changes === undefined || !Object.hasOwn(changes, name)) return undefined;
  return changes[name] > 0 ? amount : negateExact(amount);
}

/** Returns the legs of a request that names both its accounts and has a numeric amount, and otherwise undefined. */
export function parseExplicitTransfer({ from, to, amount }: Arguments): readonly Leg[] | undefined {
  if (from === undefined || to === undefined || !isExactNumber(amount)) return undefined;
  return createTransfer(from, to, amount).legs;
}
