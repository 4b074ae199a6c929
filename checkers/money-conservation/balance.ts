/**
 * Compares one balance with what it should be. Each kind of bank derives an `ExpectedBalance` in its own way, and this file
 * decides. A balance is right if it equals the certain part plus some subset of the uncertain changes. With 10 certain, and -3 and
 * +5 uncertain, those are 10, 7, 15 and 12. If there are too many subsets to try, `hasSubsetSum` returns undefined, and the rule is
 * left unchecked.
 *
 * The `source` of a balance is `made` in the result of an applied transfer, `event` in a local event, and `dump` in the final read.
 */

import { HARNESS } from '../../src/history/event.js';
import { addIfAbsent } from '../../src/support/collections.js';
import { type Diagnosis, type Explanation, nameLikelyCause, step, withAccounts } from '../base/findings.js';
import type { ViolationStep } from '../base/verdict.js';
import { hasSubsetSum, subsetSums } from '../engines/sums/subset-sum.js';
import type { ObservedBalance } from '../evidence/bank/observed-balances.js';
import { firstUntoleratedRestart } from '../evidence/faults/preconditions.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';

/** What an account should hold, derived from local events, write sets, client results or the requested transfers. */
export interface ExpectedBalance {
  /** The balance after all changes that it certainly includes. */
  balance: number;
  /** The expected version, or undefined if the version is not checked. */
  version?: number;
  /** The lowest and highest valid version, if the balance does not depend on the version. */
  versions?: readonly [number, number];
  /** Further changes that the balance may or may not include. */
  uncertain?: readonly number[];
  /** The possible balances to list in a message, if the caller knows them more precisely than `uncertain` implies. */
  possible?: readonly number[];
  /** What the expectation is derived from, as a noun phrase that completes "based on ...". */
  basis: string;
  /** Returns the changes to consider as the cause of a wrong balance. */
  changes: () => readonly BalanceChange[];
  /** Looks for a missing amount in another account. Returns a sentence that says where it is. */
  surplus?: (amount: number) => Explanation | undefined;
}

/** A change to an account that may explain a wrong balance. */
export interface BalanceChange {
  change: number;
  tx: string;
  /** The event that shows the change. */
  row: number;
  /** True if the balance should not include this change. */
  isExcluded?: boolean;
}

/** A message lists at most this many possible balances or likely causes. */
const MAX_NAMED = 4;

/** The fields of an observed balance that `checkObservedBalance` needs. */
export type CheckedBalance = Omit<ObservedBalance, 'requestedAt' | 'seen' | 'also'>;

/**
 * Compares an observed balance with the expected one, and returns true if it is provably right. Unless the balance is
 * wrong, also checks the node's decision to apply or refuse the transfer on that balance.
 */
export function checkObservedBalance(bank: MoneyContext, observed: CheckedBalance, expected: ExpectedBalance): boolean {
  const { source, node, tx, account, balance, version, row } = observed;
  const { uncertain = [] } = expected;
  const hasVersion = expected.version !== undefined;
  const isRightVersion = !hasVersion || expected.version === version;
  const isRight = isRightVersion && hasSubsetSum(balance - expected.balance, uncertain);
  const [min, max] = expected.versions ?? [version, version];
  // Only the version is wrong. To report that, compare again with the nearest valid version as the expected one.
  if (isRight && (version < min || version > max))
    return checkObservedBalance(bank, observed, {
      balance,
      version: version < min ? min : max,
      basis: expected.basis,
      changes: () => [],
    });
  if (isRight !== false) {
    if (isRight) bank.reportedKeys.delete(`balance ${node} ${account}`);
    else if ([balance, expected.balance, ...uncertain].some(Number.isNaN)) {
      const why = `${node}'s balance (event ${row}) cannot be compared, because a balance or an amount is missing`;
      bank.unjudged('balance', 'bad-evidence', why);
    } else {
      const why = `too many transfers were in flight to determine which of them ${node}'s balance of ${balance} includes (event ${row})`;
      bank.unjudged('balance', 'ambiguous', why);
    }
    checkTransferDecision(bank, observed.source, observed);
    return isRight === true;
  }
  reportWrongBalance(bank, observed, () => {
    const [cause, ...causeSteps] =
      uncertain.length > 0 ? [''] : guessCause(bank, balance - expected.balance, expected.changes(), observed);
    const [surplus = '', ...surplusSteps] = expected.surplus?.(expected.balance - balance) ?? [];
    const possible = expected.possible ?? subsetSums(uncertain, MAX_NAMED)?.map((sum) => expected.balance + sum);
    const after = (source === 'made' || source === 'event') && tx !== '' ? ` after ${bank.formatTransfer(tx)}` : '';
    const at = (number: number | undefined, isShown: boolean) => (isShown ? ` at version ${number}` : '');
    const observation = `${formatBalanceSource(bank, observed)} balance ${balance} for account ${bank.formatAccount(account)}${at(version, hasVersion)}${after}.`;
    const expectation =
      possible === undefined
        ? `No combination of ${expected.basis} gives that balance${at(version, !isRightVersion)}.`
        : !isRightVersion && possible.includes(balance)
          ? `The balance is correct, but the version must be ${expected.version}, based on ${expected.basis}.`
          : `Expected ${possible.join(' or ')}${at(expected.version, !isRightVersion)}, based on ${expected.basis}.`;
    const restart = firstUntoleratedRestart(bank.history, node);
    const summary = nameLikelyCause(`${observation} ${expectation}`, cause || undefined);
    return [
      { ...summary, text: `${summary.text} ${surplus}`.trimEnd() },
      ...causeSteps,
      ...surplusSteps,
      step(`${node} restarts, although the system does not tolerate crashes`, restart < row ? restart : -1),
      balanceStep(bank, observed, possible?.includes(balance) ? undefined : possible),
    ];
  });
  return false;
}

