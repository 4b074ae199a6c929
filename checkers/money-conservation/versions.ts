import type { History } from '../../src/history/history.js';
import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { isAlive, nodeAt, runMilestonesOf } from '../analysis/incarnations.js';
import { type ObservedBalance, observedBalancesOf } from '../analysis/observed-balances.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { clientOperationsOf } from '../analysis/operations.js';
import type { AccountMove } from '../analysis/ownership.js';
import { type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { clientResultsOf } from '../analysis/replies.js';
import { step, withCause } from '../core/findings.js';
import { whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import { explainStuckTransaction } from '../diagnosis/stuck-transaction.js';
import { checkObservedBalance, formatBalanceSource, reportWrongBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkTransferIsValid } from './decision.js';
import { checkFreshness } from './freshness.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkStaleRefusals } from './refusal.js';
import { checkSilentNodes } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';
import { checkTransferTraces } from './transfer-traces.js';

/** Rules that nothing can be said about where what nodes report cannot be read. */
const RULES_NEEDING_POSTINGS = ['impossible-transfer', 'overdraft', 'balance', 'refusal', 'total'];

/** Banks whose accounts go from version to version, in ledgers, with messages, or from one group of nodes to another. */
export function checkVersionedBank(bank: MoneyContext): void {
  const { history } = bank;
  const { transit, postings, hashChain } = history.header.spec;
  const { malformed } = reportedPostingsOf(history);
  if (malformed >= 0) {
    const fields = postings === undefined ? '' : ': texts "tx" and "account", whole numbers "change" and "version"';
    const what = hashChain === undefined ? `change${fields}` : 'block';
    const why = `event ${malformed} of ${nodeAt(history, malformed)} does not have the fields of a ${what}`;
    bank.unjudged(RULES_NEEDING_POSTINGS, 'unsupported', why);
  }
  checkVersions(bank);
  checkFreshness(bank);
  checkRequestedAccount(bank);
  checkPreviousVersions(bank);
  if (transit !== undefined || postings !== undefined) checkTransferTraces(bank);
  if (transit === undefined) checkStaleRefusals(bank);
  checkFinalTotals(bank);
}

/**
 * Each node's copy is followed as its events tell it, in a ledger or one account at a time, and whatever it then says of
 * an account must be what they make of it. Accounting is by transfer, not by totals: two errors that cancel each other in
 * a sum do not cancel here. Where there are groups, an operation may have asked any of their nodes, and may be told of a
 * change that another group is committed to and has not made yet: its result is held to all that the group has reported by
 * the end. O(postings + tellings).
 */
function checkVersions(bank: MoneyContext): void {
  const { history, ownership } = bank;
  const { transit } = history.header.spec;
  const { all, reporting } = reportedPostingsOf(history);
  const groups = history.header.groups === undefined ? [] : ownership.names;
  const replicas = createReplicas(history, [...history.header.nodes, ...groups]);
  // Who never came to rest had all the time that it may take, unless too many of its nodes were down.
  const { unsettled } = runMilestonesOf(history);
  const timedOut = unsettled >= 0 && history.why(unsettled) === '';
  const whyUnchecked = (timedOut ? undefined : whyNoFinalState(history)) ?? whyNoQuorum(history);
  const silent: ObservedBalance[] = [];
  const checkObservation = (observed: ObservedBalance) => {
    const { node, account, version } = observed;
    const replica = replicas.get(node)!;
    const group = groups.indexOf(node);
    const isNotYetPosted = group >= 0 && version >= replica.versionsOf(account).length;
    if (!(ownership.nodes[group] ?? [node]).some((member) => reporting.has(member))) silent.push(observed);
    else if (isNotYetPosted && whyUnchecked !== undefined) bank.unjudged('balance', ...whyUnchecked);
    else if (isNotYetPosted && observed.source === 'made' && !postedKeysOf(history).has(`${observed.tx} ${account}`))
      reportNeverApplied(bank, observed);
    else checkAgainstReplica(bank, replica, observed);
  };
  const results = observedBalancesOf(history).map((observed) => {
    const group = observed.source === 'dump' ? undefined : groups[ownership.ofAccount(observed.account)];
    return group === undefined ? observed : { ...observed, node: group };
  });
  const timeOf = ({ node, row }: ObservedBalance) => (groups.includes(node) ? history.length : row);
  // Of the half that a node tells nobody can say what it then held.
  const changes = all.filter(({ node }) => transit === undefined || reporting.has(node));
  const timeline = [
    ...ownership.moves.map((move) => ({ row: move.row, act: () => moveAccount(bank, replicas, move) })),
    ...results.map((observed) => ({ row: timeOf(observed), act: () => checkObservation(observed) })),
  ];
  let next = 0;
  for (const { row, act } of timeline.sort((a, b) => a.row - b.row)) {
    // Of one row: what is done, and then what is said.
    while (changes[next]?.row <= row) applyPosting(bank, replicas, changes[next++]);
    act();
  }
  for (const posting of changes.slice(next)) applyPosting(bank, replicas, posting);
  if (silent.length > 0) checkSilentNodes(bank, results, silent);
}

/** Transactions, each with an account that some node has changed for it. */
const postedKeysOf = oncePerHistory(
  (history) => new Set(reportedPostingsOf(history).all.map(({ tx, account }) => `${tx} ${account}`)),
);

/** A client was told of a version that no node of the group ever came to. */
function reportNeverApplied(bank: MoneyContext, observed: ObservedBalance): void {
  const { node: group, account, balance, tx, row } = observed;
  bank.count('balances');
  reportWrongBalance(bank, observed, () =>
    withCause(
      explainStuckTransaction(bank.history, tx),
      `${formatBalanceSource(bank, observed)} that ${bank.formatTransfer(tx)} was done and left ${balance} in account ${account}, but ${group} never made that change`,
      step('what the client was told', row),
    ),
  );
}

/** Whoever asks for an account is told of that one: the one that he names, or else the account of the node asked. */
function checkRequestedAccount(bank: MoneyContext): void {
  const { history } = bank;
  const operations = clientOperationsOf(history);
  for (const { operation, row, node, result } of clientResultsOf(history)) {
    if (operations.isHarness(operation) || typeof result.balance !== 'number') continue;
    const { account, from, to, at } = operations.args(operation);
    const expected = String(account ?? (to === undefined ? at : (from ?? at)));
    if (!Object.hasOwn(history.header.accounts, expected) || [expected, undefined].includes(result.account as string))
      continue;
    if (!addIfAbsent(bank.told, `asked ${node} ${expected}`)) continue;
    bank.report('balance', [node], () => [
      `${operations.client(operation)} asked ${node} for account ${expected}, and was told of ${result.account}`,
      step('the client asked', operations.invoke[operation]),
      step(`it was told what ${result.account} held`, row),
    ]);
  }
}

/** A change makes the next version of the one that it says it found. */
function checkPreviousVersions(bank: MoneyContext): void {
  for (const { row, node, result } of clientResultsOf(bank.history)) {
    const request = result.result === 'applied' ? bank.requests.get(String(result.tx)) : undefined;
    // Whether who pays himself makes a version is the bank's affair.
    if (request === undefined || request.account === request.to) continue;
    for (const leg of Array.isArray(result.legs) ? result.legs : [result]) {
      const { account, previous, version } = leg ?? {};
      if (!Number.isInteger(previous) || !Number.isInteger(version) || previous === version - 1) continue;
      if (bank.suspects.has(node) || !addIfAbsent(bank.told, `previous ${account}`)) continue;
      bank.report('balance', [], () => [
        `a client was told that ${bank.formatTransfer(request.tx)} made version ${version} of account ${account} out of version ${previous}`,
        step('what the client was told', row),
      ]);
    }
  }
}

/** One version of an account, as a copy of it held it; version 0 is the start. */
interface Version {
  balance: number;
  change: number;
  tx: string;
  /** Row that tells of it, and the process that did; -1 for the start. */
  row: number;
  process: number;
  /** Of the block that made it: its height; else NaN. */
  height: number;
}

/** One node's copies of accounts, as its own events tell them. */
interface Replica {
  versionsOf(account: string): Version[];
  accounts: Map<string, Version[]>;
  /** Where the node has a ledger: its blocks, from height 1 on. */
  ledger: { tx: string; row: number }[];
  /** Not all of its changes are known. */
  hasGap: boolean;
  /** By account: the version at which the node last told what its events make of it. */
  lastCorrect: Map<string, number>;
}

/** By node and by group, which has what most of its nodes have. */
type Replicas = ReadonlyMap<string, Replica>;

function createReplicas({ header }: History, names: readonly string[]): Replicas {
  const start = { change: 0, tx: '', row: -1, process: -1, height: Number.NaN };
  return new Map(
    names.map((name) => {
      const accounts = new Map<string, Version[]>();
      // An account that there is not began with nothing.
      const versionsOf = (account: string) =>
        getOrCreate(accounts, account, () => [{ ...start, balance: header.accounts[account] ?? 0 }]);
      return [name, { versionsOf, accounts, ledger: [], hasGap: false, lastCorrect: new Map() }];
    }),
  );
}

/** Carries out what a node reports. */
function applyPosting(bank: MoneyContext, replicas: Replicas, posting: ReportedPosting): void {
  const { node, account, version, balance, tx } = posting;
  const { groups, spec } = bank.history.header;
  const replica = replicas.get(node)!;
  if (spec.hashChain !== undefined) applyBlock(bank, replica, posting);
  else if (!replica.hasGap) applyVersion(bank, replica, posting);
  if (groups === undefined) return;
  const versions = replicas.get(bank.ownership.names[bank.ownership.ofNode(node)])!.versionsOf(account);
  if (version === versions.length && majorityChanges(bank.history).get(`${account} ${version}`) === tx)
    appendVersion(versions, posting, balance);
}

/** By account and version: the transaction that most nodes report to have made it, for one of them may be wrong. */
const majorityChanges = oncePerHistory((history): ReadonlyMap<string, string> => {
  const reporters = new Map<string, Set<string>>();
  const agreed = new Map<string, string>();
  for (const { node, account, version, tx } of reportedPostingsOf(history).all) {
    const key = `${account} ${version}`;
    const nodes = getOrCreate(reporters, `${key} ${tx}`, () => new Set<string>()).add(node);
    const others = reporters.get(`${key} ${getOrCreate(agreed, key, () => tx)}`)!;
    if (nodes.size > others.size) agreed.set(key, tx);
  }
  return agreed;
});

/** One account's part of a block, which tells no balance. */
function applyBlock(bank: MoneyContext, replica: Replica, posting: ReportedPosting): void {
  if (!reserveHeight(bank, replica, posting)) return;
  const versions = replica.versionsOf(posting.account);
  if (posting.isDebit) bank.count('transfers');
  checkDebit(bank, posting, versions.at(-1)!);
  appendVersion(versions, posting, versions.at(-1)!.balance + posting.change);
}

/**
 * Makes room for a posting that is part of a block. False where the node has the block already (a later life learns it
 * again), or where blocks before it are missing. A block at a height that is taken replaces what stood there and above.
 */
function reserveHeight(bank: MoneyContext, replica: Replica, { node, seq: height, tx, row }: ReportedPosting): boolean {
  const { ledger, accounts } = replica;
  const known = ledger[height - 1];
  if (known?.row === row) return true;
  if (known?.tx === tx) return false;
  if (height > ledger.length + 1 || height < 1) {
    replica.hasGap = true;
    bank.unjudged('balance', 'incomplete-history', `the ledger of ${node} has a gap before event ${row}`);
    return false;
  }
  if (known !== undefined)
    for (const versions of accounts.values()) while (versions.at(-1)!.height >= height) versions.pop();
  ledger.length = height - 1;
  ledger.push({ tx, row });
  return true;
}

/** A change of one account, which tells the version that it makes, and the balance. */
function applyVersion(bank: MoneyContext, replica: Replica, posting: ReportedPosting): void {
  const { node, process, row, tx, account, change, version, balance } = posting;
  const isOwn = bank.history.header.spec.transit === undefined || account === node;
  if (!isOwn || Number.isNaN(version) || Number.isNaN(balance)) {
    // What it made of the account nobody knows, and so with all that comes after it.
    replica.hasGap = true;
    const why = `event ${row} of ${node} does not tell its account, version and balance`;
    return bank.unjudged('balance', 'unsupported', why);
  }
  const versions = replica.versionsOf(account);
  // A later life learns again what it had lost.
  if (versions[version]?.tx === tx && versions[version].process !== process) return;
  const expected = { balance: versions.at(-1)!.balance + change, version: versions.length };
  if (balance !== expected.balance || version !== expected.version)
    checkObservedBalance(
      bank,
      { ...posting, source: 'event' },
      { ...expected, basis: 'its transfers', changes: () => [posting] },
    );
  checkDebit(bank, posting, { balance: balance - change, row: versions.at(-1)!.row });
  if (version >= versions.length) appendVersion(versions, posting, balance);
}

function checkDebit(
  bank: MoneyContext,
  posting: ReportedPosting,
  { balance, row }: Pick<Version, 'balance' | 'row'>,
): void {
  const { isDebit: pays, account, counterparty: other, amount } = posting;
  if (!pays || !checkTransferIsValid(bank, posting, other) || account === other || balance >= amount) return;
  checkSufficientFunds(bank, { ...posting, min: balance, max: balance, before: row });
}

/** A version that was told wrongly is gone on from: one mistake is told once. */
function appendVersion(versions: Version[], { change, tx, row, process, seq }: ReportedPosting, balance: number): void {
  versions.push({ balance, change, tx, row, process, height: seq });
}

/** Who takes an account over has it as the group that held it. */
function moveAccount({ ownership }: MoneyContext, replicas: Replicas, { account, from, to }: AccountMove): void {
  const versions = replicas.get(ownership.names[from])!.versionsOf(account);
  for (const name of [ownership.names[to], ...ownership.nodes[to]])
    replicas.get(name)!.accounts.set(account, [...versions]);
}

/** Compares what a node tells of an account with what it has reported of it. */
function checkAgainstReplica(bank: MoneyContext, replica: Replica, observed: ObservedBalance): void {
  const { account, version, source, tx, row } = observed;
  if (replica.hasGap || Number.isNaN(version)) return;
  bank.count('balances');
  const versions = replica.versionsOf(account);
  const newest = versions.length - 1;
  // What it tells at rest is what it holds just then; before, it tells nothing older than when it was asked.
  const isFinal = source === 'dump' && bank.settledAt >= 0 && row > bank.settledAt;
  const isKnown = (one: Version) =>
    one.process < 0 || (one.row < observed.requestedAt && isAlive(bank.history, one.process, row));
  const oldest = isFinal ? newest : bank.history.header.groups === undefined ? versions.findLastIndex(isKnown) : 0;
  const at = Math.min(Math.max(version, oldest), newest);
  const since = Math.min(replica.lastCorrect.get(account) ?? 0, Math.max(version, 0)) + 1;
  const changes = () => versions.slice(since, at + 1);
  const { balance, tx: createdBy, row: createdAt } = versions[at];
  if (!checkObservedBalance(bank, observed, { balance, version: at, basis: 'its transfers', changes })) return;
  replica.lastCorrect.set(account, version);
  if (source !== 'made' || createdBy === tx || !addIfAbsent(bank.told, `made ${tx} ${account}`)) return;
  bank.report('balance', [], () => [
    `${formatBalanceSource(bank, observed)} that transfer ${tx} made version ${version} of ${account}, which ${createdBy || 'no transfer'} made`,
    step(`version ${version} of ${account} was made here`, createdAt),
    step('what the client was told', row),
  ]);
}
