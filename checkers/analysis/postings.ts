import type { LedgerBlock } from '../../src/history/block-hash.js';
import type { TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createFieldScanner, parseIntegerAt } from '../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../src/history/json/interner.js';
import { addIfAbsent, getOrCreate } from './collections.js';
import { rowsOfKind, txAt } from './event-index.js';
import { finalReadsOf } from './final-reads.js';
import { nodeAt } from './incarnations.js';
import { observedBalancesOf } from './observed-balances.js';
import { excludeIfPeersReport, nodesOmittingEvent, reportingNodes } from './omitted-events.js';
import { oncePerHistory } from './once-per-history.js';
import { ownershipTimelineOf } from './ownership.js';

/** A node's report that it has changed its copy of an account for good. Numbers are NaN where it does not tell them. */
export interface ReportedPosting {
  row: number;
  process: number;
  node: string;
  tx: string;
  account: string;
  /** As it is told, and whether the account pays it; `change` has both in one. */
  amount: number;
  isDebit: boolean;
  change: number;
  /** The account at the other end, '' where it is not told. */
  counterparty: string;
  /** Of the account, right after it. */
  version: number;
  balance: number;
  /** The name of what it carries out: of a block its height, of a write the node that accepted it and its number there. */
  by: string;
  seq: number;
}

export interface ReportedPostings {
  /** In the order of the history. */
  all: readonly ReportedPosting[];
  /** Row of a report that lacks the fields of one, or -1. */
  malformed: number;
  /** Nodes of whose postings silence says something: those that report events, if any of them ever posts. */
  reporting: ReadonlySet<string>;
}

/** All that nodes report of accounts, in whichever of the forms that a spec names. */
export const reportedPostingsOf: (history: History) => ReportedPostings = oncePerHistory((history) => {
  const read = history.header.spec.hashChain === undefined ? readPostings(history) : readBlocks(history);
  const all = dropRepeatedAfterMove(history, read.all);
  return { all, malformed: read.malformed, reporting: findReportingNodes(history, all, read.malformed) };
});

/** Who is handed an account may tell how it has come to be as it is: that changes nothing a second time. */
function dropRepeatedAfterMove(history: History, all: readonly ReportedPosting[]): readonly ReportedPosting[] {
  const { moves, movesOf, ofNode } = ownershipTimelineOf(history);
  if (moves.length === 0) return all;
  const firstReports = new Map<string, { row: number; group: number; by: Set<string> }>();
  return all.filter(({ row, node, tx, account, version, change, balance }) => {
    const group = ofNode(node);
    const first = getOrCreate(firstReports, `${tx} ${account} ${version} ${change} ${balance}`, () => ({
      row,
      group,
      by: new Set(),
    }));
    const isOwn = addIfAbsent(first.by, node) && first.group === group;
    return isOwn || !movesOf(account).some((move) => move.to === group && move.row > first.row);
  });
}

/**
 * Who never told of a change, and has other balances at the end than at the start, leaves these events out: local events are
 * optional, each kind by itself. So does who has changed accounts by their versions alone, unless others run the same
 * program and report what they change.
 */