/** Marks a balance as not checked because it does not say which changes it includes. */
export function skipUnversionedBalance(bank: MoneyContext, { node, account, row }: CheckedBalance): void {
  bank.unjudged(
    'balance',
    'unsupported',
    `${node} returned a balance for account ${bank.formatAccount(account)} without a version (event ${row})`,
  );
}

/** Reports a wrong balance once per node and account, until that node shows a correct balance for it again. */
export function reportWrongBalance(
  bank: MoneyContext,
  { node, account }: Pick<ObservedBalance, 'node' | 'account'>,
  buildExplanation: () => Diagnosis,
): void {
  bank.suspects.add(node);
  if (addIfAbsent(bank.reportedKeys, `balance ${node} ${account}`))
    bank.report('balance', [], () => withAccounts([account], buildExplanation()));
}

type DescribeError = (verb: string, hasWriteSets: boolean) => string;

/**
 * Common ways to mishandle a change, in tiers from more to less likely. Each leaves the balance off by `times` the
 * change.
 */
const LIKELY_ERRORS: readonly (readonly [isExcluded: boolean, times: number, how: DescribeError][])[] = [
  [
    [false, -1, (verb) => `was never ${verb}`],
    [false, 1, (verb) => `was ${verb} twice`],
  ],
  [
    [
      true,
      1,
      (verb, hasWriteSets) =>
        `was ${verb}${hasWriteSets ? ', but the write set does not list it' : ' although the balance should not include it'}`,
    ],
    [false, -2, (verb) => `was ${verb === 'credited' ? 'debited' : 'credited'} instead of ${verb}`],
  ],
];

/**
 * Names the few changes whose mishandling would leave the balance off by `difference`, preferring the observation's own.
 * The summary is empty if there are none or too many.
 */
function guessCause(
  bank: MoneyContext,
  difference: number,
  changes: readonly BalanceChange[],
  { tx, row: observedAt }: CheckedBalance,
): Explanation {
  if (difference === 0) return [''];
  for (const errors of LIKELY_ERRORS) {
    const all = errors.flatMap(([isExcluded, times, how]) =>
      changes
        .filter((one) => (one.isExcluded ?? false) === isExcluded && one.change * times === difference)
        .map((one) => ({
          ...one,
          name: bank.formatTransfer(one.tx),
          how: how(one.change > 0 ? 'credited' : 'debited', bank.history.header.spec.writeSets !== undefined),
        })),
    );
    const own = all.filter((one) => one.tx === tx);
    const found = own.length > 0 ? own : all;
    if (found.length > MAX_NAMED) break;
    if (found.length === 0) continue;
    // "Credited twice" would suggest a second message or event.
    if (found.length === 1 && found[0].row === observedAt && !found[0].isExcluded && found[0].change === difference)
      return [`this one ${difference > 0 ? 'credit' : 'debit'} changed the balance by twice its amount`];
    const guesses = found.map(({ name, how }) => `${name} ${how}`);
    return [
      guesses.join(', or '),
      ...found.map(({ name, change, row }) =>
        step(`${name} is a ${change > 0 ? 'credit' : 'debit'} of ${Math.abs(change)}`, row),
      ),
    ];
  }
  return [''];
}

/**
 * Formats who returned or reported a balance, as a subject and verb. In a cluster any node may have answered the
 * client, so the message names the client instead.
 */
export function formatBalanceSource({ history }: MoneyContext, { node, source, row }: CheckedBalance): string {
  const { participant, role } = history.processes[history.process[row]];
  const { groups, spec } = history.header;
  const verb = source === 'event' ? 'reported' : 'returned';
  if (source === 'dump') return `the final read of ${node} returned`;
  if (participant === HARNESS) return 'the final linearizable read returned';
  if (groups === undefined && spec.observation !== 'balance-only') return `${node} ${verb}`;
  if (role !== 'client') return `${participant} ${verb}`;
  return groups === undefined ? `${participant}'s request to ${node} returned` : `${participant}'s request returned`;
}

/** Returns the step in which a node returns or reports the balance, with the expected ones if they are given. */
export function balanceStep(
  bank: MoneyContext,
  { node, source, account, balance, row }: CheckedBalance,
  expected?: readonly number[],
): ViolationStep {
  const instead = expected === undefined ? '' : ` instead of ${expected.join(' or ')}`;
  return step(
    `${node} ${source === 'event' ? 'reports' : 'returns'} balance ${balance}${instead} for account ${bank.formatAccount(account)}`,
    row,
  );
}
