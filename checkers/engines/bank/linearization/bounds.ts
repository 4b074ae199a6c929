import { firstAbove, sum } from '../../../../src/support/numbers.js';
import { changeBy, totalChangeBy } from '../../../evidence/bank/legs.js';
import { type BankLedger, isFullRead, type ObservationEntry, type TransferEntry } from './ledger.js';
import { isExactBalance, maxBalance, minBalance } from './model.js';

/** An observation that no order can explain. `base` is the read that it contradicts, if not the initial balances. */
export type BoundsViolation = { observation: ObservationEntry; base: ObservationEntry | undefined } & (
  | { is: 'total'; observed: number; expected: number }
  /** The same for the reads from `base` to `observation`, which all saw one state and cover every account. */
  | { is: 'joint-total'; observed: number; expected: number }
  /** In every order, the balance of the account is from `min` to `max` during the observation. */
  | { is: 'balance'; account: number; min: number; max: number }
);

/**
 * Looks for an observation that is wrong in every order, without searching. Returns the one that completes first.
 *
 * A balance is that of an earlier read, plus the transfers between the two. A transfer that real time puts between
 * them counts for certain, and one that overlaps either may count or not:
 *
 *     read a=10 |--|
 *     a → b: 4        |--|                certain: -4
 *     b → a: 1              |--------|    possible: +1
 *     read a                   |--|       must return 6 or 7
 */
export function findBoundsViolation(ledger: BankLedger): BoundsViolation | undefined {
  const activities = ledger.initial.map((): AccountActivity => ({ credits: [], debits: [], observations: [] }));
  for (const entry of ledger.entries) {
    if (entry.is === 'transfer') {
      for (const { account, change } of entry.legs)
        if (change !== 0) activities[account][change > 0 ? 'credits' : 'debits'].push(entry);
    } else if (!entry.isAnyOf) {
      for (const { account, min, max } of entry.limits) activities[account].observations.push({ entry, min, max });
    }
  }
  const keepsTotal = ledger.entries.every((entry) => entry.is === 'observation' || totalChangeBy(entry) === 0);
  return activities
    .map((activity, account) => findBalanceOutOfReach(ledger, account, activity))
    .concat(keepsTotal ? [findWrongTotal(ledger), findWrongJointTotal(ledger)] : [])
    .filter((violation) => violation !== undefined)
    .sort((a, b) => a.observation.end - b.observation.end)[0];
}

/** Without deposits and withdrawals, all reads of every account must have the same total. */
function findWrongTotal(ledger: BankLedger): BoundsViolation | undefined {
  const reads = ledger.entries.filter((entry) => isFullRead(entry, ledger)).sort((a, b) => a.end - b.end);
  if (reads.length === 0) return undefined;
  const totalOf = ({ limits }: ObservationEntry) => sum(limits.map(({ min }) => min));
  const base = ledger.initial.every(isExactBalance) ? undefined : reads[0];
  const expected = base === undefined ? sum(ledger.initial.map(minBalance)) : totalOf(base);
  const observation = reads.find((read) => totalOf(read) !== expected);
  return observation && { is: 'total', observation, base, observed: totalOf(observation), expected };
}

/** Reads that no transfer overlaps or separates see the same state, so together they can show the total. */
function findWrongJointTotal({ initial, entries }: BankLedger): BoundsViolation | undefined {
  if (!initial.every(isExactBalance)) return undefined;
  const expected = sum(initial);
  const transfers = entries.filter(({ is }) => is === 'transfer');
  const balances = new Map<number, number>();
  let base: ObservationEntry | undefined;
  let invoked = 0;
  let lastEnd = -Infinity;
  for (const entry of entries) {
    if (entry.is === 'transfer') {
      [invoked, lastEnd] = [invoked + 1, Math.max(lastEnd, entry.end)];
      if (balances.size > 0) balances.clear();
    } else if (entry.invoke > lastEnd && entry.end < (transfers[invoked]?.invoke ?? Infinity)) {
      if (balances.size === 0) base = entry;
      for (const { account, min, max } of entry.limits) if (min === max && min > -Infinity) balances.set(account, min);
      if (balances.size < initial.length) continue;
      const observed = sum([...balances.values()]);
      if (observed !== expected) return { is: 'joint-total', observation: entry, base, observed, expected };
      balances.clear();
    }
  }
  return undefined;
}

/** The entries that involve one account, each list in the order of invocation. */
interface AccountActivity {
  credits: TransferEntry[];
  debits: TransferEntry[];
  observations: { entry: ObservationEntry; min: number; max: number }[];
}

function findBalanceOutOfReach(ledger: BankLedger, account: number, activity: AccountActivity) {
  if (activity.observations.length === 0) return undefined;
  const initial = ledger.initial[account];
  const floor = ledger.allowsOverdraft ? -Infinity : Math.min(0, minBalance(initial));
  const credits = createTransferSums(activity.credits, account);
  const debits = createTransferSums(activity.debits, account);
  const reads = activity.observations.filter(({ min }) => min > -Infinity).sort((a, b) => a.entry.end - b.entry.end);
  let base: (typeof reads)[number] | undefined;
  let completed = 0;
  for (const observed of activity.observations) {
    const observation = observed.entry;
    // Any read that completed earlier is a valid base. The one invoked last leaves the fewest transfers in doubt.
    for (; completed < reads.length && reads[completed].entry.end < observation.invoke; completed++)
      if (base === undefined || reads[completed].entry.invoke > base.entry.invoke) base = reads[completed];
    const since = base?.entry ?? BEFORE_ALL;
    const lowest =
      minBalance(base ?? initial) + credits.certain(since, observation) - debits.possible(since, observation);
    const max = maxBalance(base ?? initial) + credits.possible(since, observation) - debits.certain(since, observation);
    // If even `max` is an overdraft, a transfer is at fault and not this observation. The search finds that.
    const min = max < floor ? lowest : Math.max(floor, lowest);
    if (observed.max < min || observed.min > max)
      return { is: 'balance', observation, base: base?.entry, account, min, max } as BoundsViolation;
  }
  return undefined;
}

type Span = Pick<ObservationEntry, 'invoke' | 'end'>;

const BEFORE_ALL: Span = { invoke: -Infinity, end: -Infinity };

/** Sums the amounts that certainly or possibly move between two operations, of which the first precedes the second. */
function createTransferSums(transfers: readonly TransferEntry[], account: number) {
  const invokes = transfers.map(({ invoke }) => invoke);
  const completed = transfers.filter(({ end }) => end < Infinity).sort((a, b) => a.end - b.end);
  const ends = completed.map(({ end }) => end);
  const invokedSums = prefixSums(transfers, account);
  const completedSums = prefixSums(completed, account);
  return {
    possible: (first: Span, second: Span) =>
      invokedSums[firstAbove(invokes, second.end)] - completedSums[firstAbove(ends, first.invoke)],
    certain(first: Span, second: Span): number {
      let total = 0;
      for (let i = firstAbove(invokes, first.end); i < invokes.length && invokes[i] < second.invoke; i++)
        if (transfers[i].end < second.invoke && !transfers[i].isOptional) total += invokedSums[i + 1] - invokedSums[i];
      return total;
    },
  };
}

function prefixSums(transfers: readonly TransferEntry[], account: number): number[] {
  const sums = [0];
  for (const transfer of transfers) sums.push(sums.at(-1)! + Math.abs(changeBy(transfer, account)));
  return sums;
}
