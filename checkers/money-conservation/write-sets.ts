import type { History } from '../../src/history/history.js';
import { hasSubsetSum } from '../../src/support/subset-sum.js';
import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { firstAbove, sum } from '../analysis/numbers.js';
import { type ObservedBalance, observedBalancesOf } from '../analysis/observed-balances.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { postingKeyOf, reportedPostingsOf } from '../analysis/postings.js';
import { balanceChangeOf, type TransferRequest, transferRequestsOf } from '../analysis/transfer-requests.js';
import {
  isSequenceNumber,
  type ObservedWriteSet,
  parseWriteSet,
  unpackWriteId,
  writeSetContains,
  writeStreamsOf,
} from '../analysis/write-set.js';
import { step } from '../core/findings.js';
import { whyNoFinalState } from '../core/preconditions.js';
import { type BalanceChange, checkObservedBalance, type ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';
import { checkFreshness } from './freshness.js';
import { checkUnansweredTransfers, type NegativeBalance, reportOverdrawnReplicas } from './overdraft.js';
import { createExpectedFromRequests } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';

/**
 * Replicas that tell which writes they reflect: every balance is the money at the start and the changes of exactly those
 * writes. Whether a withdrawal is covered, the branch decides that accepts it, on what it reflects then; that branches who
 * each decide rightly can together take a replica below zero is the protocol's doing, and a violation only if one asks for
 * it (`isStrict`). O(writes x log + tellings x nodes).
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
      bank.unjudged('balance', 'unsupported', `${node} does not tell which writes a balance reflects: event ${row}`);
      continue;
    }
    if (observed.source === 'made') checkOwnWrite(bank, observed, set);
    // At the end a node tells besides how many writes it reflects.
    const size = sum(set.upTo) + (set.extra?.length ?? 0);
    const version = Number.isNaN(observed.version) || observed.version === size ? undefined : size;
    const expected = writeIndex.balanceOf(set, account) ?? (version === undefined ? undefined : balance);
    if (expected === undefined) {
      const why = `${node} says that its balance reflects a write of which nobody else tells: event ${row}`;
      bank.unjudged('balance', 'ambiguous', why);
      checkTransferDecision(bank, observed.source, observed);
    } else {
      bank.count('balances');
      const changes = () => writeIndex.changesNear(set, account);
      checkObservedBalance(bank, observed, {
        balance: expected,
        version,
        basis: 'the writes that it reflects',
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

/** A write is in the set that its answer tells. Of a node that reports what it applies, other rules say more. */
function checkOwnWrite(bank: MoneyContext, { node, tx, row }: ObservedBalance, set: ObservedWriteSet): void {
  const { write, applied } = bank.requests.get(tx) ?? {};
  if (applied !== row || !Array.isArray(write) || reportedPostingsOf(bank.history).reporting.has(node)) return;
  const stream = writeStreamsOf(bank.history).get(write[0]);
  if (stream === undefined || writeSetContains(set, stream, write[1])) return;
  bank.report('balance', [node], () => [
    `${node} says that ${bank.formatTransfer(tx)} is write ${write.join(' ')}, and does not count that among its writes`,
    step(`what ${node} tells`, row),
  ]);
}

/**
 * At rest every branch holds the money at the start and what was carried out of all that clients asked for, whichever writes it
 * names. Where all report what they apply, other rules say so write by write.
 */
function checkFinalBalances(bank: MoneyContext): void {
  const { history, requests, settledAt } = bank;
  const { reporting } = reportedPostingsOf(history);
  const areChangesKnown = [...requests.values()].every(
    ({ account, change }) => account !== '' && Number.isSafeInteger(change),
  );
  if (
    !areChangesKnown ||
    whyNoFinalState(history) !== undefined ||
    history.header.nodes.every((node) => reporting.has(node))
  )
    return;
  const expectedFor = createExpectedFromRequests(bank);
  const retries = findRetriesAtOtherNodes(bank);
  const wrong = new Map<
    string,
    { account: string; balance: number; expected: ExpectedBalance; by: { node: string; row: number }[] }
  >();
  for (const { node, accounts } of finalReadsOf(history).dumps) {
    for (const [account, { balance, row }] of accounts) {
      if (row < settledAt || bank.told.has(`balance ${node} ${account}`)) continue;
      const expected = expectedFor({ node, account });
      const uncertain = [
        ...(expected.uncertain ?? []),
        ...retries.map((request) => balanceChangeOf(request, account)!),
      ];
      if (hasSubsetSum(balance - expected.balance, uncertain) !== false) continue;
      bank.suspects.add(node);
      getOrCreate(wrong, `${account} ${balance}`, () => ({
        account,
        balance,
        expected: { ...expected, uncertain },
        by: [],
      })).by.push({
        node,
        row,
      });
    }
  }
  for (const { account, balance, expected, by } of wrong.values())
    bank.tell('balance', () => [
      `at the end ${by.map(({ node }) => node).join(', ')} ${by.length > 1 ? 'say' : 'says'} that account ${account} holds ${balance}; the transfers that were said to be done make that ${formatExpectedRange(expected)}`,
      ...by.map(({ node, row }) => step(`${node} says ${balance}`, row)),
    ]);
  if (retries.length === 0) checkUnansweredTransfers(bank);
}

function formatExpectedRange({ balance, uncertain = [] }: ExpectedBalance): string {
  const min = balance + sum(uncertain.filter((change) => change < 0));
  const max = balance + sum(uncertain.filter((change) => change > 0));
  return min === max ? `${balance}` : `something from ${min} to ${max}`;
}

/** Once for each further branch that was asked for the same: it may have carried it out before it heard of the first. */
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

/** What a node holds right after each write that it applies; of a later life only what changes. Where that is below zero. */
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
        { balance: before + change, basis: 'its writes', changes: () => [posting] },
      );
    else if (by === node) checkTransferDecision(bank, 'made', posting);
    if (balance < 0 && by !== node) negative.push(posting);
  }
  return negative;
}

