import type { History } from '../../src/history/history.js';
import { whyStuck } from '../causes/stuck.js';
import { resultsOf } from '../evidence/answers.js';
import type { Move } from '../evidence/holders.js';
import { isNew, kept } from '../evidence/kept.js';
import { isAlive, nodeAt, runCourse } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { operationsOf } from '../evidence/operations.js';
import { type Posting, postingsOf } from '../evidence/postings.js';
import { resultTellings, type Telling } from '../evidence/tellings.js';
import { step, withCause } from '../verdict/findings.js';
import { whyBlocked, whyNotFinal } from '../verdict/preconditions.js';
import { judgeAge } from './age.js';
import { judgeBalance, tellBalance, whoTells } from './balance.js';
import type { Bank } from './bank.js';
import { judgeTerms } from './decision.js';
import { judgeJourneys } from './in-flight.js';
import { judgeCovered } from './overdraft.js';
import { judgeStaleRefusals } from './refusal.js';
import { judgeSilent } from './silent-nodes.js';
import { judgeTotals } from './total.js';

/** Rules that nothing can be said about where what nodes report cannot be read. */
const BY_REPORTS = ['impossible-transfer', 'overdraft', 'balance', 'refusal', 'total'];

/** Banks whose accounts go from version to version, in ledgers, with messages, or from one group of nodes to another. */
export function judgeChain(bank: Bank): void {
  const { history } = bank;
  const { transit, postings, hashChain } = history.header.spec;
  const { malformed } = postingsOf(history);
  if (malformed >= 0) {
    const fields = postings === undefined ? '' : ': texts "tx" and "account", whole numbers "change" and "version"';
    const what = hashChain === undefined ? `change${fields}` : 'block';
    const why = `event ${malformed} of ${nodeAt(history, malformed)} does not have the fields of a ${what}`;
    bank.unjudged(BY_REPORTS, 'unsupported', why);
  }
  judgeVersions(bank);
  judgeAge(bank);
  judgeAsked(bank);
  judgePrevious(bank);
  if (transit !== undefined || postings !== undefined) judgeJourneys(bank);
  if (transit === undefined) judgeStaleRefusals(bank);
  judgeTotals(bank);
}

/**
 * Each node's copy is followed as its events tell it, in a ledger or one account at a time, and whatever it then says of
 * an account must be what they make of it. Accounting is by transfer, not by totals: two errors that cancel each other in
 * a sum do not cancel here. Where there are groups, an operation may have asked any of their nodes, and may be told of a
 * change that another group is committed to and has not made yet: its result is held to all that the group has reported by
 * the end. O(postings + tellings).
 */
function judgeVersions(bank: Bank): void {
  const { history, holders } = bank;
  const { transit } = history.header.spec;
  const { all, reporting } = postingsOf(history);
  const groups = history.header.groups === undefined ? [] : holders.names;
  const copies = newCopies(history, [...history.header.nodes, ...groups]);
  // Who never came to rest had all the time that it may take, unless too many of its nodes were down.
  const { unsettled } = runCourse(history);
  const hadItsTime = unsettled >= 0 && history.why(unsettled) === '';
  const open = (hadItsTime ? undefined : whyNotFinal(history)) ?? whyBlocked(history);
  const silent: Telling[] = [];
  const judge = (telling: Telling) => {
    const { node, account, version } = telling;
    const copy = copies.get(node)!;
    const group = groups.indexOf(node);
    const isOwed = group >= 0 && version >= copy.versionsOf(account).length;
    if (!(holders.nodes[group] ?? [node]).some((member) => reporting.has(member))) silent.push(telling);
    else if (isOwed && open !== undefined) bank.unjudged('balance', ...open);
    else if (isOwed && telling.as === 'made' && !postedIn(history).has(`${telling.tx} ${account}`))
      tellUndone(bank, telling);
    else judgeTelling(bank, copy, telling);
  };
  const results = resultTellings(history).map((telling) => {
    const group = telling.as === 'dump' ? undefined : groups[holders.ofAccount(telling.account)];
    return group === undefined ? telling : { ...telling, node: group };
  });
  const timeOf = ({ node, row }: Telling) => (groups.includes(node) ? history.length : row);
  // Of the half that a node tells nobody can say what it then held.
  const changes = all.filter(({ node }) => transit === undefined || reporting.has(node));
  const inTime = [
    ...holders.moves.map((move) => ({ row: move.row, act: () => handOver(bank, copies, move) })),
    ...results.map((telling) => ({ row: timeOf(telling), act: () => judge(telling) })),
  ];
  let next = 0;
  for (const { row, act } of inTime.sort((a, b) => a.row - b.row)) {
    // Of one row: what is done, and then what is said.
    while (changes[next]?.row <= row) take(bank, copies, changes[next++]);
    act();
  }
  for (const posting of changes.slice(next)) take(bank, copies, posting);
  if (silent.length > 0) judgeSilent(bank, results, silent);
}

