import { changeBy, isUncovered, type Leg } from '../../../analysis/open-bank/legs.js';
import type { SequentialModel, TimedOp } from '../search.js';

export interface TransferOp {
  is: 'transfer';
  legs: readonly Leg[];
  /** What reports call the operation. The default is "transfer". */
  name?: string;
  /** `unknown`: the transfer is applied if its accounts cover it. */
  result: 'applied' | 'refused' | 'unknown';
  /** A conflicting transfer may have prevented this one from being applied. */
  mayFail?: boolean;
}

export type BankOp = TransferOp | { is: 'read'; balances: readonly (readonly [account: string, balance: number])[] };

export interface BankTask extends TimedOp<BankOp> {
  /** The event at which the client stopped waiting for an indeterminate transfer. It only guides the search. */
  timeout?: number;
  /** The line of an assignment output that shows the result. */
  line?: number;
}

/**
 * A balance, or the range of balances that is still possible for an account whose initial balance is unknown. Every
 * result narrows the range, and the first read of the account turns it into a number.
 */
export type Balance = number | { readonly min: number; readonly max: number };

/** Balances in the order of the accounts. */
export type BalanceVector = readonly Balance[];

/** Accounts that transfers or reads link to each other, and the operations on them in the order of invocation. */
export interface AccountGroup {
  accounts: readonly string[];
  initial: BalanceVector;
  allowsOverdraft: boolean;
  tasks: readonly BankTask[];
}

export const isExactBalance = (balance: Balance): balance is number => typeof balance === 'number';
export const minBalance = (balance: Balance): number => (isExactBalance(balance) ? balance : balance.min);
export const maxBalance = (balance: Balance): number => (isExactBalance(balance) ? balance : balance.max);

export function unknownBalance(allowsOverdraft: boolean): Balance {
  return { min: allowsOverdraft ? -Infinity : 0, max: Infinity };
}

export function accountsOfBankOp(op: BankOp): string[] {
  return op.is === 'transfer' ? op.legs.map(({ account }) => account) : op.balances.map(([account]) => account);
}

/**
 * Accounts with transfers and balance reads. A transfer must not overdraw an account unless `allowsOverdraft` is set.
 */
export function createBankModel(
  accounts: readonly string[],
  initialStates: readonly BalanceVector[],
  allowsOverdraft = false,
): SequentialModel<BalanceVector, BankOp> {
  const indexes = new Map(accounts.map((account, index) => [account, index]));
  const indexOf = (account: string) => indexes.get(account)!;
  const isStartKnown = initialStates.every((balances) => balances.every(isExactBalance));

  function read(balances: BalanceVector, observed: readonly (readonly [string, number])[]): BalanceVector[] {
    let next = balances;
    for (const [account, balance] of observed) {
      const held = next[indexOf(account)];
      if (balance < minBalance(held) || balance > maxBalance(held)) return [];
      if (!isExactBalance(held)) next = next.with(indexOf(account), balance);
    }
    return [next];
  }

  function apply(balances: BalanceVector, { legs }: TransferOp): BalanceVector[] {
    if (!allowsOverdraft)
      for (const leg of legs) if (isUncovered(leg, maxBalance(balances[indexOf(leg.account)]))) return [];
    const next = balances.slice();
    for (const { account, change, needs } of legs) {
      const index = indexOf(account);
      const held = next[index];
      const isNarrowed = needs > 0 && !allowsOverdraft && !isExactBalance(held);
      next[index] = shift(isNarrowed ? { ...held, min: Math.max(held.min, needs) } : held, change);
    }
    return [next];
  }

  /** Returns one state for each account that may have lacked the funds. */
  function refuse(balances: BalanceVector, { legs }: TransferOp): BalanceVector[] {
    const states: BalanceVector[] = [];
    for (const leg of allowsOverdraft ? [] : legs) {
      const held = balances[indexOf(leg.account)];
      if (!isUncovered(leg, minBalance(held))) continue;
      if (isExactBalance(held)) return [balances];
      states.push(balances.with(indexOf(leg.account), { ...held, max: Math.min(held.max, Math.ceil(leg.needs) - 1) }));
    }
    return states;
  }

  return {
    initialStates,
    // A read narrows a range, so it changes the state unless the initial balances are known.
    isRead: (op) => isStartKnown && (op.is === 'read' || op.result === 'refused'),
    step(balances, op) {
      if (op.is === 'read') return read(balances, op.balances);
      if (op.result === 'applied') return apply(balances, op);
      if (op.result === 'refused') return refuse(balances, op);
      return [...(op.mayFail ? [balances] : refuse(balances, op)), ...apply(balances, op)];
    },
    /**
     * Transfers that are possible in either order commute, so an indeterminate one is needed only to correct a balance.
     * A read must match on every account, so it is enough to try the transfers that involve its first mismatched
     * account.
     */
    precedes(balances, pending, op, isPossible) {
      if (pending.is === 'read') return false;
      if (!isStartKnown && !balances.every(isExactBalance)) return true;
      if (op.is === 'read') {
        const wrong = op.balances.find(([account, balance]) => balances[indexOf(account)] !== balance);
        return wrong !== undefined && changeBy(pending, wrong[0]) !== 0;
      }
      if (isPossible && op.result !== 'unknown') return false;
      for (const { account, needs } of op.legs) {
        const change = needs > 0 ? changeBy(pending, account) : 0;
        if (op.result === 'unknown' ? change !== 0 : op.result === 'applied' ? change > 0 : change < 0) return true;
      }
      return false;
    },
  };
}

function shift(balance: Balance, change: number): Balance {
  return isExactBalance(balance) ? balance + change : { min: balance.min + change, max: balance.max + change };
}
