/**
 * The harness ends a run by asking each node for a dump, which lists its accounts in pages (`rows`). A dump also lists the changes
 * that the node has prepared but not applied (`held`). Two equations are checked, depending on where the accounts are:
 *
 *     total          every node has all accounts     its balances = the initial total
 *     grand-total    the accounts are spread out     all balances + the money in flight = the initial total
 *
 * Suppose that the bank began with 100, the balances add up to 90, and a transfer of 4 is still in the network. Then 6 is
 * unaccounted for. That is ambiguous if a message with 6 reached a node that may not have consumed it. It is a violation if nothing
 * explains it.
 *
 * `bank.suspects` are the nodes with a reported violation, which would also make their totals wrong.
 */

import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { sum } from '../../src/support/numbers.js';
import { collapseRanges } from '../../src/support/text/collapse-ranges.js';
import { pluralize } from '../../src/support/text/pluralize.js';
import { nameCause, step } from '../base/findings.js';
import type { CoverageFacts } from '../base/verdict.js';
import { hasSubsetSum } from '../engines/sums/subset-sum.js';
import { reportedPostingsOf } from '../evidence/bank/postings.js';
import { committedHeldAmount, transferOutcomesOf } from '../evidence/bank/transfer-outcomes.js';
import { balanceChangeOf } from '../evidence/bank/transfer-requests.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { liveNodesOf } from '../evidence/events/incarnations.js';
import { NOT_SETTLED, whyNoFinalState, whyNoQuorum } from '../evidence/faults/preconditions.js';
import { type FinalDump, finalReadsOf, hasEndedUnsettled } from '../evidence/replicas/final-reads.js';
import type { MoneyContext } from './context.js';
import { type TransferMessage, transferTracesOf } from './transfer-traces.js';

/**
 * Checks that the final balances contain all the money. If every node holds all accounts, each node is checked on its
 * own. Otherwise the balances of all nodes and the money in flight are added up.
 */
export function checkFinalTotals(bank: MoneyContext): void {
  const { transit } = bank.history.header.spec;
  const { dumps } = finalReadsOf(bank.history);
  if (bank.ownership.firstInvalidMove >= 0)
    bank.warn(`event ${bank.ownership.firstInvalidMove} moves an account to a cluster that does not exist`);
  if (dumps.length === 0 && hasDumpMessages(bank.history))
    bank.unjudged(
      'total',
      'unsupported',
      'the history has dump messages, but dumps count only if they are recorded as operations of the client "harness"',
    );
  for (const { node, duplicate } of dumps) {
    if (duplicate === undefined || bank.suspects.has(node)) continue;
    const { account, balances, row } = duplicate;
    const summary = `the final read of ${node} lists account ${bank.formatAccount(account)} twice, with balances ${balances.join(' and ')}.`;
    bank.report('balance', [node], () => [
      summary,
      step(`${node} lists account ${bank.formatAccount(account)} again`, row),
    ]);
  }
  const isSpread = transit !== undefined || bank.ownership.names.length > 1;
  if (isSpread) checkGrandTotal(bank, dumps);
  else checkReplicaTotals(bank, dumps);
  // An empty or partial dump could hide any error, so it must not count as a pass.
  const live = liveNodesOf(bank.history);
  const owners = new Set(Object.keys(bank.history.header.accounts).map((name) => bank.ownership.ofAccount(name)));
  const partial = dumps.filter(({ node, rows, isComplete, accounts }) =>
    isComplete
      ? accounts.size === 0 && owners.has(bank.ownership.ofNode(node))
      : rows.length > 0 || live.includes(node),
  );
  if (partial.length === 0) return;
  bank.unjudged(
    isSpread ? 'grand-total' : 'total',
    hasEndedUnsettled(bank.history) ? 'incomplete-history' : 'unsupported',
    `${partial.map(({ node }) => node).join(', ')} did not return complete final balances${formatDumpError(partial)}`,
  );
}