/** Transactions, each with an account that some node has changed for it. */
const postedIn = oncePerHistory(
  (history) => new Set(postingsOf(history).all.map(({ tx, account }) => `${tx} ${account}`)),
);

/** A client was told of a version that no node of the group ever came to. */
function tellUndone(bank: Bank, telling: Telling): void {
  const { node: group, account, balance, tx, row } = telling;
  bank.count('balances');
  tellBalance(bank, telling, () =>
    withCause(
      whyStuck(bank.history, tx),
      `${whoTells(bank, telling)} that ${bank.spell(tx)} was done and left ${balance} in account ${account}, but ${group} never made that change`,
      step('what the client was told', row),
    ),
  );
}

/** Whoever asks for an account is told of that one: the one that he names, or else the account of the node asked. */
function judgeAsked(bank: Bank): void {
  const { history } = bank;
  const operations = operationsOf(history);
  for (const { operation, row, node, result } of resultsOf(history)) {
    if (operations.isHarness(operation) || typeof result.balance !== 'number') continue;
    const { account, from, to, at } = operations.asked(operation);
    const due = String(account ?? (to === undefined ? at : (from ?? at)));
    if (!Object.hasOwn(history.header.accounts, due) || [due, undefined].includes(result.account as string)) continue;
    if (!isNew(bank.told, `asked ${node} ${due}`)) continue;
    bank.blame('balance', [node], () => [
      `${operations.client(operation)} asked ${node} for account ${due}, and was told of ${result.account}`,
      step('the client asked', operations.invoke[operation]),
      step(`it was told what ${result.account} held`, row),
    ]);
  }
}