/** A write by its name: the node that accepted it, as the header counts them, and its number there. */
interface Write extends BalanceChange {
  stream: number;
  seq: number;
  account: string;
}

/** Gathers all writes of a run from what nodes report, and from what clients were told of those that nobody reports. */
function indexWrites(history: History) {
  const { nodes, accounts } = history.header;
  const requests = transferRequestsOf(history);
  const byStream = nodes.map(() => new Map<number, Write>());
  const add = (by: unknown, seq: unknown, { tx, account, change, row }: BalanceChange & { account: string }) => {
    const stream = writeStreamsOf(history).get(by);
    if (stream !== undefined && isSequenceNumber(seq))
      getOrCreate(byStream[stream], seq, () => ({ stream, seq, tx, account, change, row }));
  };
  // What the client asked for counts before what a branch makes of it: a branch that alters it has the wrong balance.
  for (const { tx, account, change, write, applied } of requests.values())
    if (Array.isArray(write) && change !== undefined) add(write[0], write[1], { tx, account, change, row: applied! });
  for (const { by, seq, tx, account, change, row } of reportedPostingsOf(history).all)
    add(by, seq, { tx, account, change: requests.get(tx)?.change ?? change, row });
  const writes = byStream.map((known) => [...known.values()].sort((a, b) => a.seq - b.seq));
  /** By stream and account: the numbers of its writes, and what they come to from the first one on. */
  const sums = writes.map((stream) => {
    const byAccount = new Map<string, { seqs: number[]; sums: number[] }>();
    for (const { account, seq, change } of stream) {
      const known = getOrCreate(byAccount, account, () => ({ seqs: [], sums: [0] }));
      known.seqs.push(seq);
      known.sums.push(known.sums.at(-1)! + change);
    }
    return byAccount;
  });

  return {
    count: writes.flat().length,
    /** What a set of writes makes of an account; undefined where some write in it is not known. */
    balanceOf(set: ObservedWriteSet, account: string): number | undefined {
      let balance = accounts[account] ?? 0;
      for (const [stream, upTo] of set.upTo.entries()) {
        // Writes have numbers without gaps: as many are known as there are numbers.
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
    /** The last writes in a set, and the next ones that are not. */
    changesNear: (set: ObservedWriteSet, account: string): BalanceChange[] =>
      writes.flatMap((list, stream) =>
        list
          .slice(Math.max(0, set.upTo[stream] - CAUSE_SEARCH_WINDOW), set.upTo[stream] + CAUSE_SEARCH_WINDOW)
          .filter((write) => write.account === account)
          .map((write) => ({ ...write, isForeign: !writeSetContains(set, stream, write.seq) })),
      ),
  };
}

const CAUSE_SEARCH_WINDOW = 1000;
