/**
 * The fast methods add amounts as doubles, so they need small integers. Any other group is converted in two steps, which change no verdict:
 *
 * 1. An account that holds more than all requests together can move is never short. Its balances are lowered by that excess.
 * 2. All amounts are divided by their greatest common divisor.
 *
 * With a = 2^53 and b = 20, transfers of 0.2 and 0.3 from a to b become transfers of 2 and 3, with a = 5 and b = 200.
 */
import {
  absExact,
  addExact,
  areSmallIntegers,
  type ExactNumber,
  findCommonUnit,
  isFiniteExact,
  maxExact,
  subtractExact,
  sumExact,
} from '../../../../src/support/exact-numbers.js';
import { type AccountGroup, type BankOp, isExactBalance } from './model.js';

export interface IntegerGroup {
  group: AccountGroup<number>;
  /** Converts back the balance of an account, or without one the total of all. */
  toAmount(count: number, account?: number): ExactNumber;
}

/** Returns undefined if the amounts have too many significant digits. */
export function toIntegerGroup(group: AccountGroup): IntegerGroup | undefined {
  const amounts = listAmounts(group);
  if (areSmallIntegers(amounts)) return { group: group as AccountGroup<number>, toAmount: (count) => count };
  if (!amounts.every(isFiniteExact) || !group.initial.every(isExactBalance)) return undefined;
  const moved = new Map<string, ExactNumber>();
  for (const { op } of group.tasks)
    for (const { account, change, needs } of op.is === 'read' ? [] : op.legs)
      moved.set(account, addExact(moved.get(account) ?? 0, maxExact(absExact(change), needs)));
  const excesses = group.initial.map((balance, i) =>
    maxExact(0, subtractExact(balance, moved.get(group.accounts[i]) ?? 0)),
  );
  const excessOf = new Map(group.accounts.map((account, i) => [account, excesses[i]]));
  const lowered = mapAmounts(group, (amount, account) =>
    account === undefined ? amount : subtractExact(amount, excessOf.get(account)!),
  );
  const unit = findCommonUnit(listAmounts(lowered));
  const counted = mapAmounts(lowered, (amount) => Number(unit.count(amount)));
  if (!areSmallIntegers(listAmounts(counted))) return undefined;
  return {
    group: counted,
    toAmount: (count, account) =>
      Number.isFinite(count)
        ? addExact(unit.times(count), account === undefined ? sumExact(excesses) : excesses[account])
        : count,
  };
}

function listAmounts({ initial, tasks }: AccountGroup): ExactNumber[] {
  const amounts = initial.filter(isExactBalance);
  for (const { op } of tasks) {
    if (op.is === 'read') for (const [, balance] of op.balances) amounts.push(balance);
    else for (const { change, needs } of op.legs) amounts.push(change === 0 ? needs : change);
  }
  return amounts;
}

/** `convert` gets the account of a balance, and none for the amount of a transfer. The initial balances must be known. */
function mapAmounts<Amount>(
  group: AccountGroup,
  convert: (amount: ExactNumber, account?: string) => Amount,
): AccountGroup<Amount> {
  const convertOp = (op: BankOp): BankOp<Amount> =>
    op.is === 'read'
      ? { ...op, balances: op.balances.map(([account, balance]) => [account, convert(balance, account)]) }
      : {
          ...op,
          legs: op.legs.map(({ account, change, needs }) => ({
            account,
            change: convert(change),
            needs: convert(needs),
          })),
        };
  return {
    ...group,
    initial: group.initial.map((balance, i) => convert(balance as ExactNumber, group.accounts[i])),
    tasks: group.tasks.map((task) => ({ ...task, op: convertOp(task.op) })),
  };
}
