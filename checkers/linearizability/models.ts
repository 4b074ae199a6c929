import type { SequentialModel } from './search.js';

/** What an operation does to a register; values are texts, null: there is none yet. */
export interface RegisterOp {
  /** What is there, and what is not. */
  expected?: string | null;
  unexpected?: string;
  /** What is put in its place, or behind it. */
  written?: string;
  appended?: string;
}

/** One value that is read, replaced and made longer. */
export function createRegisterModel(
  initialStates: readonly (string | null)[],
): SequentialModel<string | null, RegisterOp> {
  const isRead = ({ written, appended }: RegisterOp) => written === undefined && appended === undefined;
  return {
    initialStates,
    isRead,
    step(value, { expected, unexpected, written, appended }) {
      if ((expected !== undefined && expected !== value) || unexpected === value) return [];
      return [appended === undefined ? (written ?? value) : `${value ?? ''}${appended}`];
    },
    /**
     * What is put there hides all before it, so that one without an end comes in only to leave what somebody has found, or before
     * something that is put behind it.
     */
    precedes(_, pending, { expected, unexpected, appended }, isPossible) {
      if (isRead(pending)) return false;
      if (isPossible) return appended !== undefined;
      return (
        pending.appended !== undefined ||
        (unexpected === undefined ? pending.written === expected : pending.written !== unexpected)
      );
    },
  };
}

export type QueueOp =
  | { is: 'enqueue'; value: string }
  /** `value` undefined: the queue was found empty. */
  | { is: 'dequeue'; value: string | undefined }
  /** A dequeue of which nobody was told what it took, if anything. */
  | { is: 'take' };

/** First in, first out. */
export const queueModel: SequentialModel<readonly string[], QueueOp> = {
  initialStates: [[]],
  isRead: (op) => op.is === 'dequeue' && op.value === undefined,
  step(values, op) {
    if (op.is === 'enqueue') return [[...values, op.value]];
    if (op.is === 'take') return [values.slice(1)];
    if (op.value === undefined) return values.length === 0 ? [values] : [];
    return values[0] === op.value ? [values.slice(1)] : [];
  },
  /**
   * What is put in before somebody else's value comes out before it; who takes something helps whoever finds it in his way, and leaves
   * something else to who takes whatever there is.
   */
  precedes(_, pending, op, isPossible) {
    if (op.is === 'enqueue') return pending.is === 'enqueue';
    return op.is === 'take' ? pending.is === 'dequeue' : !isPossible;
  },
};

/** A payment, as far as it is known. */
export interface TransferOp {
  is: 'pay';
  from: string;
  to: string;
  amount: number;
  /** `untold`: it was carried out if the payer held the amount. */
  result: 'applied' | 'refused' | 'untold';
  /** Another payment may have kept it from being carried out. */
  mayFail?: boolean;
}

export type BankOp = TransferOp | { is: 'read'; balances: readonly (readonly [account: string, balance: number])[] };

/** Balances in the order of the accounts. */
export type BalanceVector = readonly number[];

/** What a payment makes of balances; `times` -1 takes it back. */
export function applyTransferOp(
  accounts: readonly string[],
  balances: BalanceVector,
  { from, to, amount }: TransferOp,
  direction = 1,
) {
  const next = [...balances];
  next[accounts.indexOf(from)] -= direction * amount;
  next[accounts.indexOf(to)] += direction * amount;
  return next;
}

/** Accounts that pay each other, never more than they hold unless they may owe money; with what they can hold at the start. */
export function createBankModel(
  accounts: readonly string[],
  initialStates: readonly BalanceVector[],
  allowsOverdraft = false,
): SequentialModel<BalanceVector, BankOp> {
  const indexes = new Map(accounts.map((account, index) => [account, index]));
  const balanceOf = (balances: BalanceVector, account: string) => balances[indexes.get(account)!];
  return {
    initialStates,
    isRead: (op) => op.is === 'read' || op.result === 'refused',
    step(balances, op) {
      if (op.is === 'read')
        return op.balances.every(([account, balance]) => balanceOf(balances, account) === balance) ? [balances] : [];
      const isCovered = allowsOverdraft || balanceOf(balances, op.from) >= op.amount;
      if (op.result === 'refused') return isCovered ? [] : [balances];
      if (!isCovered) return op.result === 'applied' ? [] : [balances];
      const next = applyTransferOp(accounts, balances, op);
      return op.result === 'untold' && op.mayFail ? [balances, next] : [next];
    },
    /**
     * Payments that are possible in either order come to the same, so one without an end comes in only for a balance that is
     * not as it was told: every other account has to be right as well, so that one wrong account says which to try.
     */
    precedes(balances, pending, op, isPossible) {
      if (pending.is === 'read') return false;
      if (op.is === 'read') {
        const wrong = op.balances.find(([account, balance]) => balanceOf(balances, account) !== balance);
        return wrong !== undefined && (pending.from === wrong[0] || pending.to === wrong[0]);
      }
      if (op.result === 'untold') return pending.to === op.from || pending.from === op.from;
      if (isPossible) return false;
      return op.result === 'applied' ? pending.to === op.from : pending.from === op.from;
    },
  };
}