/** Checks that each node's final balances add up to the initial total. */
function checkReplicaTotals(bank: MoneyContext, dumps: readonly FinalDump[]): void {
  const { observation } = bank.history.header.spec;
  const initial = sum(Object.values(bank.history.header.accounts));
  for (const { node, rows, isComplete, accounts, held } of dumps) {
    if (!isComplete || accounts.size === 0) continue;
    bank.count('totals');
    const missing = missingAccounts(bank, accounts);
    const total = sum([...accounts.values()].map(({ balance }) => balance));
    // With write sets, replicas may reflect different writes. Each balance is checked on its own, so only look for
    // missing accounts.
    const isRight = observation === 'set' ? missing.length === 0 : total === initial;
    if (isRight || bank.suspects.has(node)) continue;
    // In an active system, a transfer may be applied between two pages, or be partly held.
    if (missing.length === 0 && hasEndedUnsettled(bank.history) && (rows.length > 1 || held.length > 0)) {
      bank.unjudged('total', 'incomplete-history', NOT_SETTLED, 'not-settled');
      continue;
    }
    bank.lazyViolation('total', () => [
      missing.length > 0
        ? `the final read of ${node} is missing ${formatMissing(bank, missing)}.`
        : `the final balances of ${node} add up to ${total}. Expected the initial total, ${initial}.`,
      step(`${node} returns its final balances`, ...rows),
    ]);
  }
  // An empty dump could hide any error, so it must not count as a pass.
  const empty = dumps.filter(({ rows, accounts }) => rows.length > 0 && accounts.size === 0).map(({ node }) => node);
  if (empty.length > 0)
    bank.unjudged(
      'total',
      'unsupported',
      `the final read of ${empty.join(', ')} returned no balances${formatDumpError(dumps)}`,
    );
  else if (observation === 'chain' && dumps.length > 0 && !dumps.some(({ isComplete }) => isComplete))
    bank.unjudged('total', 'unsupported', `no node returned all its final balances${formatDumpError(dumps)}`);
}

/** A handwritten history may contain the `dump_ok` messages without the harness's operations. */
function hasDumpMessages(history: History): boolean {
  const type = history.typeOf('dump_ok');
  const harness = history.participantOf(HARNESS);
  return rowsOfKind(history, 'relay', 'send').some((row) => history.type[row] === type && history.to[row] === harness);
}

function missingAccounts({ history }: MoneyContext, listed: ReadonlyMap<string, unknown>): string[] {
  return Object.keys(history.header.accounts).filter((account) => !listed.has(account));
}

function formatMissing({ history }: MoneyContext, missing: readonly string[]): string {
  return `${formatAccounts(missing)}, which initially held ${sum(missing.map((account) => history.header.accounts[account]))}`;
}

const MAX_NAMED_RANGES = 12;

function formatAccounts(accounts: readonly string[]): string {
  const ranges = collapseRanges(accounts);
  const more = ranges.length > MAX_NAMED_RANGES ? ` and others (${accounts.length} in total)` : '';
  return `${accounts.length > 1 ? 'accounts' : 'account'} ${ranges.slice(0, MAX_NAMED_RANGES).join(', ')}${more}`;
}

/**
 * Explains why the final balances of these accounts are unknown. If their owners are down, that is not the nodes'
 * fault.
 */
function whyNoFinalBalances(
  { history, ownership }: MoneyContext,
  dumps: readonly FinalDump[],
  accounts: readonly string[],
) {
  const groups = new Set(accounts.map((account) => ownership.ofAccount(account)));
  const isOwner = (node: string) => groups.has(ownership.ofNode(node));
  const dumpsOfOwners = dumps.filter(({ node }) => isOwner(node));
  const isGone =
    history.processes.some(({ participant }) => isOwner(participant)) && !liveNodesOf(history).some(isOwner);
  const isDown = history.header.groups !== undefined && dumpsOfOwners.length === 0 && isGone;
  const cause = isDown ? ': all owning nodes are down' : formatDumpError(dumpsOfOwners);
  const why = `no node returned ${accounts.length > 1 ? 'all final balances' : 'the final balance'} of ${formatAccounts(accounts)}${cause}`;
  return [isDown ? 'precondition' : 'unsupported', why] as const;
}

