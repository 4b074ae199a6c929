import { getOrCreate } from '../analysis/collections.js';
import { type FinalBalance, type FinalDump, finalReadsOf } from '../analysis/final-reads.js';
import { sum } from '../analysis/numbers.js';
import type { ObservedBalance } from '../analysis/observed-balances.js';
import { committedHeldAmount, transferOutcomesOf } from '../analysis/transfer-outcomes.js';
import { balanceChangeOf, rejectedAt } from '../analysis/transfer-requests.js';
import { type Explanation, step } from '../core/findings.js';
import { firstStateLoss, whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import { type BalanceChange, checkObservedBalance, type ExpectedBalance } from './balance.js';
import { createExpectedFromMessages } from './balance-from-messages.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';
import { checkNotNegative, checkUnansweredTransfers } from './overdraft.js';

/**
 * What nodes tell that report no changes of accounts. Money that travels shows in their messages. Else all orders together
 * say what an account holds at rest, and before that what clients were told: a result names the version that it made, so
 * that each balance follows from the one before. A version that no client was told of leaves a hole, across which nothing is
 * judged, unless no copy has come further by the end. `results`: those of all nodes.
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
  // Where the log tells of no messages, money has travelled unseen.
  const fromMessages = transit && history.kindOf('relay', 'send') >= 0 ? createExpectedFromMessages(bank) : undefined;
  if (transit === undefined)
    counts.transfers += [...requests.values()].filter((request) => request.applied !== undefined).length;
  for (const observed of silent) {
    const { source, row, account, version } = observed;
    if (Number.isNaN(version)) continue;
    bank.count('balances');
    const isFinalRead = isFinal && source === 'dump' && row > settledAt;
    const expected =
      fromMessages?.(observed) ??
      (isFinalRead ? fromRequests(observed) : (fromResults(observed) ?? fromFinalReads?.(observed)));
    if (expected !== undefined) checkObservedBalance(bank, observed, expected);
    else {
      const why = `no client was told what made version ${version} of account ${account}, or the one before`;
      bank.unjudged('balance', 'ambiguous', why);
      checkTransferDecision(bank, source, observed);
    }
  }
  // A network that repeats a message may bring money that nobody has asked for.
  if (isFinal) checkUnansweredTransfers(bank);
  checkNotNegative(bank, silent);
}

type ExpectedBalanceSource = (observed: ObservedBalance) => ExpectedBalance | undefined;

/** By what clients were told that transfers made of accounts. */
function createExpectedFromResults(bank: MoneyContext, results: readonly ObservedBalance[]): ExpectedBalanceSource {
  const { accounts } = bank.history.header;
  const byVersion = new Map<string, ObservedBalance & { change: number }>();
  for (const observed of results) {
    const { source, tx, account, version, balance, row } = observed;
    const request = source === 'made' ? bank.requests.get(tx) : undefined;
    const change = request && balanceChangeOf(request, account);
    if (change === undefined || Number.isNaN(version)) continue;
    const known = getOrCreate(byVersion, `${account} ${version}`, () => ({ ...observed, change }));
    if (known.tx === tx) continue;
    bank.report('balance', [], () => [
      `transfers ${known.tx} and ${tx} both claim to have made version ${version} of account ${account}`,
      step(`${known.tx} left ${known.balance}`, known.row),
      step(`${tx} left ${balance}`, row),
    ]);
  }
  return ({ account, version, source }) => {
    const at = (number: number) => (number === 0 ? accounts[account] : byVersion.get(`${account} ${number}`)?.balance);
    const known = byVersion.get(`${account} ${version}`);
    const before = known && at(version - 1);
    const balance = source !== 'made' ? at(version) : before === undefined ? undefined : before + known!.change;
    if (balance === undefined) return undefined;
    return { balance, basis: 'the answers to clients', changes: () => (known === undefined ? [] : [known]) };
  };
}

/** By the newest copy at rest: no account has had a later version than that, nor another balance with it. */
function createExpectedFromFinalReads({ history, settledAt }: MoneyContext): ExpectedBalanceSource {
  const newest = new Map<string, FinalBalance & { dump: FinalDump }>();
  for (const dump of finalReadsOf(history).dumps)
    for (const [account, entry] of dump.accounts)
      if (entry.row > settledAt && entry.version > (newest.get(account)?.version ?? -1))
        newest.set(account, { ...entry, dump });
  return ({ account, version }) => {
    const end = newest.get(account);
    if (end === undefined || version < end.version || committedHeldAmount(history, end.dump, account) !== 0)
      return undefined;
    return { balance: end.balance, version: end.version, basis: 'the final balances', changes: () => [] };
  };
}

/** At rest: by all that was carried out, and perhaps some of that of which nobody learnt the end. */
export function createExpectedFromRequests({
  history,
  requests,
}: MoneyContext): (observed: Pick<ObservedBalance, 'node' | 'account'>) => ExpectedBalance {
  const outcomes = transferOutcomesOf(history);
  const known = new Map<string, { done: BalanceChange[]; uncertain: number[]; rejected: BalanceChange[] }>();
  for (const request of requests.values()) {
    const { tx, row, applied = row } = request;
    for (const account of new Set([request.account, request.to])) {
      const change = balanceChangeOf(request, account);
      const { done, uncertain, rejected } = getOrCreate(known, account, () => ({
        done: [],
        uncertain: [],
        rejected: [],
      }));
      if (change === undefined) continue;
      if (outcomes.get(tx) === 'never')
        rejected.push({ change, tx, row: rejectedAt(request) ?? row, isExcluded: true });
      else if (outcomes.get(tx) === 'done') done.push({ change, tx, row: applied });
      else uncertain.push(change);
    }
  }
  const { dumps } = finalReadsOf(history);
  /** The first account that holds exactly so much too much. */
  function surplus(amount: number): Explanation | undefined {
    for (const { node, accounts } of amount > 0 ? dumps : []) {
      for (const [account, { balance, row }] of accounts) {
        const expected = expectedFor({ node, account });
        if (expected.uncertain!.length === 0 && balance - expected.balance === amount)
          return [`; account ${account} holds ${amount} too much`, step(`${node} tells ${balance} of ${account}`, row)];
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
    // Each change makes a version; how one counts that changes nothing is the bank's affair.
    const isCounted = held === 0 && done.every(({ change }) => change !== 0) && !uncertain.includes(0);
    const versions = isCounted ? ([done.length, done.length + uncertain.length] as const) : undefined;
    return { balance, versions, uncertain, basis: 'the transfers that were carried out', changes, surplus };
  }
  return expectedFor;
}
