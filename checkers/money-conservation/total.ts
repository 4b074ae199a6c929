import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { collapseRanges } from '../../src/support/collapse-ranges.js';
import { hasSubsetSum } from '../../src/support/subset-sum.js';
import { groupByKey } from '../analysis/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { type FinalDump, finalReadsOf } from '../analysis/final-reads.js';
import { liveNodesOf } from '../analysis/incarnations.js';
import { sum } from '../analysis/numbers.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import { committedHeldAmount, transferOutcomesOf } from '../analysis/transfer-outcomes.js';
import { balanceChangeOf } from '../analysis/transfer-requests.js';
import { step } from '../core/findings.js';
import { formatUntoleratedCrash, NOT_SETTLED, whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import type { MoneyContext } from './context.js';
import { transferTracesOf } from './transfer-traces.js';

/** At the end all money is there: at each node that holds all accounts, or else with all nodes together and on its way. */
export function checkFinalTotals(bank: MoneyContext): void {
  const { transit, observation } = bank.history.header.spec;
  const { dumps } = finalReadsOf(bank.history);
  if (bank.ownership.firstInvalidMove >= 0)
    bank.warn(`event ${bank.ownership.firstInvalidMove} moves an account to a group that there is not`);
  if (dumps.length === 0 && hasDumpMessages(bank.history))
    bank.unjudged(
      'total',
      'unsupported',
      'dumps stand as messages alone, and count as operations of the client "harness"',
    );
  for (const { node, duplicate: torn } of dumps) {
    if (torn === undefined || bank.suspects.has(node)) continue;
    const summary = `at the end ${node} lists account ${torn.account} twice, with ${torn.balances.join(' and with ')}`;
    bank.report('balance', [node], () => [summary, step(`what ${node} tells`, torn.row)]);
  }
  if (transit !== undefined || bank.ownership.names.length > 1) return checkGrandTotal(bank, dumps);
  const initial = sum(Object.values(bank.history.header.accounts));
  for (const { node, rows, isComplete: complete, accounts } of dumps) {
    if (!complete || accounts.size === 0) continue;
    bank.count('totals');
    const missing = missingAccounts(bank, accounts);
    const total = sum([...accounts.values()].map(({ balance }) => balance));
    // Replicas may reflect different transfers: there each balance is judged by its own, and only accounts can be missing.
    const isRight = observation === 'set' ? missing.length === 0 : total === initial;
    if (isRight || bank.suspects.has(node)) continue;
    bank.tell('total', () => [
      missing.length > 0
        ? `at the end ${node} says nothing of ${formatMissing(bank, missing)}`
        : `at the end ${node} accounts for ${total} in all, but there were ${initial} at the start`,
      step('its balances', ...rows),
    ]);
  }
  // Who answers, and tells nothing, may hide anything.
  const empty = dumps.filter(({ rows, accounts }) => rows.length > 0 && accounts.size === 0).map(({ node }) => node);
  if (empty.length > 0)
    bank.unjudged('total', 'unsupported', `at the end ${empty.join(', ')} told no balances when asked for all`);
  else if (observation === 'chain' && dumps.length > 0 && !dumps.some(({ isComplete: complete }) => complete))
    bank.unjudged('total', 'unsupported', `no node gave all its balances in the end${formatDumpError(dumps)}`);
}

/** A log that is written by hand may have the messages, and not the operations. */
function hasDumpMessages(history: History): boolean {
  const [type, harness] = [history.typeOf('dump_ok'), history.participantOf(HARNESS)];
  return rowsOfKind(history, 'relay', 'send').some((row) => history.type[row] === type && history.to[row] === harness);
}

function missingAccounts({ history }: MoneyContext, listed: ReadonlyMap<string, unknown>): string[] {
  return Object.keys(history.header.accounts).filter((account) => !listed.has(account));
}

function formatMissing({ history }: MoneyContext, missing: readonly string[]): string {
  return `${formatAccounts(missing)}, which held ${sum(missing.map((account) => history.header.accounts[account]))} at the start`;
}

const MAX_NAMED_RANGES = 12;

function formatAccounts(accounts: readonly string[]): string {
  const ranges = collapseRanges(accounts);
  return `${ranges.slice(0, MAX_NAMED_RANGES).join(', ')}${ranges.length > MAX_NAMED_RANGES ? ` and others, ${accounts.length} in all` : ''}`;
}

/** Nodes that are down at the end cannot be asked. */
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
  const cause = isDown ? ': those that hold them are down' : formatDumpError(dumpsOfOwners);
  const why = `no node gave ${accounts.length > 1 ? 'all balances' : 'the balance'} of ${formatAccounts(accounts)} in the end${cause}`;
  return [isDown ? 'precondition' : 'unsupported', why] as const;
}

/** Where a dump cannot be read, or came to no end. */
function formatDumpError(dumps: readonly FinalDump[]): string {
  const error = dumps.find((dump) => dump.formatError !== undefined)?.formatError;
  return error === undefined ? '' : `: ${error}`;
}

