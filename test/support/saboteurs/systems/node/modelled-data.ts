/** The state machines that no meaning fits, and that `../models.ts` therefore describes. */

import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import { type Blueprint, type Fields, leaseMsOf, MAX_OPEN_ORDERS, type ModelledData } from '../blueprint.js';
import type { Command, Outcome } from './service.js';

/** Returns the fields of the reply and the key's next value, which a read lacks. Returns undefined to refuse the command. */
type Transition = (system: Blueprint, command: Command, old: Fields[string]) => [Fields, unknown?] | undefined;

const runAuction: Transition = ({ sabotage }, { kind, args }, old: Fields[] | null) => {
  const { bidder, amount } = args;
  const bids = old ?? [];
  if (kind === 'view') return [{ bids }];
  const others = bids.filter((bid) => bid.bidder !== bidder);
  if (kind === 'retract') return others.length < bids.length ? [{}, others] : undefined;
  const minimum = (bids.at(-1)?.amount ?? 0) + (sabotage === 'accepts a tie' ? 0 : 1);
  return amount >= minimum ? [{}, [...others, { bidder, amount }]] : undefined;
};

const runOrders: Transition = ({ sabotage }, { kind, args }, old: { issued: number; open: string[] } | null) => {
  const { issued, open } = old ?? { issued: 0, open: [] };
  if (kind === 'view') return [{ ids: open.toReversed() }];
  if (kind === 'cancel') {
    const isKnown = open.includes(args.id) || (sabotage === 'cancels an order twice' && issued > 0);
    return isKnown ? [{}, { issued, open: open.filter((id) => id !== args.id) }] : undefined;
  }
  if (open.length >= MAX_OPEN_ORDERS) return undefined;
  const id = `order-${sabotage === 'reuses an ID' ? open.length : issued}`;
  // A client needs the key too, to cancel the order.
  const fields = { id, ...(args.key !== undefined && { key: args.key }) };
  return [fields, { issued: issued + 1, open: [...open, id] }];
};

const runHolds: Transition = (system, { kind, args: { seat }, nowMs }, old: Fields[] | null) => {
  const { sabotage } = system;
  const ttlMs = leaseMsOf(system) / (sabotage === 'expires holds early' ? 2 : 1);
  const holds = (old ?? []).filter(({ since }) => nowMs! < since + ttlMs || sabotage === 'never expires a hold');
  if (kind === 'view') return [{ seats: holds.map((hold) => hold.seat).sort() }];
  const others = holds.filter((hold) => hold.seat !== seat);
  const isHeld = others.length < holds.length;
  if (kind === 'free') return isHeld ? [{}, others] : undefined;
  return isHeld ? undefined : [{}, [...holds, { seat, since: nowMs }]];
};

const TRANSITIONS: Record<ModelledData, Transition> = { auction: runAuction, orders: runOrders, holds: runHolds };

export function executeOnModelledData(
  system: Blueprint,
  command: Command,
  get: (key: unknown) => unknown,
  changes: Map<unknown, unknown>,
): Outcome {
  const { key } = command.args;
  const [fields, next] = TRANSITIONS[system.data as ModelledData](system, command, get(key)) ?? [];
  if (fields === undefined)
    return system.model!.refusesWithError ? { code: ERROR_CODES.preconditionFailed.code } : { fields: { ok: false } };
  if (next === undefined) return { fields };
  changes.set(key, next);
  return { fields: { ok: true, ...fields } };
}
