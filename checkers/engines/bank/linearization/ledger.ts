import { debitsOf, type Leg } from '../../../evidence/bank/legs.js';
import type { AccountGroup, BalanceVector } from './model.js';

interface Interval {
  /** The index among the group's tasks. */
  task: number;
  invoke: number;
  /** Infinity for an indeterminate transfer. */
  end: number;
}

/** A transfer that was applied or, if it is indeterminate, may have been. */
export interface TransferEntry extends Interval {
  is: 'transfer';
  legs: readonly Leg<number, number>[];
  timeout: number;
  /** The transfer completed, but its result does not show whether it was applied. Only the bounds allow for that. */
  isOptional?: boolean;
  /** A guess that the transfer follows this observation. A search that obeys it may miss an order. */
  after?: ObservationEntry | undefined;
}

/**
 * An operation that changes nothing but limits some balances. A read fixes each of its accounts to one value. A
 * refused transfer shows that one of the accounts that it debits lacked the funds.
 */
export interface ObservationEntry extends Interval {
  is: 'observation';
  limits: readonly { account: number; min: number; max: number }[];
  /** Whether there are several limits, of which only one need hold. */
  isAnyOf?: boolean;
}

export type LedgerEntry = TransferEntry | ObservationEntry;

/** A group of accounts in the form that the arithmetic needs: accounts are numbered, and all sums are exact. */
export interface BankLedger {
  initial: BalanceVector<number>;
  allowsOverdraft: boolean;
  /** In the order of invocation. */
  entries: readonly LedgerEntry[];
}

/** Returns undefined if transfers cannot be treated as a sum, because an amount is negative. */
export function toBankLedger({
  accounts,
  initial,
  allowsOverdraft,
  tasks,
}: AccountGroup<number>): BankLedger | undefined {
  const numbers = new Map(accounts.map((account, number) => [account, number]));
  const entries: LedgerEntry[] = [];
  for (const [task, { op, invoke, end = Infinity, timeout = Infinity }] of tasks.entries()) {
    if (op.is === 'read') {
      const limits = op.balances.map(([name, balance]) => ({
        account: numbers.get(name)!,
        min: balance,
        max: balance,
      }));
      if (end < Infinity) entries.push({ is: 'observation', task, invoke, end, limits });
      continue;
    }
    const legs: Leg<number, number>[] = [];
    for (const { account, change, needs } of op.legs) {
      if (change < -needs) return undefined;
      legs.push({ account: numbers.get(account)!, change, needs });
    }
    if (op.result === 'applied') entries.push({ is: 'transfer', task, invoke, end, legs, timeout });
    else if (op.result === 'unknown')
      entries.push({ is: 'transfer', task, invoke, end, legs, timeout, isOptional: true });
    else if (end < Infinity) {
      const debits = allowsOverdraft ? [] : debitsOf({ legs });
      const limits = debits.map(({ account, needs }) => ({ account, min: -Infinity, max: needs - 1 }));
      // No balance justifies the refusal of a deposit, or any refusal by a bank that allows overdrafts.
      if (limits.length === 0) limits.push({ account: legs[0].account, min: -Infinity, max: -Infinity });
      entries.push({ is: 'observation', task, invoke, end, limits, ...(limits.length > 1 && { isAnyOf: true }) });
    }
  }
  return { initial, allowsOverdraft, entries };
}

/** The size of a transfer, for heuristics: the amount of its first leg. */
export function amountOf({ legs }: TransferEntry): number {
  return Math.abs(legs[0].change);
}

/** Whether the outcome of a completed transfer is unknown. The search from read to read does not support that. */
export function hasOptionalTransfers({ entries }: BankLedger): boolean {
  return entries.some((entry) => entry.is === 'transfer' && entry.isOptional === true);
}

/** Whether the entry is a read of every account. */
export function isFullRead(entry: LedgerEntry, { initial }: BankLedger): entry is ObservationEntry {
  if (entry.is === 'transfer' || entry.limits.length < initial.length) return false;
  return entry.limits.every(({ min }) => Number.isFinite(min));
}
