import {
  addExact,
  type ExactNumber,
  isBelow,
  isExactInteger,
  isExactNumber,
  isNegative,
  isPositive,
  maxExact,
  minExact,
  subtractExact,
} from '../../../../src/support/exact-numbers.js';
import { changeBy, isUncovered, type Leg } from '../../../evidence/bank/legs.js';
import type { SequentialModel, TimedOp } from '../../order/model.js';

export interface TransferOp<Amount = ExactNumber> {
  is: 'transfer';
  legs: readonly Leg<string, Amount>[];
  /** What reports call the operation. The default is "transfer". */
  name?: string;
  /** `unknown`: the transfer is applied if its accounts cover it. */
  result: 'applied' | 'refused' | 'unknown';
  /** A conflicting transfer may have prevented this one from being applied. */
  mayFail?: boolean;
}

export type BankOp<Amount = ExactNumber> =
  TransferOp<Amount> | { is: 'read'; balances: readonly (readonly [account: string, balance: Amount])[] };

export interface BankTask<Amount = ExactNumber> extends TimedOp<BankOp<Amount>> {
  /** The event at which the client stopped waiting for an indeterminate transfer. It only guides the search. */
  timeout?: number;
  /** The line of an assignment output that shows the result. */
  line?: number;
}

/**
 * A balance, or the range of balances that is still possible for an account whose initial balance is unknown. Every
 * result narrows the range, and the first read of the account turns it into a number.
 */
export type Balance<Amount = ExactNumber> = Amount | Range<Amount>;

type Range<Amount> = { readonly min: Amount; readonly max: Amount };

/** Balances in the order of the accounts. */
export type BalanceVector<Amount = ExactNumber> = readonly Balance<Amount>[];

/** Accounts that transfers or reads link to each other, and the operations on them in the order of invocation. */
export interface AccountGroup<Amount = ExactNumber> {
  accounts: readonly string[];
  initial: BalanceVector<Amount>;
  allowsOverdraft: boolean;
  tasks: readonly BankTask<Amount>[];
}

export const isExactBalance = <Amount extends ExactNumber>(balance: Balance<Amount>): balance is Amount =>
  isExactNumber(balance);
export const minBalance = <Amount extends ExactNumber>(balance: Balance<Amount>): Amount =>
  isExactBalance(balance) ? balance : (balance as Range<Amount>).min;
export const maxBalance = <Amount extends ExactNumber>(balance: Balance<Amount>): Amount =>
  isExactBalance(balance) ? balance : (balance as Range<Amount>).max;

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

  function read(balances: BalanceVector, observed: readonly (readonly [string, ExactNumber])[]): BalanceVector[] {
    let next = balances;
    for (const [account, balance] of observed) {
      const held = next[indexOf(account)];
      if (isBelow(balance, minBalance(held)) || isBelow(maxBalance(held), balance)) return [];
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
      const isNarrowed = isPositive(needs) && !allowsOverdraft && !isExactBalance(held);
      next[index] = shift(isNarrowed ? { ...held, min: maxExact(held.min, needs) } : held, change);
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
      states.push(
        balances.with(indexOf(leg.account), {
          ...held,
          max: minExact(held.max, isExactInteger(leg.needs) ? subtractExact(leg.needs, 1) : leg.needs),
        }),
      );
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
        const change = isPositive(needs) ? changeBy(pending, account) : 0;
        if (op.result === 'unknown' ? change !== 0 : op.result === 'applied' ? isPositive(change) : isNegative(change))
          return true;
      }
      return false;
    },
  };
}

function shift(balance: Balance, change: ExactNumber): Balance {
  return isExactBalance(balance)
    ? addExact(balance, change)
    : { min: addExact(balance.min, change), max: addExact(balance.max, change) };
}
