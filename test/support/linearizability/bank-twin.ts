import type { AccountGroup, BankOp } from '../../../checkers/engines/bank/linearization/model.js';
import type { TimedOp } from '../../../checkers/engines/order/model.js';

/**
 * The reference for the bank searches. It tries every order, and shares no code with the bank model: it tracks each
 * account's change since the start, and which initial balances every result so far allows.
 */
export function isBankLinearizableByBruteForce({
  accounts,
  initial,
  allowsOverdraft,
  tasks,
}: AccountGroup<number>): boolean {
  type State = Record<string, { change: number; starts: number[] }>;
  const lowest = allowsOverdraft ? -MAX_START : 0;
  const anyStart = Array.from({ length: MAX_START - lowest + 1 }, (_, i) => lowest + i);

  function demand(state: State, account: string, holds: (balance: number) => boolean): State {
    const { change, starts } = state[account]!;
    return { ...state, [account]: { change, starts: starts.filter((start) => holds(start + change)) } };
  }

  function add(state: State, account: string, amount: number): State {
    return { ...state, [account]: { ...state[account]!, change: state[account]!.change + amount } };
  }

  function outcomesOf(state: State, op: BankOp<number>): State[] {
    if (op.is === 'read')
      return [op.balances.reduce((next, [account, seen]) => demand(next, account, (held) => held === seen), state)];
    const covers = (needs: number) => (balance: number) => allowsOverdraft || needs === 0 || balance >= needs;
    const applied = op.legs.reduce(
      (next, { account, change, needs }) => add(demand(next, account, covers(needs)), account, change),
      state,
    );
    const refused = op.legs.map(({ account, needs }) => demand(state, account, (balance) => !covers(needs)(balance)));
    return { applied: [applied], refused, unknown: [applied, ...(op.mayFail ? [state] : refused)] }[op.result];
  }

  function search(state: State, remaining: readonly TimedOp<BankOp<number>>[]): boolean {
    if (accounts.some((account) => state[account]!.starts.length === 0)) return false;
    const firstEnd = Math.min(...remaining.map(({ end = Infinity }) => end));
    if (firstEnd === Infinity) return true;
    return remaining.some((next) => {
      const rest = remaining.filter((task) => task !== next);
      return next.invoke < firstEnd && outcomesOf(state, next.op).some((after) => search(after, rest));
    });
  }

  const startsOf = (balance: unknown) => (typeof balance === 'number' ? [balance] : anyStart);
  return search(
    Object.fromEntries(accounts.map((name, i) => [name, { change: 0, starts: startsOf(initial[i]) }])),
    tasks,
  );
}

/** More than the transfers of a tiny history can move. */
const MAX_START = 70;