/** How the sentence about all the money begins. */
export const FINAL_TOTAL_PREFIX = 'at the end all accounts hold';

/** All that the groups tell at the end, and all that left the one and did not reach the other. */
function checkGrandTotal(bank: MoneyContext, dumps: readonly FinalDump[]): void {
  const { history, counts, settledAt, crashedAt, ownership } = bank;
  const complete = dumps.filter((dump) => dump.isComplete && dump.accounts.size > 0);
  const listed = new Map(
    complete.flatMap((dump) =>
      [...dump.accounts].flatMap(([account, { row, balance }]) => {
        const isLeftOver = findOwnerDump(bank, complete, dump, account) !== undefined;
        return isLeftOver
          ? []
          : [[account, { row, balance: balance + committedHeldAmount(history, dump, account) }] as const];
      }),
    ),
  );
  const { certain, uncertain } = inFlight(bank);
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
  const summary = `${FINAL_TOTAL_PREFIX} ${held} and ${certain} is in flight, ${held + certain} in all, but there were ${initial} at the start`;
  if (unread.length > 0) bank.unjudged('grand-total', ...whyNoFinalBalances(bank, dumps, unread));
  else if (settledAt < 0) bank.unjudged('grand-total', 'incomplete-history', NOT_SETTLED);
  else if (missing.length > 0)
    bank.tell('grand-total', () => [
      `at the end no node says anything of ${formatMissing(bank, missing)}`,
      step('what they say that they hold', ...complete.flatMap(({ rows }) => rows)),
    ]);
  else if (crashedAt >= 0) bank.unjudged('grand-total', 'precondition', formatUntoleratedCrash(history, crashedAt));
  else if (unaccounted !== 0 && isPossible)
    bank.unjudged(
      'grand-total',
      'ambiguous',
      `at the end ${unaccounted} of ${initial} is in no account, and nobody knows whether it is lost or waits in messages that were not taken`,
    );
  else if (unaccounted !== 0 && hasSubsetSum(unaccounted, heldByOneGroup(bank, complete)))
    bank.warn(`at the end ${Math.abs(unaccounted)} is held by one group for what the other has carried out`);
  // The mistake has been told where it was made; this is what it comes to.
  else if (unaccounted !== 0 && bank.suspects.size > 0) bank.warn(summary);
  else if (unaccounted !== 0)
    bank.tell('grand-total', () => [
      summary,
      ...[...listed].map(([account, { balance, row }]) => step(`${account} holds ${balance}`, row)),
    ]);
}

/** Of an account in the dump of a group that does not hold it: a dump of the group that does, if it has it, too. */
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

/** What two groups call their own is there twice, whatever they say that it holds. */
function checkDuplicatedAccounts(bank: MoneyContext, complete: readonly FinalDump[]): void {
  const { history, ownership } = bank;
  for (const dump of (whyNoFinalState(history) ?? whyNoQuorum(history)) ? [] : complete) {
    const account = [...dump.accounts.keys()].find((name) => findOwnerDump(bank, complete, dump, name));
    if (account === undefined) continue;
    const ownerDump = findOwnerDump(bank, complete, dump, account)!;
    const still = ownership.movesOf(account).length > 0 ? 'still ' : '';
    bank.report('grand-total', [dump.node], () => [
      `at the end ${dump.node} ${still}tells of account ${account}, which ${ownership.names[ownership.ofAccount(account)]} holds: its money is there twice`,
      step('it is moved', ownership.movesOf(account).at(-1)?.row),
      ...[dump, ownerDump].map(({ node, accounts }) => step(`${node} tells of it`, accounts.get(account)!.row)),
    ]);
  }
}

/** Changes that are held for transfers of unknown end, whose other halves nobody holds: these may have been carried out. */
function heldByOneGroup({ history, requests }: MoneyContext, complete: readonly FinalDump[]): number[] {
  const open = complete
    .flatMap(({ held }) => held)
    .filter(({ tx }) => requests.has(tx) && transferOutcomesOf(history).get(tx) === 'unknown');
  return [...groupByKey(open, ({ tx }) => tx)].flatMap(([tx, [{ account, change }, ...others]]) =>
    others.every((one) => one.account === account) && balanceChangeOf(requests.get(tx)!, account) === change
      ? change
      : [],
  );
}

/** Money on its way at the end: what surely is, and what has come to nodes of which nobody knows whether they took it. */
function inFlight(bank: MoneyContext) {
  const found = { certain: 0, uncertain: [] as number[] };
  for (const { sends, credits } of transferTracesOf(bank.history).values()) {
    for (const { to, amount, delivered, consumed } of sends) {
      const isReported = reportedPostingsOf(bank.history).reporting.has(to);
      if (isReported ? credits.length > 0 : consumed >= 0) continue;
      if (isReported || delivered.length === 0) found.certain += amount;
      else found.uncertain.push(amount);
    }
  }
  return found;
}