/** A change makes the next version of the one that it says it found. */
function judgePrevious(bank: Bank): void {
  for (const { row, node, result } of resultsOf(bank.history)) {
    const order = result.result === 'applied' ? bank.orders.get(String(result.tx)) : undefined;
    // Whether who pays himself makes a version is the bank's affair.
    if (order === undefined || order.account === order.to) continue;
    for (const leg of Array.isArray(result.legs) ? result.legs : [result]) {
      const { account, previous, version } = leg ?? {};
      if (!Number.isInteger(previous) || !Number.isInteger(version) || previous === version - 1) continue;
      if (bank.suspect.has(node) || !isNew(bank.told, `previous ${account}`)) continue;
      bank.blame('balance', [], () => [
        `a client was told that ${bank.spell(order.tx)} made version ${version} of account ${account} out of version ${previous}`,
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
interface Copy {
  versionsOf(account: string): Version[];
  accounts: Map<string, Version[]>;
  /** Where the node has a ledger: its blocks, from height 1 on. */
  ledger: { tx: string; row: number }[];
  /** Not all of its changes are known. */
  hasGap: boolean;
  /** By account: the version at which the node last told what its events make of it. */
  agreed: Map<string, number>;
}

/** By node and by group, which has what most of its nodes have. */
type Copies = ReadonlyMap<string, Copy>;

function newCopies({ header }: History, names: readonly string[]): Copies {
  const start = { change: 0, tx: '', row: -1, process: -1, height: Number.NaN };
  return new Map(
    names.map((name) => {
      const accounts = new Map<string, Version[]>();
      // An account that there is not began with nothing.
      const versionsOf = (account: string) =>
        kept(accounts, account, () => [{ ...start, balance: header.accounts[account] ?? 0 }]);
      return [name, { versionsOf, accounts, ledger: [], hasGap: false, agreed: new Map() }];
    }),
  );
}

/** Carries out what a node reports. */
function take(bank: Bank, copies: Copies, posting: Posting): void {
  const { node, account, version, balance, tx } = posting;
  const { groups, spec } = bank.history.header;
  const copy = copies.get(node)!;
  if (spec.hashChain !== undefined) takeBlock(bank, copy, posting);
  else if (!copy.hasGap) takeVersion(bank, copy, posting);
  if (groups === undefined) return;
  const versions = copies.get(bank.holders.names[bank.holders.ofNode(node)])!.versionsOf(account);
  if (version === versions.length && agreedChanges(bank.history).get(`${account} ${version}`) === tx)
    add(versions, posting, balance);
}

/** By account and version: the transaction that most nodes report to have made it, for one of them may be wrong. */
const agreedChanges = oncePerHistory((history): ReadonlyMap<string, string> => {
  const reporters = new Map<string, Set<string>>();
  const agreed = new Map<string, string>();
  for (const { node, account, version, tx } of postingsOf(history).all) {
    const made = `${account} ${version}`;
    const nodes = kept(reporters, `${made} ${tx}`, () => new Set<string>()).add(node);
    const others = reporters.get(`${made} ${kept(agreed, made, () => tx)}`)!;
    if (nodes.size > others.size) agreed.set(made, tx);
  }
  return agreed;
});

/** One account's part of a block, which tells no balance. */
function takeBlock(bank: Bank, copy: Copy, posting: Posting): void {
  if (!makeRoom(bank, copy, posting)) return;
  const versions = copy.versionsOf(posting.account);
  if (posting.pays) bank.count('transfers');
  judgePayment(bank, posting, versions.at(-1)!);
  add(versions, posting, versions.at(-1)!.balance + posting.change);
}

/**
 * Makes room for a posting that is part of a block. False where the node has the block already (a later life learns it
 * again), or where blocks before it are missing. A block at a height that is taken replaces what stood there and above.
 */
function makeRoom(bank: Bank, copy: Copy, { node, seq: height, tx, row }: Posting): boolean {
  const { ledger, accounts } = copy;
  const known = ledger[height - 1];
  if (known?.row === row) return true;
  if (known?.tx === tx) return false;
  if (height > ledger.length + 1 || height < 1) {
    copy.hasGap = true;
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
function takeVersion(bank: Bank, copy: Copy, posting: Posting): void {
  const { node, process, row, tx, account, change, version, balance } = posting;
  const isOwn = bank.history.header.spec.transit === undefined || account === node;
  if (!isOwn || Number.isNaN(version) || Number.isNaN(balance)) {
    // What it made of the account nobody knows, and so with all that comes after it.
    copy.hasGap = true;
    const why = `event ${row} of ${node} does not tell its account, version and balance`;
    return bank.unjudged('balance', 'unsupported', why);
  }
  const versions = copy.versionsOf(account);
  // A later life learns again what it had lost.
  if (versions[version]?.tx === tx && versions[version].process !== process) return;
  const due = { balance: versions.at(-1)!.balance + change, version: versions.length };
  if (balance !== due.balance || version !== due.version)
    judgeBalance(bank, { ...posting, as: 'event' }, { ...due, by: 'its transfers', changes: () => [posting] });
  judgePayment(bank, posting, { balance: balance - change, row: versions.at(-1)!.row });
  if (version >= versions.length) add(versions, posting, balance);
}

function judgePayment(bank: Bank, posting: Posting, { balance, row }: Pick<Version, 'balance' | 'row'>): void {
  const { pays, account, other, amount } = posting;
  if (!pays || !judgeTerms(bank, posting, other) || account === other || balance >= amount) return;
  judgeCovered(bank, { ...posting, least: balance, most: balance, before: row });
}

/** A version that was told wrongly is gone on from: one mistake is told once. */
function add(versions: Version[], { change, tx, row, process, seq }: Posting, balance: number): void {
  versions.push({ balance, change, tx, row, process, height: seq });
}

/** Who takes an account over has it as the group that held it. */
function handOver({ holders }: Bank, copies: Copies, { account, from, to }: Move): void {
  const versions = copies.get(holders.names[from])!.versionsOf(account);
  for (const name of [holders.names[to], ...holders.nodes[to]]) copies.get(name)!.accounts.set(account, [...versions]);
}

/** Compares what a node tells of an account with what it has reported of it. */
function judgeTelling(bank: Bank, copy: Copy, telling: Telling): void {
  const { account, version, as, tx, row } = telling;
  if (copy.hasGap || Number.isNaN(version)) return;
  bank.count('balances');
  const versions = copy.versionsOf(account);
  const newest = versions.length - 1;
  // What it tells at rest is what it holds just then; before, it tells nothing older than when it was asked.
  const isOfNow = as === 'dump' && bank.rest >= 0 && row > bank.rest;
  const isKnown = (one: Version) =>
    one.process < 0 || (one.row < telling.asked && isAlive(bank.history, one.process, row));
  const oldest = isOfNow ? newest : bank.history.header.groups === undefined ? versions.findLastIndex(isKnown) : 0;
  const at = Math.min(Math.max(version, oldest), newest);
  const since = Math.min(copy.agreed.get(account) ?? 0, Math.max(version, 0)) + 1;
  const changes = () => versions.slice(since, at + 1);
  const { balance, tx: maker, row: made } = versions[at];
  if (!judgeBalance(bank, telling, { balance, version: at, by: 'its transfers', changes })) return;
  copy.agreed.set(account, version);
  if (as !== 'made' || maker === tx || !isNew(bank.told, `made ${tx} ${account}`)) return;
  bank.blame('balance', [], () => [
    `${whoTells(bank, telling)} that transfer ${tx} made version ${version} of ${account}, which ${maker || 'no transfer'} made`,
    step(`version ${version} of ${account} was made here`, made),
    step('what the client was told', row),
  ]);
}