/** Returns the first format error of the dumps as a message suffix, or ''. */
function formatDumpError(dumps: readonly FinalDump[]): string {
  const error = dumps.find((dump) => dump.formatError !== undefined)?.formatError;
  return error === undefined ? '' : `: ${error}`;
}

/** Describes a wrong grand total. */
export function formatFinalTotal({ held, inFlight, initial }: NonNullable<CoverageFacts['finalTotal']>): string {
  return `the final balances add up to ${held} and ${inFlight} is in flight, a total of ${held + inFlight}, but the initial total was ${initial}`;
}

/** Checks that the final balances of all clusters, plus the money in flight between them, equal the initial total. */
function checkGrandTotal(bank: MoneyContext, dumps: readonly FinalDump[]): void {
  const { history, counts, settledAt, ownership } = bank;
  const complete = dumps.filter((dump) => dump.isComplete && dump.accounts.size > 0);
  const listed = new Map(
    complete.flatMap((dump) =>
      [...dump.accounts].flatMap(([account, { row, balance }]) => {
        const isCopyAtNonOwner = findOwnerDump(bank, complete, dump, account) !== undefined;
        return isCopyAtNonOwner
          ? []
          : [[account, { row, balance: balance + committedHeldAmount(history, dump, account) }] as const];
      }),
    ),
  );
  const { certain, uncertain, lost } = inFlight(bank);
  const initial = sum(Object.values(history.header.accounts));
  const held = sum([...listed.values()].map(({ balance }) => balance));
  const missing = missingAccounts(bank, listed);
  const unaccounted = initial - held - certain;
  const isPossible = hasSubsetSum(unaccounted, uncertain) !== false;
  counts['in flight at the end'] = certain + (missing.length === 0 && isPossible ? unaccounted : 0);
  if (dumps.length === 0) return;
  checkDuplicatedAccounts(bank, complete);
  const unread = missing.filter(
    (name) => !complete.some(({ node }) => ownership.ofNode(node) === ownership.ofAccount(name)),
  );
  const finalTotal = { held, inFlight: certain, initial };
  const summary = formatFinalTotal(finalTotal);
  if (unread.length > 0) bank.unjudged('grand-total', ...whyNoFinalBalances(bank, dumps, unread));
  else if (settledAt < 0 && (unaccounted !== 0 || missing.length > 0 || history.header.spec.transit !== undefined))
    bank.unjudged('grand-total', 'incomplete-history', NOT_SETTLED, 'not-settled');
  else if (missing.length > 0)
    bank.lazyViolation('grand-total', () => [
      `the final reads of all nodes are missing ${formatMissing(bank, missing)}.`,
      step('the nodes return their final balances', ...complete.flatMap(({ rows }) => rows)),
    ]);
  else if (unaccounted !== 0 && isPossible)
    bank.unjudged(
      'grand-total',
      'ambiguous',
      `${unaccounted} of the initial ${initial} is in no final balance, and may be either lost or waiting in unconsumed messages`,
    );
  else if (unaccounted !== 0 && hasSubsetSum(unaccounted, heldByOneGroup(bank, complete)))
    bank.warn(
      `at the end of the run, one cluster still holds ${Math.abs(unaccounted)} for transfers that another cluster has applied`,
    );
  // The cause was already reported as a violation, so its effect on the total is only a warning.
  else if (unaccounted !== 0 && bank.suspects.size > 0) bank.warn(summary, { finalTotal });
  else if (unaccounted !== 0)
    bank.lazyViolation('grand-total', () => [
      nameCause(`${summary}.`, lost.length === 0 ? undefined : formatLoss(lost)),
      ...lost
        .slice(0, MAX_LOSSES_SHOWN)
        .map(({ node, to, amount, row, lostAt }) =>
          step(`${node} sends ${amount} to ${to}, which is lost`, row, lostAt),
        ),
      ...[...listed].map(([account, { balance, row }]) =>
        step(`account ${bank.formatAccount(account)} ends with balance ${balance}`, row),
      ),
    ]);
}

