import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../../src/history/history.js';
import { WHY_TIMEOUT } from '../../../src/history/recorded-why.js';
import { createSupersededReadTest } from '../../../src/history/superseded-reads.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { runMilestonesOf } from '../events/incarnations.js';
import { findBrokerChoice } from '../members/asked-members.js';
import { ownershipTimelineOf } from './ownership.js';

/** One node's final balances, merged from all pages of its reply to `dump`. */
export interface FinalDump {
  node: string;
  /** The event indexes of the replies. A node with many accounts returns them in several replies (pages). */
  rows: number[];
  /** True if the node returned all its accounts. */
  isComplete: boolean;
  /** True if part of a reply could not be read. Such a dump is never complete. */
  isMalformed: boolean;
  /** Describes a malformed page, as a clause. */
  formatError?: string;
  /** An account that is listed twice with the same version but different balances. */
  duplicate?: { account: string; balances: number[]; row: number };
  accounts: Map<string, FinalBalance>;
  /** Changes that the node holds for undecided transactions. They are not included in any balance. */
  held: { tx: string; account: string; change: number }[];
}

/** One account in a dump. */
export interface FinalBalance {
  /** NaN if the node returned no version. */
  version: number;
  balance: number;
  row: number;
  /** The unparsed write set that the balance reflects, if the node returned one. See `parseWriteSet`. */
  seen: unknown;
  also: unknown;
}

export interface OutcomeReply {
  row: number;
  node: string;
  tx: string;
  outcome: 'applied' | 'never' | 'unknown';
}

/**
 * The final read: the nodes' replies to the `dump` and `outcome` requests that the harness sends at the end of a run.
 * If a node is dumped again, the new dump replaces the earlier one.
 */
export const finalReadsOf = oncePerHistory((history) => {
  const { spec } = history.header;
  const operations = clientOperationsOf(history);
  const final = {
    /** The requests of the last round, as indexes into `clientOperationsOf`. A system with its own reads has only these. */
    operations: [] as number[],
    /** One dump for each node that was asked for one, in the order of the first requests. */
    dumps: [] as FinalDump[],
    /** Replies to `outcome`, in history order. */
    outcomes: [] as OutcomeReply[],
    /** The linearizable reads with which the harness confirms balances in a run that did not settle. */
    linearizable: [] as { invoke: number; row: number }[],
    /** Requests that got no reply, not even an error. `row` is the request event. */
    unanswered: [] as { row: number; node: string; requestType: string; why: string }[],
  };
  const dumps = new Map<string, FinalDump>();
  const isSuperseded = createSupersededReadTest(history);
  for (let i = 0; i < operations.count; i++) {
    if (!operations.isHarness(i) || isSuperseded(operations.invoke[i])) continue;
    const { do: requestType, at: node } = operations.args(i);
    const row = operations.invoke[i];
    const end = operations.end[i];
    const isLinearizable = spec.recency?.latest?.includes(String(requestType)) === true;
    if (operations.ending[i] === ENDED_OK && isLinearizable) final.linearizable.push({ invoke: row, row: end });
    // A read that only confirms a dump may time out in a correct system.
    if (typeof node !== 'string' || (isLinearizable && dumps.size > 0)) continue;
    // Only the standard `dump` and `outcome` have results that this file can parse. Any other request is just listed.
    const isCustomRead = !traitsOf(spec).hasStandardFinalRead || (requestType !== 'dump' && requestType !== 'outcome');
    if (isRepeated(history, i)) continue;
    final.operations.push(i);
    const before = dumps.get(node);
    const isNextPage = before !== undefined && before.rows.length > 0 && !before.isComplete;
    if (!isCustomRead && requestType === 'dump' && !isNextPage)
      dumps.set(node, { node, rows: [], isComplete: false, isMalformed: false, accounts: new Map(), held: [] });

    // An error counts as a reply, because nodes need not support these requests.
    if (operations.ending[i] === ENDED_FAIL) continue;
    if (operations.ending[i] !== ENDED_OK) {
      const why = end < 0 ? 'no reply' : history.why(end) || 'info';
      if (!hasReply(history, row, end)) final.unanswered.push({ row, node, requestType: String(requestType), why });
    } else if (isCustomRead) continue;
    else if (requestType === 'dump') addPage(dumps.get(node)!, operations.result(i), end);
    else {
      const { tx, outcome } = operations.result(i);
      const normalized = outcome === 'applied' || outcome === 'never' ? outcome : 'unknown';
      if (typeof tx === 'string') final.outcomes.push({ row: end, node, tx, outcome: normalized });
    }
  }
  final.dumps = [...dumps.values()];
  for (const dump of final.dumps)
    dump.isComplete = !dump.isMalformed && (dump.isComplete || hasAllAccounts(history, dump));
  return final;
});

