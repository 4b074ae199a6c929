/**
 * Every update of a bank is a list of legs. A transfer has two, a deposit or a withdrawal has one, and a post has any number.
 * It is applied whole if every account holds what its leg needs, and is refused if at least one does not.
 */

import {
  absExact,
  addExact,
  type ExactNumber,
  findCommonUnit,
  isBelow,
  isExactInteger,
  isFiniteExact,
  isPositive,
  maxExact,
  negateExact,
} from '../../../src/support/exact-numbers.js';

export interface LegChange<Account = string, Amount = ExactNumber> {
  account: Account;
  change: Amount;
}

/** The whole effect of an update on one account. No two legs of an update have the same account. */
export interface Leg<Account = string, Amount = ExactNumber> extends LegChange<Account, Amount> {
  /** What the account must hold beforehand, or 0 if the leg is possible at any balance. */
  needs: Amount;
}

interface Update<Account, Amount = ExactNumber> {
  legs: readonly LegChange<Account, Amount>[];
}

/** A transfer to its own source changes nothing, but must be covered like any other. */
export function transferLegs(from: string, to: string, amount: ExactNumber): Leg[] {
  const needs = maxExact(0, amount);
  if (from === to) return [{ account: from, change: 0, needs }];
  return [
    { account: from, change: negateExact(amount), needs },
    { account: to, change: amount, needs: 0 },
  ];
}

/** Adds up the changes to each account. Only their sum must be covered, because they take effect together. */
export function mergeLegs(changes: readonly LegChange[]): Leg[] {
  const sums = new Map<string, ExactNumber>();
  for (const { account, change } of changes) sums.set(account, addExact(sums.get(account) ?? 0, change));
  return Array.from(sums, ([account, change]) => ({ account, change, needs: maxExact(0, negateExact(change)) }));
}

/** Returns the amount by which an update changes an account. */
export function changeBy<Account, Amount>({ legs }: Update<Account, Amount>, account: Account): Amount | 0 {
  for (let i = 0; i < legs.length; i++) if (legs[i].account === account) return legs[i].change;
  return 0;
}

/** Returns the amount by which an update changes the total. */
export function totalChangeBy({ legs }: Update<unknown>): ExactNumber {
  let total: ExactNumber = 0;
  for (const { change } of legs) total = addExact(total, change);
  return total;
}

export function isUncovered({ needs }: Leg<unknown>, balance: ExactNumber): boolean {
  return isPositive(needs) && isBelow(balance, needs);
}

/** Returns the legs of which a refusal says that at least one was not covered. */
export function debitsOf<One extends Leg<unknown>>({ legs }: { legs: readonly One[] }): One[] {
  return legs.filter(({ needs }) => isPositive(needs));
}

/** Formats as `amount 5, a → b`, `amount 5, to a`, `amount 5, from a` or `a -3, b +2, fees +1`. `noun` precedes an account. */
export function formatLegs(
  legs: readonly Leg[],
  { nameOf = (account: string) => account, noun = '', amount = 'amount' },
): string {
  const [first, second = first] = legs;
  const [from, to] = [first, second].map(({ account }) => nameOf(account));
  if (legs.length === 1 && first.change !== 0)
    return `${amount} ${absExact(first.change)}, ${isPositive(first.change) ? 'to' : 'from'} ${noun}${from}`;
  // Both changes are NaN if the request had no amount.
  const areOpposite =
    first.change === negateExact(second.change) || (Number.isNaN(first.change) && Number.isNaN(second.change));
  if (legs.length === 1 || (legs.length === 2 && areOpposite && second.needs === 0))
    return `${amount} ${second.change === 0 ? first.needs : second.change}, ${noun}${from} → ${to}`;
  return formatChanges(legs, nameOf);
}

export function formatChanges(changes: readonly LegChange[], nameOf = (account: string) => account): string {
  return changes
    .map(({ account, change }) => `${nameOf(account)} ${isPositive(change) ? '+' : ''}${change}`)
    .join(', ');
}

/** Returns the changes that undo these. */
export function reverseChanges(changes: readonly LegChange[]): LegChange[] {
  return changes.map(({ account, change }) => ({ account, change: negateExact(change) }));
}

/** Returns the balance of an account after the updates. */
export function balanceAfter(balance: ExactNumber, updates: readonly Update<string>[], account: string): ExactNumber {
  for (const update of updates) balance = addExact(balance, changeBy(update, account));
  return balance;
}

/** Returns a hash that is additive: that of a sum of multiples of the unit is the sum of theirs, modulo 2^32. */
export function createAmountHash(unit: ExactNumber): (amount: ExactNumber) => number {
  const { count } = findCommonUnit([unit]);
  return (amount) => {
    if (unit === 1 && Number.isSafeInteger(amount)) return (amount as number) | 0;
    return isFiniteExact(amount) ? Number(BigInt.asIntN(32, count(amount))) : 0;
  };
}

/** Returns the greatest amount of which the changes and all integers, such as the initial balances, are multiples. */
export function findBankUnit(updates: readonly { requested: readonly LegChange[] }[]): ExactNumber {
  if (updates.every(({ requested }) => requested.every(({ change }) => isExactInteger(change)))) return 1;
  return findCommonUnit([1, ...updates.flatMap(({ requested }) => requested.map(({ change }) => change))]).size;
}
