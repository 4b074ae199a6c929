import { sum } from '../../src/support/numbers.js';
import { type Explanation, step } from '../base/findings.js';
import type { ObservedBalance } from '../evidence/bank/observed-balances.js';
import { committedHeldAmount, transferOutcomesOf } from '../evidence/bank/transfer-outcomes.js';
import { balanceChangeOf, rejectedAt } from '../evidence/bank/transfer-requests.js';
import { firstStateLoss, whyNoFinalState, whyNoQuorum } from '../evidence/faults/preconditions.js';
import { type FinalBalance, type FinalDump, finalReadsOf } from '../evidence/replicas/final-reads.js';
import { type BalanceChange, checkObservedBalance, type ExpectedBalance, skipUnversionedBalance } from './balance.js';
import { createExpectedFromMessages } from './balance-from-messages.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';
import { checkNotNegative, checkUnansweredTransfers } from './overdraft.js';

/**
 * Checks the balances returned by silent nodes, which report no postings. `silent` holds those balances, and `results`
 * the balances returned by all nodes. The expected balance comes from the first source that applies:
 *
 * 1. The node's messages, if the system sends money in messages.
 * 2. For the final read: all requested transfers.
 * 3. Client results. Each names the version that it created, so each balance follows from the previous one.
 * 4. The final balances, if no replica ends at a later version.
 *
 * If none applies, because no client result covers a version, the balance is not checked.
 */
export function checkSilentNodes(
  bank: MoneyContext,
  results: readonly ObservedBalance[],
  silent: readonly ObservedBalance[],
): void {
  const { history, requests, settledAt, counts } = bank;
  const { transit } = history.header.spec;
  const isFinal = whyNoFinalState(history) === undefined && requests.size > 0;
  const fromResults = createExpectedFromResults(bank, results);
  const fromRequests = createExpectedFromRequests(bank);
  const fromFinalReads =
    isFinal && !whyNoQuorum(history) && !firstStateLoss(history) ? createExpectedFromFinalReads(bank) : undefined;
  // A history without message events does not show the money in flight.
  const fromMessages = transit && history.kindOf('relay', 'send') >= 0 ? createExpectedFromMessages(bank) : undefined;
  if (transit === undefined)
    counts.transfers += [...requests.values()].filter((request) => request.applied !== undefined).length;
  const malformed = new Set(finalReadsOf(history).dumps.flatMap(({ node, isMalformed }) => (isMalformed ? node : [])));
  for (const observed of silent) {
    const { source, row, account, version } = observed;
    const isFinalRead = isFinal && source === 'dump' && row > settledAt;
    // The held changes of a malformed dump are unknown. `checkFinalTotals` reports such a dump as not checked.
    if (source === 'dump' && malformed.has(observed.node)) continue;
    if (Number.isNaN(version) && !(isFinalRead && transit === undefined)) {
      skipUnversionedBalance(bank, observed);
      continue;
    }
    bank.count('balances');
    const expected =
      fromMessages?.(observed) ??
      (isFinalRead ? fromRequests(observed) : (fromResults(observed) ?? fromFinalReads?.(observed)));
    if (expected !== undefined) checkObservedBalance(bank, observed, expected);
    else {
      const why = `no client result shows which transfer created version ${version} of account ${bank.formatAccount(account)}, or the version before it`;
      bank.unjudged('balance', 'ambiguous', why);
      checkTransferDecision(bank, source, observed);
    }
  }
  // This bound needs a final state: duplicated messages, for example, could add money that no client requested.
  if (isFinal) checkUnansweredTransfers(bank);
  checkNotNegative(bank, silent);
}

type ExpectedBalanceSource = (observed: ObservedBalance) => ExpectedBalance | undefined;

/**
 * Derives expected balances from the results of applied transfers. Also reports two transfers that claim the same
 * version.
 */
