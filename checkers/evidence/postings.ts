import type { Block } from '../../src/history/block-hash.js';
import { createFieldScanner, integerAt } from '../../src/history/body-scan.js';
import { createByteNames } from '../../src/history/byte-names.js';
import type { TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { finalPhase } from './final-phase.js';
import { holdersIn } from './holders.js';
import { isNew, kept } from './kept.js';
import { leavingOut, reportingNodes, unlessTwinsReport } from './left-out.js';
import { nodeAt } from './lives.js';
import { oncePerHistory } from './once-per-history.js';
import { rowsOf, txAt } from './rows.js';
import { resultTellings } from './tellings.js';

/** A node's report that it has changed its copy of an account for good. Numbers are NaN where it does not tell them. */
export interface Posting {
  row: number;
  process: number;
  node: string;
  tx: string;
  account: string;
  /** As it is told, and whether the account pays it; `change` has both in one. */
  amount: number;
  pays: boolean;
  change: number;
  /** The account at the other end, '' where it is not told. */
  other: string;
  /** Of the account, right after it. */
  version: number;
  balance: number;
  /** The name of what it carries out: of a block its height, of a write the node that accepted it and its number there. */
  by: string;
  seq: number;
}

export interface Postings {
  /** In the order of the history. */
  all: readonly Posting[];
  /** Row of a report that lacks the fields of one, or -1. */
  malformed: number;
  /** Nodes of whose postings silence says something: those that report events, if any of them ever posts. */
  reporting: ReadonlySet<string>;
}

/** All that nodes report of accounts, in whichever of the forms that a spec names. */
export const postingsOf: (history: History) => Postings = oncePerHistory((history) => {
  const read = history.header.spec.hashChain === undefined ? readPostings(history) : readBlocks(history);
  const all = withoutRetold(history, read.all);
  return { all, malformed: read.malformed, reporting: reportingOf(history, all, read.malformed) };
});

/** Who is handed an account may tell how it has come to be as it is: that changes nothing a second time. */
function withoutRetold(history: History, all: readonly Posting[]): readonly Posting[] {
  const { moves, movesOf, ofNode } = holdersIn(history);
  if (moves.length === 0) return all;
  const made = new Map<string, { row: number; group: number; by: Set<string> }>();
  return all.filter(({ row, node, tx, account, version, change, balance }) => {
    const group = ofNode(node);
    const first = kept(made, `${tx} ${account} ${version} ${change} ${balance}`, () => ({ row, group, by: new Set() }));
    const isOwn = isNew(first.by, node) && first.group === group;
    return isOwn || !movesOf(account).some((move) => move.to === group && move.row > first.row);
  });
}

/**
 * Who never told of a change, and has other balances at the end than at the start, leaves these events out: local events are
 * optional, each kind by itself. So does who has changed accounts by their versions alone, unless others run the same
 * program and report what they change.
 */
function reportingOf(history: History, all: readonly Posting[], malformed: number): ReadonlySet<string> {
  const { accounts: start, spec } = history.header;
  if (spec.transit !== undefined) return reportingMoney(history, all, spec.transit);
  if (all.length === 0) return new Set();
  if (malformed >= 0) return reportingNodes(history);
  const posting = new Set(all.map(({ node }) => node));
  const moved = all.filter(({ account }) => holdersIn(history).movesOf(account).length > 0);
  /** What others have made of an account before they handed it over is no change of one's own. */
  const handed = new Set(moved.map(({ account, version, balance }) => `${account} ${version} ${balance}`));
  const idle = finalPhase(history).dumps.flatMap(({ node, accounts }) => {
    if (posting.has(node)) return [];
    const own = [...accounts].filter(([name, { version, balance }]) => !handed.has(`${name} ${version} ${balance}`));
    return { node, accounts: own };
  });
  const changed = idle.filter(({ accounts }) => accounts.some(([, { version }]) => version > 0));
  const kind = spec.writeSets?.apply ?? spec.postings?.post ?? spec.hashChain?.append ?? '';
  const untold = unlessTwinsReport(history, kind, new Set(changed.map(({ node }) => node)));
  for (const { node, accounts } of idle)
    if (accounts.some(([name, { balance }]) => balance !== (start[name] ?? 0))) untold.add(node);
  return new Set([...reportingNodes(history)].filter((node) => !untold.has(node)));
}

/**
 * Where money travels with messages, these show who leaves the one half of it out, all that he takes or all that he pays, and
 * has changed his account more often than he reports.
 */
function reportingMoney(history: History, all: readonly Posting[], transit: TransitSpec): ReadonlySet<string> {
  const paying = leavingOut(history, transit.debit, { sent: [transit.message] });
  const taking = leavingOut(history, transit.credit, { given: [transit.message] });
  const hasHidden = (name: string) => {
    const told = [...all, ...resultTellings(history)].filter(({ node, account }) => node === name && account === name);
    const changes = told.reduce((most, { version }) => (version > most ? version : most), 0);
    return changes > all.filter(({ node }) => node === name).length;
  };
  const isSilent = (node: string) => (paying.has(node) || taking.has(node)) && hasHidden(node);
  return new Set([...reportingNodes(history)].filter((node) => !isSilent(node)));
}

/** A block pays from one account to another; it tells no balances. */
function readBlocks(history: History): Omit<Postings, 'reporting'> {
  const all: Posting[] = [];
  const reports = blocksOf(history);
  for (const { row, process, block } of reports) {
    if (block === undefined) continue;
    const { tx, from, to, amount, height } = block;
    // Spelt out: engines are slow to build objects of which a part is spread in between, and to read them.
    const posting = (account: string, other: string, pays: boolean, change: number): Posting => ({
      row,
      process,
      node: nodeAt(history, row),
      tx,
      account,
      amount,
      pays,
      change,
      other,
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
function readPostings(history: History): Omit<Postings, 'reporting'> {
  const { transit, writeSets, postings } = history.header.spec;
  /** By kind: which way an `amount` goes, or 0 where a `change` says so. */
  const kinds = new Map([
    [transit?.debit, -1],
    [transit?.credit, 1],
    [writeSets?.apply, 0],
    [postings?.post, 0],
  ]);
  const signs = history.kinds.map(({ v, k }) => (v === 'node' ? kinds.get(k) : undefined));
  const all: Posting[] = [];
  let malformed = -1;
  const fields = createFieldScanner(history, FIELDS);
  const names = createByteNames();
  const nameAt = (place: number) => {
    const name = place < 0 ? -1 : names.at(fields.bytes(), place);
    return name < 0 ? '' : names.list[name];
  };
  for (let row = 0; row < history.length; row++) {
    const sign = signs[history.kind[row]];
    if (sign === undefined) continue;
    fields.scan(row);
    const bytes = fields.bytes();
    const [account, amount, change, version, balance, by, seq] = fields.places;
    const changed = sign === 0 ? integerAt(bytes, change) : sign * integerAt(bytes, amount);
    const posting: Posting = {
      row,
      process: history.process[row],
      node: nodeAt(history, row),
      tx: String(txAt(history, row) ?? ''),
      account: nameAt(account),
      amount: sign === 0 ? Math.abs(changed) : sign * changed,
      pays: sign === 0 ? changed < 0 : sign < 0,
      change: changed,
      other: '',
      version: integerAt(bytes, version),
      balance: integerAt(bytes, balance),
      by: nameAt(by),
      seq: integerAt(bytes, seq),
    };
    if (isWhole(posting, sign)) all.push(posting);
    else if (malformed < 0) malformed = row;
  }
  return { all, malformed };
}

/** Money that travels may come to an account of which nothing is told; that it has come is something, too. */
function isWhole({ tx, account, change, by, seq, version }: Posting, sign: number): boolean {
  if (tx === '') return false;
  return sign !== 0 || (account !== '' && !Number.isNaN(change) && (by === '' ? version : seq) >= 0);
}

/** The name of what a posting carries out, as a key. */
export function entryOf({ by, seq, account, version }: Posting): string {
  return Number.isNaN(seq) ? `${account} ${version}` : `${by} ${seq}`;
}

/** A local event that appends a block to its node's ledger. */
export interface ReportedBlock {
  row: number;
  process: number;
  /** Undefined where the event lacks the fields of a block. */
  block: Block | undefined;
}

/** All blocks that nodes report, in the order of the history; none where the spec does not say which events those are. */
export const blocksOf: (history: History) => readonly ReportedBlock[] = oncePerHistory((history) =>
  Array.from(rowsOf(history, 'node', history.header.spec.hashChain?.append), (row) => {
    return { row, process: history.process[row], block: blockIn(history.body(row)) };
  }),
);

function blockIn(body: Record<string, unknown>): Block | undefined {
  const { height, prev, hash, from, to, amount, tx } = body;
  const hasNumbers = Number.isSafeInteger(height) && typeof amount === 'number';
  const hasTexts = [prev, hash, from, to, tx].every((text) => typeof text === 'string');
  return hasNumbers && hasTexts ? (body as unknown as Block) : undefined;
}

/** What a node does to its copy of an account: holds a change, gives it up, or carries out one for good. */
export interface Holding extends Pick<Posting, 'row' | 'process' | 'node' | 'tx' | 'account'> {
  does: 'hold' | 'release' | 'post';
  /** The group of the node. */
  group: number;
}

/** All of them, in the order of the history. */
export const holdingsOf: (history: History) => readonly Holding[] = oncePerHistory((history) => {
  const holdings: Holding[] = [];
  const add = (does: Holding['does'], row: number, tx: unknown, account: unknown) => {
    if (typeof tx !== 'string' || typeof account !== 'string') return;
    const node = nodeAt(history, row);
    const group = holdersIn(history).ofNode(node);
    holdings.push({ does, row, process: history.process[row], node, group, tx, account });
  };
  for (const { row, tx, account } of postingsOf(history).all) add('post', row, tx, account);
  for (const does of ['hold', 'release'] as const)
    for (const row of rowsOf(history, 'node', history.header.spec.postings?.[does]))
      add(does, row, txAt(history, row), history.body(row).account);
  return holdings.sort((a, b) => a.row - b.row);
});
