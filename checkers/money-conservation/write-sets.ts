/**
 * Every node (branch) has a replica of the accounts, accepts writes, and passes them on. The writes that one node accepts are its
 * stream, and are numbered from 1. A reply's write set has a prefix of each stream (`upTo`), and perhaps single later writes
 * (`extra`). If an account starts with 10, n1:1 deposits 5 and n2:1 withdraws 3, then a reply with the write set {n1:1} must have
 * balance 15.
 *
 * A posting is the local event in which a node reports applying a write.
 */

import type { History } from '../../src/history/history.js';
import { addIfAbsent } from '../../src/support/collections.js';
import { firstAbove, sum } from '../../src/support/numbers.js';
import { step } from '../base/findings.js';
import { hasSubsetSum } from '../engines/sums/subset-sum.js';
import { type ObservedBalance, observedBalancesOf } from '../evidence/bank/observed-balances.js';
import { postingKeyOf, reportedPostingsOf } from '../evidence/bank/postings.js';
import { balanceChangeOf, type TransferRequest, transferRequestsOf } from '../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { firstUntoleratedCrash, whyNoFinalState } from '../evidence/faults/preconditions.js';
import { finalReadsOf } from '../evidence/replicas/final-reads.js';
import {
  isSequenceNumber,
  type ObservedWriteSet,
  parseWriteSet,
  unpackWriteId,
  writeSetContains,
  writeStreamsOf,
} from '../evidence/versions/write-set.js';
import { type BalanceChange, checkObservedBalance, type ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';
import { checkFreshness } from './freshness.js';
import { checkUnansweredTransfers, type NegativeBalance, reportOverdrawnReplicas } from './overdraft.js';
import { createExpectedFromRequests } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';

/**
 * Checks a bank whose replicas say which writes they reflect. Each balance must equal the initial balance plus exactly
 * those writes.
 *
 * The branch that accepts a withdrawal checks the funds against its own replica. Several branches that each decide
 * correctly can therefore overdraw the account together. The protocol allows this, so it is a violation only if
 * `isStrict` is set. O(writes log writes + observed balances x nodes).
 */
export function checkWriteSetBank(bank: MoneyContext, isStrict: boolean): void {
  const { history, counts } = bank;
  const writeIndex = indexWrites(history);
  counts.transfers = writeIndex.count;
  const negative: NegativeBalance[] = checkApplyEvents(bank);
  for (const observed of observedBalancesOf(history)) {
    const { node, account, balance, row } = observed;
    const set = parseWriteSet(history, observed);
    if (set === undefined) {
      bank.unjudged('balance', 'unsupported', `${node} returned a balance without a valid write set (event ${row})`);
      continue;
    }
    if (observed.source === 'made') checkOwnWrite(bank, observed, set);
    // In the final read, the version is the number of writes that the balance reflects.
    const size = sum(set.upTo) + (set.extra?.length ?? 0);
    const version = Number.isNaN(observed.version) || observed.version === size ? undefined : size;
    // `version` is set only if the reply's is wrong. That can be reported even if an unknown write hides the right balance.
    const expected = writeIndex.balanceOf(set, account) ?? (version === undefined ? undefined : balance);
    if (expected === undefined) {
      const why = `${node}'s balance includes a write that no result or local event describes (event ${row})`;
      bank.unjudged('balance', 'ambiguous', why);
      checkTransferDecision(bank, observed.source, observed);
    } else {
      bank.count('balances');
      const changes = () => writeIndex.changesNear(set, account);
      checkObservedBalance(bank, observed, {
        balance: expected,
        version,
        basis: 'the writes in its write set',
        changes,
      });
      if (balance < 0) negative.push(observed);
    }
  }
  checkFinalBalances(bank);
  checkFinalTotals(bank);
  checkFreshness(bank);
  reportOverdrawnReplicas(bank, negative, isStrict);
}

/**
 * Checks that the write set in a write's result contains that write. Other rules cover nodes that report their
 * postings.
 */
function checkOwnWrite(bank: MoneyContext, { node, tx, row }: ObservedBalance, set: ObservedWriteSet): void {
  const { write, applied } = bank.requests.get(tx) ?? {};
  if (applied !== row || !Array.isArray(write) || reportedPostingsOf(bank.history).reporting.has(node)) return;
  const stream = writeStreamsOf(bank.history).get(write[0]);
  if (stream === undefined || writeSetContains(set, stream, write[1])) return;
  bank.report('balance', [node], () => [
    `${node} acknowledged ${bank.formatTransfer(tx)} as write ${write[0]}:${write[1]}, but the write set in the same reply does not contain it.`,
    step(`${node} acknowledges ${tx} with a write set that lacks it`, row),
  ]);
}

/**
 * Checks that every branch's final balance includes all applied requests, whatever write set it claims. If all nodes
 * report their postings, other rules check this write by write.
 */
function checkFinalBalances(bank: MoneyContext): void {
  const { history, requests, settledAt } = bank;
  const { reporting } = reportedPostingsOf(history);
  const areChangesKnown = [...requests.values()].every(
    ({ account, change }) => account !== '' && Number.isSafeInteger(change),
  );
  // The other rules ask nothing of the final state after a crash that is not tolerated, but it may have destroyed a deposit.
  const hasLostState = settledAt >= 0 && firstUntoleratedCrash(history) >= 0;
  const isLeftToOthers =
    whyNoFinalState(history) !== undefined || history.header.nodes.every((node) => reporting.has(node));
  if (!areChangesKnown || (isLeftToOthers && !hasLostState)) return;
  const expectedFor = createExpectedFromRequests(bank);
  const retries = findRetriesAtOtherNodes(bank);
  const wrong = new Map<
    string,
    { account: string; balance: number; expected: ExpectedBalance; by: { node: string; row: number }[] }
  >();
  for (const { node, accounts } of finalReadsOf(history).dumps) {
    for (const [account, { balance, row }] of accounts) {
      if (row < settledAt || bank.reportedKeys.has(`balance ${node} ${account}`)) continue;
      const expected = expectedFor({ node, account });
      const uncertain = [
        ...(expected.uncertain ?? []),
        ...retries.map((request) => balanceChangeOf(request, account)!),
      ];
      if (hasSubsetSum(balance - expected.balance, uncertain) !== false) continue;
      bank.suspects.add(node);
      wrong
        .getOrInsertComputed(`${account} ${balance}`, () => ({
          account,
          balance,
          expected: { ...expected, uncertain },
          by: [],
        }))
        .by.push({
          node,
          row,
        });
    }
  }
  for (const { account, balance, expected, by } of wrong.values())
    bank.lazyViolation('balance', () => [
      `the final read of ${by.map(({ node }) => node).join(', ')} returned balance ${balance} for account ${bank.formatAccount(account)}. Expected ${formatExpectedRange(expected)}, based on the acknowledged transfers.`,
      ...by.map(({ node, row }) =>
        step(`${node} returns balance ${balance} for account ${bank.formatAccount(account)}`, row),
      ),
    ]);
  if (retries.length === 0) checkUnansweredTransfers(bank);
}

function formatExpectedRange({ balance, uncertain = [] }: ExpectedBalance): string {
  const min = balance + sum(uncertain.filter((change) => change < 0));
  const max = balance + sum(uncertain.filter((change) => change > 0));
  return min === max ? `${balance}` : `a balance between ${min} and ${max}`;
}

/**
 * Lists a request once for each other branch at which it was retried. That branch may have applied it a second time.
 */
function findRetriesAtOtherNodes({ history, requests }: MoneyContext): TransferRequest[] {
  const { count, isRepeated, isHarness, at, args } = clientOperationsOf(history);
  const known = new Set<string>();
  const retries: TransferRequest[] = [];
  for (let i = 0; i < count; i++) {
    const request = isRepeated[i] === 1 && !isHarness(i) ? requests.get(String(args(i).tx)) : undefined;
    if (request === undefined) continue;
    const node = history.participants[at[i]];
    if (node !== history.body(request.row).at && addIfAbsent(known, `${request.tx} ${node}`)) retries.push(request);
  }
  return retries;
}

/**
 * Checks the balance that a node reports after each write that it applies. After a restart the starting balance is
 * unknown, so only differences are checked. Returns the balances that another node's write took below zero.
 */
function checkApplyEvents(bank: MoneyContext): NegativeBalance[] {
  const { history, requests } = bank;
  const { accounts } = history.header;
  const applied = history.processes.map(() => new Set<string>());
  const held = history.processes.map(({ life }) => new Map(life === 1 ? Object.entries(accounts) : []));
  const negative: NegativeBalance[] = [];
  for (const posting of reportedPostingsOf(history).all) {
    const { node, process, account, by, tx, balance } = posting;
    if (Number.isNaN(balance)) continue;
    bank.count('balances');
    const before = held[process].get(account);
    held[process].set(account, balance);
    const change = addIfAbsent(applied[process], postingKeyOf(posting))
      ? (requests.get(tx)?.change ?? posting.change)
      : 0;
    if (before !== undefined && before + change !== balance)
      checkObservedBalance(
        bank,
        { ...posting, source: 'event' },
        { balance: before + change, basis: 'the writes it applied', changes: () => [posting] },
      );
    else if (by === node) checkTransferDecision(bank, 'made', posting);
    if (balance < 0 && by !== node) negative.push(posting);
  }
  return negative;
}

/** A write, identified by the stream of the node that accepted it and its sequence number there. */
interface Write extends BalanceChange {
  stream: number;
  seq: number;
  account: string;
}

/** Indexes all writes of a run, from client results and from postings. */
function indexWrites(history: History) {
  const { nodes, accounts } = history.header;
  const requests = transferRequestsOf(history);
  const byStream = nodes.map(() => new Map<number, Write>());
  const add = (by: unknown, seq: unknown, { tx, account, change, row }: BalanceChange & { account: string }) => {
    const stream = writeStreamsOf(history).get(by);
    if (stream !== undefined && isSequenceNumber(seq))
      byStream[stream].getOrInsertComputed(seq, () => ({ stream, seq, tx, account, change, row }));
  };
  // The client's request takes precedence over postings, so a branch that alters the amount gets a wrong balance.
  for (const { tx, account, change, write, applied } of requests.values())
    if (Array.isArray(write) && change !== undefined) add(write[0], write[1], { tx, account, change, row: applied! });
  for (const { by, seq, tx, account, change, row } of reportedPostingsOf(history).all)
    add(by, seq, { tx, account, change: requests.get(tx)?.change ?? change, row });
  const writes = byStream.map((known) => [...known.values()].sort((a, b) => a.seq - b.seq));
  /** For each stream and account: the sequence numbers of its writes, and their prefix sums. */
  const sums = writes.map((stream) => {
    const byAccount = new Map<string, { seqs: number[]; sums: number[] }>();
    for (const { account, seq, change } of stream) {
      const known = byAccount.getOrInsertComputed(account, () => ({ seqs: [], sums: [0] }));
      known.seqs.push(seq);
      known.sums.push(known.sums.at(-1)! + change);
    }
    return byAccount;
  });

  return {
    count: writes.flat().length,
    /** Returns the account's balance after a set of writes, or undefined if the set contains an unknown write. */
    balanceOf(set: ObservedWriteSet, account: string): number | undefined {
      let balance = accounts[account] ?? 0;
      for (const [stream, upTo] of set.upTo.entries()) {
        // Sequence numbers have no gaps, so the prefix is fully known exactly if its last write is at this index.
        if (upTo > 0 && writes[stream][upTo - 1]?.seq !== upTo) return undefined;
        const known = sums[stream].get(account);
        if (known !== undefined) balance += known.sums[firstAbove(known.seqs, upTo)];
      }
      for (const { stream, seq } of (set.extra ?? []).map(unpackWriteId)) {
        const write = byStream[stream].get(seq);
        if (write === undefined) return undefined;
        if (write.account === account) balance += write.change;
      }
      return balance;
    },
    /** Returns the latest writes in the set and the next ones outside it, as possible causes of a wrong balance. */
    changesNear: (set: ObservedWriteSet, account: string): BalanceChange[] =>
      writes.flatMap((list, stream) =>
        list
          .slice(Math.max(0, set.upTo[stream] - CAUSE_SEARCH_WINDOW), set.upTo[stream] + CAUSE_SEARCH_WINDOW)
          .filter((write) => write.account === account)
          .map((write) => ({ ...write, isExcluded: !writeSetContains(set, stream, write.seq) })),
      ),
  };
}

/** How many writes on each side of a prefix's end are considered as the cause of a wrong balance. */
const CAUSE_SEARCH_WINDOW = 1000;