function createExpectedFromResults(bank: MoneyContext, results: readonly ObservedBalance[]): ExpectedBalanceSource {
  const { accounts } = bank.history.header;
  const byVersion = new Map<string, ObservedBalance & { change: number }>();
  for (const observed of results) {
    const { source, tx, account, version, balance, row } = observed;
    const request = source === 'made' ? bank.requests.get(tx) : undefined;
    const change = request && balanceChangeOf(request, account);
    if (change === undefined || Number.isNaN(version)) continue;
    const known = byVersion.getOrInsertComputed(`${account} ${version}`, () => ({ ...observed, change }));
    if (known.tx === tx) continue;
    bank.report('balance', [], () => [
      `transfers ${known.tx} and ${tx} both claim to have created version ${version} of account ${bank.formatAccount(account)}.`,
      step(`${known.tx} returns balance ${known.balance} at version ${version}`, known.row),
      step(`${tx} returns balance ${balance} at version ${version}`, row),
    ]);
  }
  return ({ account, version, source }) => {
    const at = (number: number) => (number === 0 ? accounts[account] : byVersion.get(`${account} ${number}`)?.balance);
    const known = byVersion.get(`${account} ${version}`);
    const before = known && at(version - 1);
    const balance = source !== 'made' ? at(version) : before === undefined ? undefined : before + known!.change;
    if (balance === undefined) return undefined;
    return { balance, basis: 'the results returned to clients', changes: () => (known === undefined ? [] : [known]) };
  };
}

/**
 * Uses the newest replica in the final read. No earlier read can return a later version, or another balance at that
 * version.
 */
function createExpectedFromFinalReads({ history, settledAt }: MoneyContext): ExpectedBalanceSource {
  const newest = new Map<string, FinalBalance & { dump: FinalDump }>();
  for (const dump of finalReadsOf(history).dumps)
    for (const [account, entry] of dump.accounts)
      if (!dump.isMalformed && entry.row > settledAt && entry.version > (newest.get(account)?.version ?? -1))
        newest.set(account, { ...entry, dump });
  return ({ account, version }) => {
    const end = newest.get(account);
    if (end === undefined || version < end.version || committedHeldAmount(history, end.dump, account) !== 0)
      return undefined;
    return { balance: end.balance, version: end.version, basis: 'the final balances', changes: () => [] };
  };
}

/**
 * Derives expected final balances: they include every applied transfer, and possibly those with an unknown outcome. With
 * `acknowledgedBy`, only the transfers acknowledged by that event are certain.
 */
export function createExpectedFromRequests(
  { history, requests, formatAccount }: MoneyContext,
  acknowledgedBy = Infinity,
): (observed: Pick<ObservedBalance, 'node' | 'account'>) => ExpectedBalance {
  const outcomes = transferOutcomesOf(history);
  const known = new Map<string, { done: BalanceChange[]; uncertain: number[]; rejected: BalanceChange[] }>();
  for (const request of requests.values()) {
    const { tx, row, applied = row } = request;
    for (const account of new Set([request.account, request.to])) {
      const change = balanceChangeOf(request, account);
      const { done, uncertain, rejected } = known.getOrInsertComputed(account, () => ({
        done: [],
        uncertain: [],
        rejected: [],
      }));
      if (change === undefined) continue;
      if (outcomes.get(tx) === 'never')
        rejected.push({ change, tx, row: rejectedAt(request) ?? row, isExcluded: true });
      else if (outcomes.get(tx) === 'done' && (request.applied ?? Infinity) <= acknowledgedBy)
        done.push({ change, tx, row: applied });
      else uncertain.push(change);
    }
  }
  const { dumps } = finalReadsOf(history);
  /** Finds the first account whose final balance is too high by exactly `amount`. */
  function surplus(amount: number): Explanation | undefined {
    for (const { node, accounts } of amount > 0 ? dumps : []) {
      for (const [account, { balance, row }] of accounts) {
        const expected = expectedFor({ node, account });
        if (expected.uncertain!.length === 0 && balance - expected.balance === amount)
          return [
            `Account ${formatAccount(account)} holds ${amount} more than expected.`,
            step(`${node} returns balance ${balance} for account ${formatAccount(account)}`, row),
          ];
      }
    }
    return undefined;
  }
  function expectedFor({ node, account }: Pick<ObservedBalance, 'node' | 'account'>): ExpectedBalance {
    const { done, uncertain, rejected } = known.get(account) ?? { done: [], uncertain: [], rejected: [] };
    const dump = dumps.find((one) => one.node === node);
    const held = dump === undefined ? 0 : committedHeldAmount(history, dump, account);
    const start = (history.header.accounts[account] ?? 0) - held;
    const balance = start + sum(done.map(({ change }) => change));
    const changes = () => [...done, ...rejected];
    // Each change creates a version, but a system may or may not create one for a change of zero.
    const isCounted = held === 0 && done.every(({ change }) => change !== 0) && !uncertain.includes(0);
    const versions = isCounted ? ([done.length, done.length + uncertain.length] as const) : undefined;
    return { balance, versions, uncertain, basis: 'the applied transfers', changes, surplus };
  }
  return expectedFor;
}