/** For an account listed by a node whose cluster does not own it, returns a dump of the owner that lists it too. */
function findOwnerDump(
  { history, ownership }: MoneyContext,
  complete: readonly FinalDump[],
  { node }: FinalDump,
  account: string,
) {
  const group = ownership.ofAccount(account);
  if (history.header.groups === undefined || ownership.ofNode(node) === group) return undefined;
  return complete.find((dump) => ownership.ofNode(dump.node) === group && dump.accounts.has(account));
}

/** An account that two clusters list is counted twice, whatever balances they give. */
function checkDuplicatedAccounts(bank: MoneyContext, complete: readonly FinalDump[]): void {
  const { history, ownership } = bank;
  for (const dump of (whyNoFinalState(history) ?? whyNoQuorum(history)) ? [] : complete) {
    const account = [...dump.accounts.keys()].find((name) => findOwnerDump(bank, complete, dump, name));
    if (account === undefined) continue;
    const ownerDump = findOwnerDump(bank, complete, dump, account)!;
    const still = ownership.movesOf(account).length > 0 ? 'still ' : '';
    bank.report('grand-total', [dump.node], () => [
      `the final read of ${dump.node} ${still}lists account ${bank.formatAccount(account)}, which ${ownership.names[ownership.ofAccount(account)]} owns. Its money exists twice.`,
      step(
        `account ${bank.formatAccount(account)} moves to ${ownership.names[ownership.ofAccount(account)]}`,
        ownership.movesOf(account).at(-1)?.row,
      ),
      ...[dump, ownerDump].map(({ node, accounts }) =>
        step(`${node} lists account ${bank.formatAccount(account)}`, accounts.get(account)!.row),
      ),
    ]);
  }
}

/**
 * Returns held changes of undecided transfers whose other half no node holds. That half may already have been applied.
 */
function heldByOneGroup({ history, requests }: MoneyContext, complete: readonly FinalDump[]): number[] {
  const open = complete
    .flatMap(({ held }) => held)
    .filter(({ tx }) => requests.has(tx) && transferOutcomesOf(history).get(tx) === 'unknown');
  return [...Map.groupBy(open, ({ tx }) => tx)].flatMap(([tx, [{ account, change }, ...others]]) =>
    others.every((one) => one.account === account) && balanceChangeOf(requests.get(tx)!, account) === change
      ? change
      : [],
  );
}

const MAX_LOSSES_SHOWN = 3;

function formatLoss(lost: readonly TransferMessage[]): string {
  const amount = sum(lost.map((message) => message.amount));
  return `the network or a crash lost ${pluralize(lost.length, 'transfer')} with a total of ${amount}`;
}

/**
 * Returns the money certainly in flight at the end, the amounts delivered to nodes that may or may not have
 * consumed them, and the messages whose money can no longer arrive.
 */
function inFlight(bank: MoneyContext) {
  const found = { certain: 0, uncertain: [] as number[], lost: [] as TransferMessage[] };
  // In manual mode, a node may have saved a message that it has not been told to consume.
  const mayBeSaved = bank.history.header.config.manual === true;
  for (const { sends, credits } of transferTracesOf(bank.history).values()) {
    for (const message of sends) {
      const { to, amount, delivered, consumed, lostAt } = message;
      const isReported = reportedPostingsOf(bank.history).reporting.has(to);
      if (isReported ? credits.length > 0 : consumed >= 0) continue;
      if (lostAt >= 0 && mayBeSaved && delivered.length > 0) found.uncertain.push(amount);
      else if (lostAt >= 0) found.lost.push(message);
      else if (isReported || delivered.length === 0) found.certain += amount;
      else found.uncertain.push(amount);
    }
  }
  return found;
}