function findReportingNodes(history: History, all: readonly ReportedPosting[], malformed: number): ReadonlySet<string> {
  const { accounts: start, spec } = history.header;
  if (spec.transit !== undefined) return findReportingNodesInTransit(history, all, spec.transit);
  if (all.length === 0) return new Set();
  if (malformed >= 0) return reportingNodes(history);
  const postingNodes = new Set(all.map(({ node }) => node));
  const moved = all.filter(({ account }) => ownershipTimelineOf(history).movesOf(account).length > 0);
  /** What others have made of an account before they handed it over is no change of one's own. */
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
 * Where money travels with messages, these show who leaves the one half of it out, all that he takes or all that he pays, and
 * has changed his account more often than he reports.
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

/** A block pays from one account to another; it tells no balances. */
function readBlocks(history: History): Omit<ReportedPostings, 'reporting'> {
  const all: ReportedPosting[] = [];
  const reports = reportedBlocksOf(history);
  for (const { row, process, block } of reports) {
    if (block === undefined) continue;
    const { tx, from, to, amount, height } = block;
    // Spelt out: engines are slow to build objects of which a part is spread in between, and to read them.
    const posting = (account: string, counterparty: string, isDebit: boolean, change: number): ReportedPosting => ({
      row,
      process,
      node: nodeAt(history, row),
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
  return { all, malformed: reports.find(({ block }) => block === undefined)?.row ?? -1 };
}

const FIELDS = ['account', 'amount', 'change', 'version', 'balance', 'by', 'seq'];

/** Reads events off their bytes, for they are many. */
function readPostings(history: History): Omit<ReportedPostings, 'reporting'> {
  const { transit, writeSets, postings } = history.header.spec;
  /** By kind: which way an `amount` goes, or 0 where a `change` says so. */
  const kinds = new Map([
    [transit?.debit, -1],
    [transit?.credit, 1],
    [writeSets?.apply, 0],
    [postings?.post, 0],
  ]);
  const signs = history.kinds.map(({ v, k }) => (v === 'node' ? kinds.get(k) : undefined));
  const all: ReportedPosting[] = [];
  let malformed = -1;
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
    const posting: ReportedPosting = {
      row,
      process: history.process[row],
      node: nodeAt(history, row),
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
    if (hasRequiredFields(posting, sign)) all.push(posting);
    else if (malformed < 0) malformed = row;
  }
  return { all, malformed };
}

/** Money that travels may come to an account of which nothing is told; that it has come is something, too. */
function hasRequiredFields({ tx, account, change, by, seq, version }: ReportedPosting, sign: number): boolean {
  if (tx === '') return false;
  return sign !== 0 || (account !== '' && !Number.isNaN(change) && (by === '' ? version : seq) >= 0);
}

/** The name of what a posting carries out, as a key. */
export function postingKeyOf({ by, seq, account, version }: ReportedPosting): string {
  return Number.isNaN(seq) ? `${account} ${version}` : `${by} ${seq}`;
}

/** A local event that appends a block to its node's ledger. */
export interface ReportedBlock {
  row: number;
  process: number;
  /** Undefined where the event lacks the fields of a block. */
  block: LedgerBlock | undefined;
}

/** All blocks that nodes report, in the order of the history; none where the spec does not say which events those are. */
export const reportedBlocksOf: (history: History) => readonly ReportedBlock[] = oncePerHistory((history) =>
  Array.from(rowsOfKind(history, 'node', history.header.spec.hashChain?.append), (row) => {
    return { row, process: history.process[row], block: parseBlock(history.body(row)) };
  }),
);

function parseBlock(body: Record<string, unknown>): LedgerBlock | undefined {
  const { height, prev, hash, from, to, amount, tx } = body;
  const hasNumbers = Number.isSafeInteger(height) && typeof amount === 'number';
  const hasStrings = [prev, hash, from, to, tx].every((text) => typeof text === 'string');
  return hasNumbers && hasStrings ? (body as unknown as LedgerBlock) : undefined;
}

/** What a node does to its copy of an account: holds a change, gives it up, or carries out one for good. */
export interface AccountAction extends Pick<ReportedPosting, 'row' | 'process' | 'node' | 'tx' | 'account'> {
  action: 'hold' | 'release' | 'post';
  /** The group of the node. */
  group: number;
}

/** All of them, in the order of the history. */
export const accountActionsOf: (history: History) => readonly AccountAction[] = oncePerHistory((history) => {
  const actions: AccountAction[] = [];
  const add = (action: AccountAction['action'], row: number, tx: unknown, account: unknown) => {
    if (typeof tx !== 'string' || typeof account !== 'string') return;
    const node = nodeAt(history, row);
    const group = ownershipTimelineOf(history).ofNode(node);
    actions.push({ action, row, process: history.process[row], node, group, tx, account });
  };
  for (const { row, tx, account } of reportedPostingsOf(history).all) add('post', row, tx, account);
  for (const action of ['hold', 'release'] as const)
    for (const row of rowsOfKind(history, 'node', history.header.spec.postings?.[action]))
      add(action, row, txAt(history, row), history.body(row).account);
  return actions.sort((a, b) => a.row - b.row);
});
