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
import { type ExactNumber, negateExact, toExactNumber } from '../../../src/support/exact-numbers.js';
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
