/**
 * In these banks, each change to an account creates its next version. A node reports the change in a local event, called a posting.
 * Replaying the postings gives the balance of every version, with which any returned balance can be compared:
 *
 *     version 0: balance 10     version 1: t1 debits 3, balance 7     version 2: t2 credits 5, balance 12
 *
 * A read that returns version 1 must then have balance 7. A node that reports no postings is silent, and silent-nodes.ts checks it.
 * The `source` of a balance is `made` in the result of an applied transfer, `event` in a posting, and `dump` in the final read.
 */

import type { History } from '../../src/history/history.js';
import { addIfAbsent } from '../../src/support/collections.js';
import { step, withCause } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { explainStuckTransaction } from '../diagnosis/stuck-transaction.js';
import { type ObservedBalance, observedBalancesOf } from '../evidence/bank/observed-balances.js';
import { type ReportedPosting, reportedPostingsOf } from '../evidence/bank/postings.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { clientResultsOf } from '../evidence/calls/replies.js';
import { isAlive, nodeAt } from '../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../evidence/faults/preconditions.js';
import type { AccountMove } from '../evidence/replicas/ownership.js';
import { checkObservedBalance, formatBalanceSource, reportWrongBalance, skipUnversionedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkTransferIsValid } from './decision.js';
import { checkFreshness } from './freshness.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkStaleRefusals } from './refusal.js';
import { checkSilentNodes } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';
import { checkTransferTraces } from './transfer-traces.js';

/** Rules that cannot be checked if a posting is malformed. */
const RULES_NEEDING_POSTINGS = ['impossible-transfer', 'overdraft', 'balance', 'refusal', 'total'];

/**
 * Checks a bank whose accounts have versions: one that keeps a ledger, sends money in messages, or runs in clusters.
 */
