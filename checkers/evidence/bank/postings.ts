/**
 * A posting is a node's report that it has changed an account. A system may report that in four ways, which its spec names: as the
 * debit or credit of money in transit, as an applied write, as a post of a transaction, or as a block of a hash chain. This file
 * gives them all one form.
 *
 * These events are optional. So it also decides which nodes are `reporting`: only for those does a missing posting show that
 * nothing changed. A member is an unmodified server, whose events come from what it prints or writes to a file.
 */

import type { LedgerBlock } from '../../../src/history/block-hash.js';
import type { TransitSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { createFieldScanner, parseIntegerAt } from '../../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../../src/history/json/interner.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent, reportingNodes } from '../events/omitted-events.js';
import { memberEvidenceOf } from '../members/member-order.js';
import { finalReadsOf } from '../replicas/final-reads.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';
import { observedBalancesOf } from './observed-balances.js';
import { transferRequestsOf } from './transfer-requests.js';

/** A node's report of a permanent change to its replica of an account. Numbers that the node omits are NaN. */
export interface ReportedPosting extends AccountAction {
  action: 'post';
  /** The amount as reported, and its direction. `change` combines the two as a signed number. */
  amount: number;
  isDebit: boolean;
  change: number;
  /** The other account of the transfer, or '' if the event does not name it. */
  counterparty: string;
  /** The account's version and balance right after the change. */
  version: number;
  balance: number;
  /**
   * Identifies a write by the node that accepted it and its sequence number there. For a block, `seq` is the height.
   */
  by: string;
  seq: number;
}

export interface ReportedPostings {
  /** All postings, in history order. */
  all: readonly ReportedPosting[];
  /** The first posting event that lacks a required field, or -1. */
  malformed: number;
  /** Nodes that are taken to report all their postings. For these, a missing posting means that no change happened. */
  reporting: ReadonlySet<string>;
}

/** Collects all account changes that nodes report, from whichever kinds of local event the system's spec names. */
export const reportedPostingsOf: (history: History) => ReportedPostings = oncePerHistory((history) => {
  const read = history.header.spec.hashChain === undefined ? readPostings(history) : readBlocks(history);
  if (memberEvidenceOf(history) !== undefined) return selectMemberPostings(history, read);
  const all = dropRepeatedAfterMove(history, read.all);
  return { all, malformed: read.malformed, reporting: findReportingNodes(history, all, read.malformed) };
});

/**
 * A member's postings count only if they have the IDs of the clients' requests, and not IDs of its own. Perhaps only the
 * leader prints them, so nothing is expected of a member that has none.
 */
function selectMemberPostings(history: History, read: Omit<ReportedPostings, 'reporting'>): ReportedPostings {
  const own = read.all.filter(({ node }) => history.header.nodes.includes(node));
  if (own.length > 0 && !own.some(({ tx }) => transferRequestsOf(history).has(tx)))
    return { all: [], malformed: own[0].row, reporting: new Set() };
  return { all: own, malformed: read.malformed, reporting: new Set(own.map(({ node }) => node)) };
}

/** Drops postings that the new owner of a moved account repeats while restoring it. They are not new changes. */
function dropRepeatedAfterMove(history: History, all: readonly ReportedPosting[]): readonly ReportedPosting[] {
  const { moves, movesOf, ofNode } = ownershipTimelineOf(history);
  if (moves.length === 0) return all;
  const firstReports = new Map<string, { row: number; group: number; by: Set<number> }>();
  return all.filter(({ row, node, process, tx, account, version, change, balance }) => {
    if (movesOf(account).length === 0) return true;
    const group = ofNode(node);
    const first = firstReports.getOrInsertComputed(`${tx} ${account} ${version} ${change} ${balance}`, () => ({
      row,
      group,
      by: new Set(),
    }));
    const isOwn = addIfAbsent(first.by, process) && first.group === group;
    return isOwn || !movesOf(account).some((move) => move.to === group && move.row > first.row);
  });
}

/**
 * Finds the nodes that report their postings. Each kind of local event is optional, so a node without any posting is
 * taken to omit these events if its final balances differ from the initial ones. The same applies if only its versions
 * changed, unless another node runs the same program and does report postings.
 */
function findReportingNodes(history: History, all: readonly ReportedPosting[], malformed: number): ReadonlySet<string> {
  const { accounts: start, spec } = history.header;
  if (spec.transit !== undefined) return findReportingNodesInTransit(history, all, spec.transit);
  if (all.length === 0) return new Set();
  if (malformed >= 0) return reportingNodes(history);
  const postingNodes = new Set(all.map(({ node }) => node));
  const moved = all.filter(({ account }) => ownershipTimelineOf(history).movesOf(account).length > 0);
  /** Account states that a node may have received through a move. They are not evidence of changes by that node. */
  const handedOver = new Set(moved.map(({ account, version, balance }) => `${account} ${version} ${balance}`));
  const withoutPostings = finalReadsOf(history).dumps.flatMap(({ node, accounts }) => {
    if (postingNodes.has(node)) return [];
    const own = [...accounts].filter(
      ([name, { version, balance }]) => !handedOver.has(`${name} ${version} ${balance}`),
    );
    return { node, accounts: own };
  });
  const changed = withoutPostings.filter(({ accounts }) => accounts.some(([, { version }]) => version > 0));
  const kind = spec.writeSets?.apply ?? spec.postings?.post ?? spec.hashChain?.append ?? '';
  const omitting = excludeIfPeersReport(history, kind, new Set(changed.map(({ node }) => node)));
  for (const { node, accounts } of withoutPostings)
    if (accounts.some(([name, { balance }]) => balance !== (start[name] ?? 0))) omitting.add(node);
  return new Set([...reportingNodes(history)].filter((node) => !omitting.has(node)));
}

/**
 * The same for systems that send money in messages. A node omits postings if its messages show that it reports no
 * debits or no credits, and its account's version is higher than the number of postings it reported.
 */
function findReportingNodesInTransit(
  history: History,
  all: readonly ReportedPosting[],
  transit: TransitSpec,
): ReadonlySet<string> {
  const omittingDebits = nodesOmittingEvent(history, transit.debit, { sent: [transit.message] });
  const omittingCredits = nodesOmittingEvent(history, transit.credit, { received: [transit.message] });
  const hasUnreportedChanges = (name: string) => {
    const observed = [...all, ...observedBalancesOf(history)].filter(
      ({ node, account }) => node === name && account === name,
    );
    const changes = observed.reduce((max, { version }) => (version > max ? version : max), 0);
    return changes > all.filter(({ node }) => node === name).length;
  };
  const isSilent = (node: string) =>
    (omittingDebits.has(node) || omittingCredits.has(node)) && hasUnreportedChanges(node);
  return new Set([...reportingNodes(history)].filter((node) => !isSilent(node)));
}

/** Converts each block into a debit and a credit. Blocks carry no balances. */
function readBlocks(history: History): Omit<ReportedPostings, 'reporting'> {
  const all: ReportedPosting[] = [];
  const reports = reportedBlocksOf(history);
  const { ofNode } = ownershipTimelineOf(history);
  for (const { row, process, block, lacksTransfer } of reports) {
    if (block === undefined || lacksTransfer) continue;
    const { tx, from, to, amount, height } = block;
    const node = nodeAt(history, row);
    // List every field: objects built with a spread in the middle are slow to create and to read.
    const posting = (account: string, counterparty: string, isDebit: boolean, change: number): ReportedPosting => ({
      action: 'post',
      row,
      process,
      node,
      group: ofNode(node),
      tx,
      account,
      amount,
      isDebit,
      change,
      counterparty,
      version: Number.NaN,
      balance: Number.NaN,
      by: '',
      seq: height,
    });
    all.push(posting(from, to, true, from === to ? 0 : -amount));
    if (from !== to) all.push(posting(to, from, false, amount));
  }
  return {
    all,
    malformed: reports.find(({ block, lacksTransfer }) => block === undefined || lacksTransfer)?.row ?? -1,
  };
}

const FIELDS = ['account', 'amount', 'change', 'version', 'balance', 'by', 'seq'];

/** Reads posting events. Scans their bytes without parsing, because there are many. */
function readPostings(history: History): Omit<ReportedPostings, 'reporting'> {
  const { transit, writeSets, postings } = history.header.spec;
  /** For each event kind: the sign of its `amount`, or 0 if it has a signed `change` instead. */
  const kinds = new Map([
    [transit?.debit, -1],
    [transit?.credit, 1],
    [writeSets?.apply, 0],
    [postings?.post, 0],
  ]);
  const signs = history.kinds.map((): number | undefined => undefined);
  for (const [k, sign] of kinds) {
    const kind = history.kindOf('node', k ?? '');
    if (kind >= 0) signs[kind] = sign;
  }
  const all: ReportedPosting[] = [];
  let malformed = -1;
  const needsVersion = memberEvidenceOf(history) === undefined;
  const { ofNode } = ownershipTimelineOf(history);
  const fields = createFieldScanner(history, FIELDS);
  const names = createNameInterner();
  const nameAt = (offset: number) => {
    const name = offset < 0 ? -1 : names.at(fields.bytes(), offset);
    return name < 0 ? '' : names.list[name];
  };
  for (let row = 0; row < history.length; row++) {
    const sign = signs[history.kind[row]];
    if (sign === undefined) continue;
    fields.scan(row);
    const bytes = fields.bytes();
    const [account, amount, change, version, balance, by, seq] = fields.offsets;
    const changed = sign === 0 ? parseIntegerAt(bytes, change) : sign * parseIntegerAt(bytes, amount);
    const node = nodeAt(history, row);
    const posting: ReportedPosting = {
      action: 'post',
      row,
      process: history.process[row],
      node,
      group: ofNode(node),
      tx: String(txAt(history, row) ?? ''),
      account: nameAt(account),
      amount: sign === 0 ? Math.abs(changed) : sign * changed,
      isDebit: sign === 0 ? changed < 0 : sign < 0,
      change: changed,
      counterparty: '',
      version: parseIntegerAt(bytes, version),
      balance: parseIntegerAt(bytes, balance),
      by: nameAt(by),
      seq: parseIntegerAt(bytes, seq),
    };
    if (hasRequiredFields(posting, sign, needsVersion)) all.push(posting);
    else if (malformed < 0) malformed = row;
  }
  return { all, malformed };
}

/**
 * A debit or credit of money in transit needs only a transaction id: it is useful evidence even without account
 * details.
 */
function hasRequiredFields(
  { tx, account, change, by, seq, version }: ReportedPosting,
  sign: number,
  needsVersion: boolean,
): boolean {
  if (tx === '') return false;
  return sign !== 0 || (account !== '' && !Number.isNaN(change) && (!needsVersion || (by === '' ? version : seq) >= 0));
}

/** Returns a key for the write, block or account version that a posting applies. */
export function postingKeyOf({ by, seq, account, version }: ReportedPosting): string {
  return Number.isNaN(seq) ? `${account}:${version}` : `${by}:${seq}`;
}

/** A local event that appends a block to its node's ledger. */
export interface ReportedBlock {
  row: number;
  process: number;
  /** Undefined if the event lacks a field of a block. */
  block: LedgerBlock | undefined;
  /** Set if a member reported only the block's place in the chain. */
  lacksTransfer?: true;
}

/** All blocks that nodes report, in history order. Empty if the system's spec names no block event. */
export const reportedBlocksOf: (history: History) => readonly ReportedBlock[] = oncePerHistory((history) =>
  Array.from(rowsOfKind(history, 'node', history.header.spec.hashChain?.append), (row) => {
    const process = history.process[row];
    const body = history.body(row);
    const block = parseBlock(body);
    if (block !== undefined || memberEvidenceOf(history) === undefined) return { row, process, block };
    const { height, prev, hash, tx = 'no tx' } = body;
    return {
      row,
      process,
      block: parseBlock({ height, prev, hash, tx, from: '', to: '', amount: 0 }),
      lacksTransfer: true,
    };
  }),
);

function parseBlock(body: Record<string, unknown>): LedgerBlock | undefined {
  const { height, prev, hash, from, to, amount, tx } = body;
  const hasNumbers = Number.isSafeInteger(height) && typeof amount === 'number';
  const hasStrings = [prev, hash, from, to, tx].every((text) => typeof text === 'string');
  return hasNumbers && hasStrings ? (body as unknown as LedgerBlock) : undefined;
}

/** A node's action on its replica of an account: it holds a change, releases it, or posts it permanently. */
export interface AccountAction {
  action: 'hold' | 'release' | 'post';
  row: number;
  process: number;
  node: string;
  /** The node's cluster. */
  group: number;
  tx: string;
  account: string;
}

/** All holds, releases and postings, in history order. */
export const accountActionsOf: (history: History) => readonly AccountAction[] = oncePerHistory((history) => {
  const actions: AccountAction[] = [];
  const add = (action: AccountAction['action'], row: number, tx: unknown, account: unknown) => {
    if (typeof tx !== 'string' || typeof account !== 'string') return;
    const node = nodeAt(history, row);
    const group = ownershipTimelineOf(history).ofNode(node);
    actions.push({ action, row, process: history.process[row], node, group, tx, account });
  };
  for (const action of ['hold', 'release'] as const)
    for (const row of rowsOfKind(history, 'node', history.header.spec.postings?.[action]))
      add(action, row, txAt(history, row), history.body(row).account);
  return actions.concat(reportedPostingsOf(history).all).sort((a, b) => a.row - b.row);
});
