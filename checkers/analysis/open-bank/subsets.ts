import type { TransferEntry } from '../../more/linearizability/bank/ledger.js';
import { createTransferPool, enumerateTransferSets } from '../../more/linearizability/bank/transfer-sets.js';
import type { BalanceLimit } from './calls.js';
import type { Leg, LegChange } from './legs.js';

/** Changes that may have happened together, to different accounts. They need not add up to zero. */
export interface Movement {
  legs: readonly LegChange[];
  /** How unlikely the movement is. The default is 1. */
  price?: number;
}

/** The steps that searches may still take. A step takes roughly half a microsecond. */
export interface StepAllowance {
  steps: number;
}

const MAX_STEPS_PER_SEARCH = 200_000;
/** `isOutOfReach` scans all movements for each limit. */
const MAX_SCANNED_LIMITS = 16;

/**
 * Finds some of the `optional` movements, of at most `maxPrice` together, that take the balances to the limits. Returns
 * 'none' if there are none, and 'undecided' if the steps run out first or rounding may have hidden them.
 */
export function findMovements<Option extends Movement>(
  limits: readonly BalanceLimit[],
  balanceOf: (account: string) => number,
  optional: readonly Option[],
  allowance: StepAllowance,
  maxPrice = Infinity,
): Option[] | 'none' | 'undecided' {
  if (allowance.steps < 0) return 'undecided';
  const balances = limits.map(({ account }) => balanceOf(account));
  // Most calls end here, and a search would take far longer to set up.
  if (
    limits.length <= MAX_SCANNED_LIMITS &&
    limits.some((limit, i) => isOutOfReach(limit, balances[i], optional)) &&
    areIntegers(balances, optional)
  ) {
    allowance.steps -= optional.length + limits.length;
    return 'none';
  }
  const numbers = new Map(limits.map(({ account }, number) => [account, number]));
  const entries: TransferEntry[] = [];
  for (let task = 0; task < optional.length; task++) {
    // Only the legs on limited accounts matter.
    let legs: Leg<number>[] | undefined;
    for (const { account, change } of optional[task].legs) {
      const number = numbers.get(account);
      if (number !== undefined && change !== 0) (legs ??= []).push({ account: number, change, needs: 0 });
    }
    if (legs !== undefined) entries.push({ is: 'transfer', task, invoke: 0, end: Infinity, legs, timeout: Infinity });
  }
  const pool = createTransferPool(entries, limits.length, ({ task }) => optional[task].price ?? 1);
  const numbered = limits.map(({ min, max }, account) => ({ account, min, max }));
  const target = { limits: numbered, invoke: 0 };
  const counter = { steps: optional.length + limits.length, bytes: 0 };
  const sets = enumerateTransferSets(pool, balances, target, [-1, maxPrice], counter);
  let next = sets.next();
  while (!next.done && next.value === undefined && counter.steps < MAX_STEPS_PER_SEARCH) next = sets.next();
  allowance.steps -= counter.steps;
  if (next.done) return areIntegers(balances, entries) ? 'none' : 'undecided';
  return next.value?.map(({ task }) => optional[task]) ?? 'undecided';
}

/** Whether not even all credits, or all debits, take the balance to the limit. */
function isOutOfReach({ account, min, max }: BalanceLimit, balance: number, movements: readonly Movement[]): boolean {
  let lowest = balance;
  let highest = balance;
  for (const { legs } of movements)
    for (const leg of legs) {
      if (leg.account !== account) continue;
      if (leg.change > 0) highest += leg.change;
      else lowest += leg.change;
    }
  return highest < min || lowest > max;
}

function areIntegers(
  balances: readonly number[],
  movements: readonly { legs: readonly LegChange<unknown>[] }[],
): boolean {
  return (
    balances.every(Number.isInteger) &&
    movements.every(({ legs }) => legs.every(({ change }) => Number.isInteger(change)))
  );
}