export function checkVersionedBank(bank: MoneyContext): void {
  const { history } = bank;
  const { transit, postings, hashChain } = history.header.spec;
  const { malformed } = reportedPostingsOf(history);
  if (malformed >= 0) {
    const fields =
      postings === undefined ? '' : ': it needs the strings "tx" and "account" and the integers "change" and "version"';
    const what = hashChain === undefined ? `account change${fields}` : 'block';
    const why = `event ${malformed} from ${nodeAt(history, malformed)} is not a valid ${what}`;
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
 * Rebuilds each node's replica from its postings, and checks every balance that the node returns against it. The
 * accounting is per transfer, so two errors that would cancel out in a total are both found.
 *
 * With clusters, any node may have answered a client, and the result may include a change that another cluster has
 * committed but not yet applied. Results are therefore checked against everything that the owning cluster reports by
 * the end of the history. O(postings + observed balances).
 */
function checkVersions(bank: MoneyContext): void {
  const { history, ownership } = bank;
  const { transit } = history.header.spec;
  const { all, reporting } = reportedPostingsOf(history);
  const groups = history.header.groups === undefined ? [] : ownership.names;
  const replicas = createReplicas(history, [...history.header.nodes, ...groups]);
  const whyUnchecked = whyNoFinalState(history) ?? whyNoQuorum(history);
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
  const clusterOf = ({ source, account }: ObservedBalance) =>
    source === 'dump' ? undefined : groups[ownership.ofAccount(account)];
  const attributeToCluster = (observed: ObservedBalance) => {
    const group = clusterOf(observed);
    return group === undefined ? observed : { ...observed, node: group };
  };
  const results = observedBalancesOf(history);
  // If a node reports only its debits or only its credits, its balances cannot be rebuilt.
  const changes = transit === undefined ? all : all.filter(({ node }) => reporting.has(node));
  let next = 0;
  const applyPostingsUpTo = (row: number) => {
    while (changes[next]?.row <= row) applyPosting(bank, replicas, changes[next++]);
  };
  const timeline = [
    // The event that reveals an unreported move may be the new owner's first posting, so the move goes before it.
    ...ownership.moves.map((move) => ({ row: move.row - 0.5, move })),
    ...results.filter((observed) => clusterOf(observed) === undefined),
  ];
  for (const item of timeline.sort((a, b) => a.row - b.row)) {
    // If one event holds both a posting and a balance, apply the posting first.
    applyPostingsUpTo(item.row);
    if ('move' in item) moveAccount(bank, replicas, item.move);
    else checkObservation(item);
  }
  applyPostingsUpTo(history.length);
  for (const observed of results) if (clusterOf(observed) !== undefined) checkObservation(attributeToCluster(observed));
  if (silent.length > 0) checkSilentNodes(bank, results.map(attributeToCluster), silent);
}

/** The keys `TX ACCOUNT` of all postings. */
const postedKeysOf = oncePerHistory(
  (history) => new Set(reportedPostingsOf(history).all.map(({ tx, account }) => `${tx} ${account}`)),
);

/** Reports a result with a version that no node of the owning cluster ever reached. */
function reportNeverApplied(bank: MoneyContext, observed: ObservedBalance): void {
  const { node: group, account, balance, tx, row } = observed;
  bank.count('balances');
  reportWrongBalance(bank, observed, () =>
    withCause(
      explainStuckTransaction(bank.history, tx),
      `${bank.formatTransfer(tx)} was acknowledged with balance ${balance} for account ${bank.formatAccount(account)}, but ${group} never applied that change.`,
      step(`${tx} is acknowledged with balance ${balance} for account ${bank.formatAccount(account)}`, row),
    ),
  );
}

/**
 * Checks that a result is for the requested account. A request that names none is for the account of the node it went
 * to.
 */
function checkRequestedAccount(bank: MoneyContext): void {
  const { history } = bank;
  const operations = clientOperationsOf(history);
  for (const { operation, row, node, result } of clientResultsOf(history)) {
    if (operations.isHarness(operation) || typeof result.balance !== 'number') continue;
    const { account, from, to, at } = operations.args(operation);
    const expected = String(account ?? (to === undefined ? at : (from ?? at)));
    if (!Object.hasOwn(history.header.accounts, expected) || [expected, undefined].includes(result.account as string))
      continue;
    if (!addIfAbsent(bank.reportedKeys, `asked ${node} ${expected}`)) continue;
    bank.report('balance', [node], () => [
      `${operations.client(operation)} asked ${node} for account ${bank.formatAccount(expected)}, but got the balance of account ${bank.formatAccount(result.account)}.`,
      step(
        `${operations.client(operation)} asks for account ${bank.formatAccount(expected)}`,
        operations.invoke[operation],
      ),
      step(`${node} returns the balance of account ${bank.formatAccount(result.account)}`, row),
    ]);
  }
}

/** Checks that each result's `version` is one more than its `previous`. */
function checkPreviousVersions(bank: MoneyContext): void {
  for (const { row, node, result } of clientResultsOf(bank.history)) {
    const request = result.result === 'applied' ? bank.requests.get(String(result.tx)) : undefined;
    // A system may or may not create a version for a transfer from an account to itself.
    if (request === undefined || request.account === request.to) continue;
    for (const leg of Array.isArray(result.legs) ? result.legs : [result]) {
      const { account, previous, version } = leg ?? {};
      if (!Number.isInteger(previous) || !Number.isInteger(version) || previous === version - 1) continue;
      if (bank.suspects.has(node) || !addIfAbsent(bank.reportedKeys, `previous ${account}`)) continue;
      bank.report('balance', [], () => [
        `the result of ${bank.formatTransfer(request.tx)} takes account ${bank.formatAccount(account)} from version ${previous} to version ${version}. Expected consecutive versions.`,
        step(`${request.tx} returns version ${version} and previous version ${previous}`, row),
      ]);
    }
  }
}

/** One version of an account in a replica. Version 0 is the initial state. */
interface Version {
  balance: number;
  change: number;
  tx: string;
  /** The event and the process that reported the version. Both are -1 for version 0. */
  row: number;
  process: number;
  /** The height of the block that created the version, or NaN. */
  seq: number;
}

/** A node's replica of the accounts, rebuilt from its postings. */
interface Replica {
  versionsOf(account: string): Version[];
  accounts: Map<string, Version[]>;
  /** The node's blocks, starting at height 1. Empty if the system has no ledger. */
  ledger: { tx: string; row: number }[];
  /** True if some of the node's changes are unknown. */
  hasGap: boolean;
  /** For each account: the version of the last correct balance that the node returned. */
  lastCorrect: Map<string, number>;
}

/** Replicas by node name and by cluster name. A cluster's replica holds what most of its nodes report. */
type Replicas = ReadonlyMap<string, Replica>;

function createReplicas({ header }: History, names: readonly string[]): Replicas {
  const start = { change: 0, tx: '', row: -1, process: -1, seq: Number.NaN };
  return new Map(
    names.map((name) => {
      const accounts = new Map<string, Version[]>();
      // An unknown account starts at zero.
      const versionsOf = (account: string) =>
        accounts.getOrInsertComputed(account, () => [{ balance: header.accounts[account] ?? 0, ...start }]);
      return [name, { versionsOf, accounts, ledger: [], hasGap: false, lastCorrect: new Map() }];
    }),
  );
}

/** Applies a posting to the node's replica and to its cluster's. */
function applyPosting(bank: MoneyContext, replicas: Replicas, posting: ReportedPosting): void {
  const { node, account, version, balance, tx } = posting;
  const { groups, spec } = bank.history.header;
  const replica = replicas.get(node)!;
  if (spec.hashChain !== undefined) applyBlock(bank, replica, posting);
  else if (!replica.hasGap) applyVersion(bank, replica, posting);
  if (groups === undefined) return;
  const versions = replicas.get(bank.ownership.names[bank.ownership.ofNode(node)])!.versionsOf(account);
  if (version === versions.length && majorityChanges(bank.history).get(account)![version] === tx)
    appendVersion(versions, posting, balance);
}

/** Maps each account and version to the transaction that most nodes report for it. A single node may be wrong. */
const majorityChanges = oncePerHistory((history): ReadonlyMap<string, readonly string[]> => {
  const byAccount = Map.groupBy(reportedPostingsOf(history).all, ({ account }) => account);
  return new Map(Array.from(byAccount, ([account, postings]) => [account, findMajorityChanges(postings)]));
});

function findMajorityChanges(postings: readonly ReportedPosting[]): string[] {
  const reporters = new Map<string, Set<string>>();
  const agreed: string[] = [];
  for (const { node, version, tx } of postings) {
    const nodes = reporters.getOrInsertComputed(`${version} ${tx}`, () => new Set<string>()).add(node);
    const others = reporters.get(`${version} ${(agreed[version] ??= tx)}`)!;
    if (nodes.size > others.size) agreed[version] = tx;
  }
  return agreed;
}

/** Applies one account's side of a block. Blocks carry no balance, so it is computed. */
function applyBlock(bank: MoneyContext, replica: Replica, posting: ReportedPosting): void {
  if (!reserveHeight(bank, replica, posting)) return;
  const versions = replica.versionsOf(posting.account);
  if (posting.isDebit) bank.count('transfers');
  checkDebit(bank, posting, versions.at(-1)!);
  appendVersion(versions, posting, versions.at(-1)!.balance + posting.change);
}

/**
 * Records a posting's block in the ledger. Returns false if the node already has the block, as when it learns it again
 * after a restart, or if earlier blocks are missing. A block at an occupied height replaces that block and all above
 * it.
 */
function reserveHeight(bank: MoneyContext, replica: Replica, { node, seq: height, tx, row }: ReportedPosting): boolean {
  const { ledger, accounts } = replica;
  const known = ledger[height - 1];
  if (known?.row === row) return true;
  if (known?.tx === tx) return false;
  if (height > ledger.length + 1 || height < 1) {
    replica.hasGap = true;
    bank.unjudged('balance', 'incomplete-history', `${node}'s ledger has a gap before event ${row}`);
    return false;
  }
  if (known !== undefined)
    for (const versions of accounts.values()) while (versions.at(-1)!.seq >= height) versions.pop();
  ledger.length = height - 1;
  ledger.push({ tx, row });
  return true;
}

/** Applies a posting that carries the account's new version and balance, and checks both. */
function applyVersion(bank: MoneyContext, replica: Replica, posting: ReportedPosting): void {
  const { node, process, row, tx, account, change, version, balance } = posting;
  const isOwn = bank.history.header.spec.transit === undefined || account === node;
  if (!isOwn || Number.isNaN(version) || Number.isNaN(balance)) {
    // The resulting state is unknown, and so are all later states of this replica.
    replica.hasGap = true;
    const why = `event ${row} from ${node} lacks the node's account, version or balance`;
    return bank.unjudged('balance', 'unsupported', why);
  }
  const versions = replica.versionsOf(account);
  // After a restart, a node may report again the changes that it restores.
  if (versions[version]?.tx === tx && versions[version].process !== process) {
    // A wrong balance would show in the node's final read, but not if the account leaves.
    if (balance === versions[version].balance || bank.ownership.lastMoveOf(account) === undefined) return;
    const known = {
      balance: versions[version].balance,
      version,
      basis: 'the reported transfers',
      changes: () => [posting],
    };
    return void checkObservedBalance(bank, { ...posting, source: 'event' }, known);
  }
  const expected = { balance: versions.at(-1)!.balance + change, version: versions.length };
  if (balance !== expected.balance || version !== expected.version)
    checkObservedBalance(
      bank,
      { ...posting, source: 'event' },
      { ...expected, basis: 'the reported transfers', changes: () => [posting] },
    );
  checkDebit(bank, posting, { balance: balance - change, row: versions.at(-1)!.row });
  if (version >= versions.length) appendVersion(versions, posting, balance);
}

function checkDebit(
  bank: MoneyContext,
  posting: ReportedPosting,
  { balance, row }: Pick<Version, 'balance' | 'row'>,
): void {
  const { isDebit, account, counterparty, amount } = posting;
  if (!isDebit || !checkTransferIsValid(bank, posting, counterparty) || account === counterparty || balance >= amount)
    return;
  checkSufficientFunds(bank, { ...posting, min: balance, max: balance, before: row });
}

/** Later versions build on the reported balance even if it was wrong, so that one error is reported only once. */
function appendVersion(versions: Version[], posting: ReportedPosting, balance: number): void {
  const { change, tx, row, process, seq } = posting;
  // A posting that reports its balance needs no copy.
  versions.push(Object.is(balance, posting.balance) ? posting : { balance, change, tx, row, process, seq });
}

/**
 * Gives the new cluster and its nodes the versions of an account that they lack. No process of theirs reported those, so
 * a lagging node may still report the ones that its cluster created before the account left.
 */
function moveAccount(bank: MoneyContext, replicas: Replicas, { account, from, to }: AccountMove): void {
  const { history, ownership } = bank;
  const source = replicas.get(ownership.names[from]);
  if (source === undefined) return;
  const versions = source.versionsOf(account);
  const { reporting } = reportedPostingsOf(history);
  const isSilent = (group: number) => !ownership.nodes[group].some((node) => reporting.has(node));
  const hasGap = source.hasGap || (isSilent(from) && !isSilent(to));
  if (hasGap)
    bank.unjudged(
      'balance',
      'unsupported',
      `account ${bank.formatAccount(account)} came from a cluster that reports no changes`,
    );
  for (const name of [ownership.names[to], ...ownership.nodes[to]]) {
    const replica = replicas.get(name)!;
    const own = replica.versionsOf(account);
    for (const version of versions.slice(own.length)) own.push({ ...version, process: -1 });
    replica.hasGap ||= hasGap;
  }
}

/** Checks a balance that a node returned against the node's postings. */
function checkAgainstReplica(bank: MoneyContext, replica: Replica, observed: ObservedBalance): void {
  const { account, version, source, tx, row } = observed;
  if (replica.hasGap) return;
  const versions = replica.versionsOf(account);
  const newest = versions.length - 1;
  // The final read must return the newest version. An earlier read must be at least as new as the replica at its
  // request.
  const isFinal = source === 'dump' && bank.settledAt >= 0 && row > bank.settledAt;
  if (Number.isNaN(version) && !isFinal) return skipUnversionedBalance(bank, observed);
  bank.count('balances');
  if (Number.isNaN(version)) {
    const expected = { balance: versions[newest].balance, basis: 'the reported transfers', changes: () => versions };
    return void checkObservedBalance(bank, observed, expected);
  }
  const isKnown = (one: Version) =>
    one.process < 0 || (one.row < observed.requestedAt && isAlive(bank.history, one.process, row));
  const oldest = isFinal ? newest : bank.history.header.groups === undefined ? versions.findLastIndex(isKnown) : 0;
  // A version outside the allowed range is compared with the nearest one inside, and so is reported as wrong.
  const at = Math.min(Math.max(version, oldest), newest);
  // Only the changes after the last correct balance can be the cause of a wrong one.
  const since = Math.min(replica.lastCorrect.get(account) ?? 0, Math.max(version, 0)) + 1;
  const changes = () => versions.slice(since, at + 1);
  const { balance, tx: createdBy, row: createdAt } = versions[at];
  if (!checkObservedBalance(bank, observed, { balance, version: at, basis: 'the reported transfers', changes })) return;
  replica.lastCorrect.set(account, version);
  if (source !== 'made' || createdBy === tx || !addIfAbsent(bank.reportedKeys, `made ${tx} ${account}`)) return;
  bank.report('balance', [], () => [
    `${formatBalanceSource(bank, observed)} version ${version} of account ${bank.formatAccount(account)} for transfer ${tx}, but ${createdBy || 'no transfer'} created that version.`,
    step(`${createdBy} creates version ${version} of account ${bank.formatAccount(account)}`, createdAt),
    step(`${tx} returns version ${version}`, row),
  ]);
}
