import type { History } from '../../src/history/history.js';
import { canMake } from '../../src/subset-sum.js';
import { finalPhase } from '../evidence/final-phase.js';
import { isNew, kept } from '../evidence/kept.js';
import { firstAbove, sum } from '../evidence/numbers.js';
import { operationsOf } from '../evidence/operations.js';
import { changeOf, type Order, ordersOf } from '../evidence/orders.js';
import { entryOf, postingsOf } from '../evidence/postings.js';
import { resultTellings, type Telling } from '../evidence/tellings.js';
import { contains, isNumber, streamsOf, type ToldSet, toldSet, writeOf } from '../evidence/told-set.js';
import { step } from '../verdict/findings.js';
import { whyNotFinal } from '../verdict/preconditions.js';
import { judgeAge } from './age.js';
import { type Change, type Due, judgeBalance } from './balance.js';
import type { Bank } from './bank.js';
import { judgeDecision } from './decision.js';
import { judgeUnanswered, type Low, tellOverdrawn } from './overdraft.js';
import { createOrders } from './silent-nodes.js';
import { judgeTotals } from './total.js';

/**
 * Replicas that tell which writes they reflect: every balance is the money at the start and the changes of exactly those
 * writes. Whether a withdrawal is covered, the branch decides that accepts it, on what it reflects then; that branches who
 * each decide rightly can together take a replica below zero is the protocol's doing, and a violation only if one asks for
 * it (`isStrict`). O(writes x log + tellings x nodes).
 */
export function judgeWriteSets(bank: Bank, isStrict: boolean): void {
  const { history, counts } = bank;
  const books = readBooks(history);
  counts.transfers = books.count;
  const low: Low[] = judgeApplies(bank);
  for (const telling of resultTellings(history)) {
    const { node, account, balance, row } = telling;
    const set = toldSet(history, telling);
    if (set === undefined) {
      bank.unjudged('balance', 'unsupported', `${node} does not tell which writes a balance reflects: event ${row}`);
      continue;
    }
    if (telling.as === 'made') judgeOwnWrite(bank, telling, set);
    // At the end a node tells besides how many writes it reflects.
    const size = sum(set.upTo) + (set.beyond?.length ?? 0);
    const version = Number.isNaN(telling.version) || telling.version === size ? undefined : size;
    const due = books.balanceOf(set, account) ?? (version === undefined ? undefined : balance);
    if (due === undefined) {
      const why = `${node} says that its balance reflects a write of which nobody else tells: event ${row}`;
      bank.unjudged('balance', 'ambiguous', why);
      judgeDecision(bank, telling.as, telling);
    } else {
      bank.count('balances');
      const changes = () => books.changesNear(set, account);
      judgeBalance(bank, telling, { balance: due, version, by: 'the writes that it reflects', changes });
      if (balance < 0) low.push(telling);
    }
  }
  judgeEnd(bank);
  judgeTotals(bank);
  judgeAge(bank);
  tellOverdrawn(bank, low, isStrict);
}

/** A write is in the set that its answer tells. Of a node that reports what it applies, other rules say more. */
function judgeOwnWrite(bank: Bank, { node, tx, row }: Telling, set: ToldSet): void {
  const { write, applied } = bank.orders.get(tx) ?? {};
  if (applied !== row || !Array.isArray(write) || postingsOf(bank.history).reporting.has(node)) return;
  const stream = streamsOf(bank.history).get(write[0]);
  if (stream === undefined || contains(set, stream, write[1])) return;
  bank.blame('balance', [node], () => [
    `${node} says that ${bank.spell(tx)} is write ${write.join(' ')}, and does not count that among its writes`,
    step(`what ${node} tells`, row),
  ]);
}

/**
 * At rest every branch holds the money at the start and what was carried out of all that clients asked for, whichever writes it
 * names. Where all report what they apply, other rules say so write by write.
 */
function judgeEnd(bank: Bank): void {
  const { history, orders, rest } = bank;
  const { reporting } = postingsOf(history);
  const isClear = [...orders.values()].every(({ account, change }) => account !== '' && Number.isSafeInteger(change));
  if (!isClear || whyNotFinal(history) !== undefined || history.header.nodes.every((node) => reporting.has(node)))
    return;
  const dueOf = createOrders(bank);
  const again = askedElsewhere(bank);
  const wrong = new Map<string, { account: string; balance: number; due: Due; by: { node: string; row: number }[] }>();
  for (const { node, accounts } of finalPhase(history).dumps) {
    for (const [account, { balance, row }] of accounts) {
      if (row < rest || bank.told.has(`balance ${node} ${account}`)) continue;
      const due = dueOf({ node, account });
      const perhaps = [...(due.perhaps ?? []), ...again.map((order) => changeOf(order, account)!)];
      if (canMake(balance - due.balance, perhaps) !== false) continue;
      bank.suspect.add(node);
      kept(wrong, `${account} ${balance}`, () => ({ account, balance, due: { ...due, perhaps }, by: [] })).by.push({
        node,
        row,
      });
    }
  }
  for (const { account, balance, due, by } of wrong.values())
    bank.tell('balance', () => [
      `at the end ${by.map(({ node }) => node).join(', ')} ${by.length > 1 ? 'say' : 'says'} that account ${account} holds ${balance}; the transfers that were said to be done make that ${spellDue(due)}`,
      ...by.map(({ node, row }) => step(`${node} says ${balance}`, row)),
    ]);
  if (again.length === 0) judgeUnanswered(bank);
}

