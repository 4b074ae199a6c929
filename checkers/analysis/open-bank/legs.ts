/**
 * Every update of a bank is a list of legs. A transfer has two, a deposit or a withdrawal has one, and a post has any number.
 * It is applied whole if every account holds what its leg needs, and is refused if at least one does not.
 */

export interface LegChange<Account = string> {
  account: Account;
  change: number;
}

/** The whole effect of an update on one account. No two legs of an update have the same account. */
export interface Leg<Account = string> extends LegChange<Account> {
  /** What the account must hold beforehand, or 0 if the leg is possible at any balance. */
  needs: number;
}

interface Update<Account> {
  legs: readonly LegChange<Account>[];
}

/** A transfer to its own source changes nothing, but must be covered like any other. */
export function transferLegs(from: string, to: string, amount: number): Leg[] {
  const needs = Math.max(0, amount);
  if (from === to) return [{ account: from, change: 0, needs }];
  return [
    { account: from, change: -amount, needs },
    { account: to, change: amount, needs: 0 },
  ];
}

/** Adds up the changes to each account. Only their sum must be covered, because they take effect together. */
export function mergeLegs(changes: readonly LegChange[]): Leg[] {
  const sums = new Map<string, number>();
  for (const { account, change } of changes) sums.set(account, (sums.get(account) ?? 0) + change);
  return Array.from(sums, ([account, change]) => ({ account, change, needs: Math.max(0, -change) }));
}

/** Returns the amount by which an update changes an account. */
export function changeBy<Account>({ legs }: Update<Account>, account: Account): number {
  for (let i = 0; i < legs.length; i++) if (legs[i].account === account) return legs[i].change;
  return 0;
}

/** Returns the amount by which an update changes the total. */
export function totalChangeBy({ legs }: Update<unknown>): number {
  let total = 0;
  for (const { change } of legs) total += change;
  return total;
}

export function isUncovered({ needs }: Leg<unknown>, balance: number): boolean {
  return needs > 0 && balance < needs;
}

/** Returns the legs of which a refusal says that at least one was not covered. */
export function debitsOf<Account>({ legs }: { legs: readonly Leg<Account>[] }): Leg<Account>[] {
  return legs.filter(({ needs }) => needs > 0);
}

/** Formats as `amount 5, a → b`, `amount 5, to a`, `amount 5, from a` or `a -3, b +2, fees +1`. `noun` precedes an account. */
export function formatLegs(
  legs: readonly Leg[],
  { nameOf = (account: string) => account, noun = '', amount = 'amount' },
): string {
  const [first, second = first] = legs;
  const [from, to] = [first, second].map(({ account }) => nameOf(account));
  if (legs.length === 1 && first.change !== 0)
    return `${amount} ${Math.abs(first.change)}, ${first.change > 0 ? 'to' : 'from'} ${noun}${from}`;
  // Both changes are NaN if the request had no amount.
  const areOpposite = first.change === -second.change || (Number.isNaN(first.change) && Number.isNaN(second.change));
  if (legs.length === 1 || (legs.length === 2 && areOpposite && second.needs === 0))
    return `${amount} ${second.change || first.needs}, ${noun}${from} → ${to}`;
  return formatChanges(legs, nameOf);
}

export function formatChanges(changes: readonly LegChange[], nameOf = (account: string) => account): string {
  return changes.map(({ account, change }) => `${nameOf(account)} ${change > 0 ? '+' : ''}${change}`).join(', ');
}