/** The harness repeats a request that a broker has passed to another node, and with patience one that has timed out. The last attempt counts. */
function isRepeated(history: History, operation: number): boolean {
  const { count, invoke, end, args } = clientOperationsOf(history);
  if (operation + 1 === count || end[operation] < 0) return false;
  const hasTimedOut = history.header.patience !== undefined && history.why(end[operation]) === WHY_TIMEOUT;
  const wasDiverted = findBrokerChoice(history, invoke[operation]) !== undefined;
  return (hasTimedOut || wasDiverted) && isDeepStrictEqual(args(operation), args(operation + 1));
}

/** Returns true if a run reached its end, or was aborted, without having settled. Its final balances may lag. */
export function hasEndedUnsettled(history: History): boolean {
  const { healed, settled, unsettled } = runMilestonesOf(history);
  return settled < 0 && (healed >= 0 || unsettled >= 0);
}

/** Returns true if the node replied to the request of an operation, be it with an indefinite error or the wrong type. */
function hasReply(history: History, invoke: number, end: number): boolean {
  const send = history.kindOf('relay', 'send');
  const isOwnRequest = (row: number) => row > invoke && history.process[row] === history.process[invoke];
  for (let row = invoke; row < end; row++)
    if (history.kind[row] === send && isOwnRequest(history.ref[row])) return true;
  return false;
}

/** A dump that lists every account the node owns is complete, even if its last page says `more`. */
function hasAllAccounts(history: History, { node, accounts }: FinalDump): boolean {
  const { ofNode, ofAccount } = ownershipTimelineOf(history);
  const owned = Object.keys(history.header.accounts).filter((account) => ofAccount(account) === ofNode(node));
  return owned.length > 0 && owned.every((account) => accounts.has(account));
}

function addPage(dump: FinalDump, { accounts, more, held }: Record<string, unknown>, row: number): void {
  const sizeBefore = dump.accounts.size;
  const page = `page ${dump.rows.push(row)} of ${dump.node}'s dump`;
  const markMalformed = (problem: string) =>
    Object.assign(dump, { isMalformed: true, formatError: `${page} ${problem}` });
  dump.isComplete = more === false;
  if (!Array.isArray(accounts)) markMalformed('has no "accounts" array');
  if (!Array.isArray(held ?? [])) markMalformed('has a "held" that is not an array');
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version: given, balance, seen, also } = (entry ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string') markMalformed('has an entry without a string "account"');
    else if (typeof balance !== 'number') markMalformed('has an entry without a numeric "balance"');
    else {
      // A balance counts toward the total even without a version.
      const version = typeof given === 'number' ? given : Number.NaN;
      const before = dump.accounts.get(account);
      const isSameState = before?.version === version || (Number.isNaN(version) && before?.row === row);
      if (isSameState && before!.balance !== balance)
        dump.duplicate ??= { account, balances: [before!.balance, balance], row };
      dump.accounts.set(account, { version, balance, row, seen, also });
    }
  }
  if (more === true && dump.accounts.size === sizeBefore)
    dump.formatError ??= `${page} has no new account but sets "more"`;
  // A node may repeat its held changes on every page.
  const heldBefore = new Set(dump.held.map(({ tx, account, change }) => `${tx} ${account} ${change}`));
  for (const item of Array.isArray(held) ? held : []) {
    const { tx, account, change } = (item ?? {}) as Record<string, unknown>;
    if (typeof tx !== 'string' || typeof account !== 'string' || typeof change !== 'number')
      markMalformed('has an entry without "tx", "account" and "change" in "held"');
    else if (!heldBefore.has(`${tx} ${account} ${change}`)) dump.held.push({ tx, account, change });
  }
}