function spellDue({ balance, perhaps = [] }: Due): string {
  const least = balance + sum(perhaps.filter((change) => change < 0));
  const most = balance + sum(perhaps.filter((change) => change > 0));
  return least === most ? `${balance}` : `something from ${least} to ${most}`;
}

/** Once for each further branch that was asked for the same: it may have carried it out before it heard of the first. */
function askedElsewhere({ history, orders }: Bank): Order[] {
  const { count, isRepeated, isHarness, at, asked } = operationsOf(history);
  const known = new Set<string>();
  const again: Order[] = [];
  for (let i = 0; i < count; i++) {
    const order = isRepeated[i] === 1 && !isHarness(i) ? orders.get(String(asked(i).tx)) : undefined;
    if (order === undefined) continue;
    const node = history.participants[at[i]];
    if (node !== history.body(order.row).at && isNew(known, `${order.tx} ${node}`)) again.push(order);
  }
  return again;
}

/** What a node holds right after each write that it applies; of a later life only what changes. Where that is below zero. */
function judgeApplies(bank: Bank): Low[] {
  const { history, orders } = bank;
  const { accounts } = history.header;
  const applied = history.processes.map(() => new Set<string>());
  const held = history.processes.map(({ life }) => new Map(life === 1 ? Object.entries(accounts) : []));
  const low: Low[] = [];
  for (const posting of postingsOf(history).all) {
    const { node, process, account, by, tx, balance } = posting;
    if (Number.isNaN(balance)) continue;
    bank.count('balances');
    const before = held[process].get(account);
    held[process].set(account, balance);
    const change = isNew(applied[process], entryOf(posting)) ? (orders.get(tx)?.change ?? posting.change) : 0;
    if (before !== undefined && before + change !== balance)
      judgeBalance(
        bank,
        { ...posting, as: 'event' },
        { balance: before + change, by: 'its writes', changes: () => [posting] },
      );
    else if (by === node) judgeDecision(bank, 'made', posting);
    if (balance < 0 && by !== node) low.push(posting);
  }
  return low;
}

/** A write by its name: the node that accepted it, as the header counts them, and its number there. */
interface Write extends Change {
  stream: number;
  seq: number;
  account: string;
}

/** Gathers all writes of a run from what nodes report, and from what clients were told of those that nobody reports. */
function readBooks(history: History) {
  const { nodes, accounts } = history.header;
  const orders = ordersOf(history);
  const byStream = nodes.map(() => new Map<number, Write>());
  const add = (by: unknown, seq: unknown, { tx, account, change, row }: Change & { account: string }) => {
    const stream = streamsOf(history).get(by);
    if (stream !== undefined && isNumber(seq))
      kept(byStream[stream], seq, () => ({ stream, seq, tx, account, change, row }));
  };
  // What the client asked for counts before what a branch makes of it: a branch that alters it has the wrong balance.
  for (const { tx, account, change, write, applied } of orders.values())
    if (Array.isArray(write) && change !== undefined) add(write[0], write[1], { tx, account, change, row: applied! });
  for (const { by, seq, tx, account, change, row } of postingsOf(history).all)
    add(by, seq, { tx, account, change: orders.get(tx)?.change ?? change, row });
  const writes = byStream.map((known) => [...known.values()].sort((a, b) => a.seq - b.seq));
  /** By stream and account: the numbers of its writes, and what they come to from the first one on. */
  const sums = writes.map((stream) => {
    const byAccount = new Map<string, { seqs: number[]; sums: number[] }>();
    for (const { account, seq, change } of stream) {
      const known = kept(byAccount, account, () => ({ seqs: [], sums: [0] }));
      known.seqs.push(seq);
      known.sums.push(known.sums.at(-1)! + change);
    }
    return byAccount;
  });

  return {
    count: writes.flat().length,
    /** What a set of writes makes of an account; undefined where some write in it is not known. */
    balanceOf(set: ToldSet, account: string): number | undefined {
      let balance = accounts[account] ?? 0;
      for (const [stream, upTo] of set.upTo.entries()) {
        // Writes have numbers without gaps: as many are known as there are numbers.
        if (upTo > 0 && writes[stream][upTo - 1]?.seq !== upTo) return undefined;
        const known = sums[stream].get(account);
        if (known !== undefined) balance += known.sums[firstAbove(known.seqs, upTo)];
      }
      for (const { stream, seq } of (set.beyond ?? []).map(writeOf)) {
        const write = byStream[stream].get(seq);
        if (write === undefined) return undefined;
        if (write.account === account) balance += write.change;
      }
      return balance;
    },
    /** The last writes in a set, and the next ones that are not. */
    changesNear: (set: ToldSet, account: string): Change[] =>
      writes.flatMap((list, stream) =>
        list
          .slice(Math.max(0, set.upTo[stream] - NEAR), set.upTo[stream] + NEAR)
          .filter((write) => write.account === account)
          .map((write) => ({ ...write, isForeign: !contains(set, stream, write.seq) })),
      ),
  };
}

const NEAR = 1000;
