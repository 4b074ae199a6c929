import { createFieldScanner, integerAt } from '../../src/history/body-scan.js';
import type { History } from '../../src/history/history.js';
import { groupFor } from '../evidence/concerned.js';
import { consumptionOf } from '../evidence/consumption.js';
import { fatesOf } from '../evidence/fates.js';
import { finalPhase } from '../evidence/final-phase.js';
import { isNew, kept } from '../evidence/kept.js';
import { nodeAt } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { changeOf, deniedAt, type Order, ordersOf } from '../evidence/orders.js';
import { type Posting, postingsOf } from '../evidence/postings.js';
import { rowsOf } from '../evidence/rows.js';
import { step } from '../verdict/findings.js';
import { whyBlocked, whyNotFinal } from '../verdict/preconditions.js';
import type { Bank } from './bank.js';

/** One transfer on its way from account to account, by its name. Rows are in the order of the history. */
export interface Journey {
  tx: string;
  /** As its client wanted it; undefined where nobody asked. */
  order: Order | undefined;
  debits: Posting[];
  /** The messages that carried it, each once, however many copies of it there were. */
  sends: Carrier[];
  credits: Posting[];
}

/** A message that carries money, and what became of it: rows, -1 where it did not come to that. */
export interface Carrier {
  row: number;
  node: string;
  to: string;
  amount: number;
  delivered: number[];
  consumed: number;
}

/** Every transfer through the postings and messages that tell of it, by transaction. */
export const journeysOf: (history: History) => ReadonlyMap<string, Journey> = oncePerHistory((history) => {
  const journeys = new Map<string, Journey>();
  const journeyOf = (tx: string): Journey =>
    kept(journeys, tx, () => ({ tx, order: undefined, debits: [], sends: [], credits: [] }));
  for (const posting of toldOnce(history)) journeyOf(posting.tx)[posting.pays ? 'debits' : 'credits'].push(posting);
  for (const [row, carrier] of carriersOf(history)) journeyOf(history.txName(history.tx[row])).sends.push(carrier);
  for (const order of ordersOf(history).values()) journeyOf(order.tx).order = order;
  return journeys;
});

/** Of copies that outlive their node's lives a later life may tell again how they have come to be as they are. */
function toldOnce(history: History): readonly Posting[] {
  const { all } = postingsOf(history);
  if (history.header.spec.postings === undefined) return all;
  const first = new Map<string, Posting>();
  return all.filter((posting) => {
    const { node, tx, account, version, process } = posting;
    return kept(first, `${node} ${tx} ${account} ${version}`, () => posting).process === process;
  });
}

/** The messages between nodes that carry money, by the row of the send. */
function carriersOf(history: History): Map<number, Carrier> {
  const carriers = new Map<number, Carrier>();
  const { transit } = history.header.spec;
  if (transit === undefined) return carriers;
  const { ref, type, tx, process, processes } = history;
  const message = history.typeOf(transit.message);
  const amounts = createFieldScanner(history, ['amount']);
  for (const row of rowsOf(history, 'relay', 'send')) {
    if (type[row] !== message || tx[row] < 0 || processes[process[row]].role !== 'node') continue;
    amounts.scan(row);
    const amount = integerAt(amounts.bytes(), amounts.places[0]);
    const to = history.participants[history.to[row]];
    carriers.set(row, { row, node: nodeAt(history, row), to, amount, delivered: [], consumed: -1 });
  }
  for (const row of rowsOf(history, 'relay', 'deliver')) carriers.get(ref[row])?.delivered.push(row);
  const { count, delivery, at } = consumptionOf(history);
  for (let k = 0; k < count; k++) {
    const carrier = carriers.get(ref[delivery[k]]);
    if (carrier !== undefined && carrier.consumed < 0) carrier.consumed = at[k];
  }
  return carriers;
}

type Station = Pick<Posting, 'row' | 'node' | 'amount'> & { account?: string };

/**
 * Follows each transfer from account to account: it is debited, sent where money travels with messages, and credited, each
 * once, with one amount, as its client wanted. What should have been and is not is only told at rest; what is there and
 * should not be, at once.
 */
export function judgeJourneys(bank: Bank): void {
  const { counts, history } = bank;
  const journeys = [...journeysOf(history).values()];
  const hasTraffic = journeys.some(({ sends, debits }) => sends.length + debits.length > 0);
  counts.transfers = journeys.length;
  for (const journey of journeys) {
    counts.debits += journey.debits.length;
    counts.credits += journey.credits.length;
    judgeAmounts(bank, journey);
    judgeTwice(bank, 'debited', journey);
    judgeTwice(bank, 'sent', journey);
    judgeTwice(bank, 'credited', journey);
    judgeAccounts(bank, journey);
    if (history.header.groups !== undefined) judgeGroups(bank, journey);
    judgeHalves(bank, journey);
    if (history.header.spec.transit === undefined) continue;
    judgeArrival(bank, journey);
    judgeAnswer(bank, journey, hasTraffic);
  }
  if (history.header.spec.transit !== undefined && hasTraffic) judgeOutcomes(bank);
  judgeHeld(bank);
}

/** What is held at the end is in no balance, and so no sum shows it if it is wrong. */
function judgeHeld(bank: Bank): void {
  for (const { node, rows, held } of finalPhase(bank.history).dumps) {
    for (const { tx, account, change } of held) {
      const order = bank.orders.get(tx);
      if (order === undefined || [change, undefined].includes(changeOf(order, account))) continue;
      bank.blame('changed-amount', [node], () => [
        `at the end ${node} holds a change of ${change} to account ${account} for ${bank.spell(tx)}`,
        step('the client asked', order.row),
        step(`what ${node} holds`, ...rows),
      ]);
    }
  }
}

/** One amount all the way. */
function judgeAmounts(bank: Bank, { tx, order, debits, sends, credits }: Journey): void {
  const all = (stations: readonly Station[], did: string) =>
    stations.map(({ row, amount, node }) => ({ row, amount, did: `${node} ${did}` }));
  const [first, ...others] = [
    ...(order === undefined ? [] : [{ row: order.row, amount: order.amount, did: 'a client asked for' }]),
    ...[...all(debits, 'debited'), ...all(sends, 'sent'), ...all(credits, 'credited')],
  ];
  const other = others.find(({ amount }) => amount !== first.amount);
  if (other === undefined) return;
  const wrongAt = [...debits, ...credits].map(({ node }) => node);
  bank.blame('changed-amount', wrongAt, () => [
    `transfer ${tx} changed its amount on the way: ${first.did} ${first.amount}, ${other.did} ${other.amount}`,
    ...[first, other].map(({ did, amount, row }) => step(`${did} ${amount}`, row)),
  ]);
}

/** The same thing done by one node a second time, or by nodes that do not hold copies of the same account. */
function judgeTwice(bank: Bank, did: 'debited' | 'credited' | 'sent', { tx, debits, sends, credits }: Journey): void {
  const stations: readonly Station[] = { debited: debits, sent: sends, credited: credits }[did];
  const { holders, history } = bank;
  const isAgain = (one: Station, other: Station) =>
    one.node === other.node || holders.ofNode(one.node) !== holders.ofNode(other.node);
  const second = stations.find((one, k) => stations.slice(0, k).some((other) => isAgain(one, other)));
  if (second === undefined) return;
  const first = stations.find((one) => isAgain(one, second))!;
  const rule = did === 'credited' ? 'credit' : 'debit';
  const copies = did === 'credited' ? sends.flatMap(({ delivered }) => delivered) : [];
  const isDoubled = did === 'credited' && sends.some(({ delivered }) => delivered.length > 1);
  if (isDoubled && !history.header.spec.tolerates.duplication) {
    const why = `the network delivered ${bank.spell(tx)} twice, which ${history.header.system} does not promise to withstand`;
    bank.unjudged(rule, 'precondition', why);
    for (const { node } of credits) bank.suspect.add(node);
    return;
  }
  const resent = did === 'credited' && sends.length > 1 ? `; ${sends[1].node} had sent it a second time` : '';
  const where = first.node === second.node ? first.node : `${first.node} and ${second.node}`;
  bank.blame(rule, [first.node, second.node], () => [
    `transfer ${tx} was ${did} twice, at ${where}: events ${first.row} and ${second.row}${resent}`,
    ...(copies.length > 1 ? [step(`it was delivered ${copies.length} times`, ...copies)] : []),
    step('the first time', first.row),
    step('the second time', second.row),
  ]);
}

/** It leaves the account, and reaches the one, that its client named. */
function judgeAccounts(bank: Bank, { tx, order, debits, sends, credits }: Journey): void {
  if (order === undefined || order.to === '') return;
  const sent = sends.map(({ to, ...send }) => ({ ...send, account: to }));
  const stray =
    debits.find(({ account }) => account !== order.account) ??
    [...sent, ...credits].find(({ account }) => account !== order.to);
  if (stray === undefined) return;
  const [rule, did] = debits.includes(stray as Posting) ? ['debit', 'debited from'] : ['credit', 'credited to'];
  bank.blame(rule, [stray.node, stray.account], () => [
    `${bank.spell(tx)} was ${did} ${stray.account} by ${stray.node}`,
    step('the client asked', order.row),
    step(`it went to ${stray.account}`, stray.row),
  ]);
}

/** Only the group that holds an account changes it. */
function judgeGroups(bank: Bank, { tx, order, debits, credits }: Journey): void {
  if (order === undefined) return;
  const { names, ofNode } = bank.holders;
  const holderOf = ({ account }: Posting) => groupFor(bank.history, order, account);
  const stray = [...debits, ...credits].find((one) => holderOf(one) >= 0 && holderOf(one) !== ofNode(one.node));
  if (stray === undefined) return;
  const { node, account, pays, row } = stray;
  bank.blame(pays ? 'debit' : 'credit', [node], () => [
    `${bank.spell(tx)} was ${pays ? 'debited' : 'credited'} at ${node} of ${names[ofNode(node)]}, but ${names[holderOf(stray)]} holds account ${account}`,
    step('the client asked', order.row),
    step(`${node} changes ${account}`, row),
  ]);
}

/** At rest, what has happened to one half of a transfer has happened to the other. */
function judgeHalves(bank: Bank, { tx, order, debits, sends, credits }: Journey): void {
  const { history, holders, rest } = bank;
  const isCarried = history.header.spec.transit !== undefined;
  const tell = (one: Station | undefined, did: string, missing: string, rule: string, place: string) => {
    if (one === undefined) return;
    bank.blame(rule, [one.node], () => [
      `${bank.spell(tx)} was ${did} at ${one.node} and never ${missing} ${place}`,
      step(`it was ${did}`, one.row),
      step('the system came to rest', rest),
    ]);
  };
  const reports = (node: string) => postingsOf(history).reporting.has(node);
  if (rest < 0) return;
  if (isCarried) {
    if (sends.length === 0) tell(debits[0], 'debited', 'sent', 'debit', 'from there');
    const sent = sends.find(({ node }) => reports(node));
    if (debits.length === 0) tell(sent, 'sent', 'debited', 'debit', 'there');
    const taken = sends.find(({ consumed, to }) => consumed >= 0 && reports(to));
    if (credits.length === 0 && taken !== undefined)
      tell({ ...taken, node: taken.to, row: taken.consumed }, 'taken', 'credited', 'credit', 'there');
    return;
  }
  if (order === undefined || order.to === '' || order.account === order.to) return;
  if (debits.length * credits.length > 0 || (whyNotFinal(history) ?? whyBlocked(history))) return;
  const isHeard = (account: string) => holders.nodes[groupFor(history, order, account)]?.some(reports);
  const placeOf = (account: string) => `in ${holders.names[groupFor(history, order, account)] || 'any node'}`;
  if (credits.length === 0 && isHeard(order.to)) tell(debits[0], 'debited', 'credited', 'credit', placeOf(order.to));
  if (debits.length === 0 && isHeard(order.account))
    tell(credits[0], 'credited', 'debited', 'debit', placeOf(order.account));
}

/** Nothing is credited before it has come. */
function judgeArrival(bank: Bank, { tx, credits: [first], sends }: Journey): void {
  if (first === undefined) return;
  if (sends.some(({ to, delivered }) => to === first.node && (delivered[0] ?? first.row) < first.row)) return;
  bank.blame('credit', [first.node], () => [
    `${first.node} credited ${bank.spell(tx)} ${sends.length === 0 ? 'and nobody had sent it' : 'before it had come'}`,
    step('it was credited', first.row),
    ...sends.map(({ row, to }) => step(`it was sent to ${to}`, row)),
  ]);
}

/** What the client was told, against what became of the money. */
function judgeAnswer(bank: Bank, { tx, order, debits, sends }: Journey, hasTraffic: boolean): void {
  const left: Station | undefined = debits[0] ?? sends[0];
  if (left === undefined) {
    if (order?.applied === undefined || !hasTraffic) return;
    return bank.blame('debit', [], () => [
      `a client was told that ${bank.spell(tx)} was done, but it was never ${postingsOf(bank.history).reporting.has(order.account) ? 'debited or sent' : 'sent'}`,
      step('asked for', order.row),
      step('told to be done', order.applied),
    ]);
  }
  const isDenied = order !== undefined && fatesOf(bank.history).get(tx) === 'never';
  if (bank.orders.size === 0 || (order !== undefined && !isDenied)) return;
  const refused = order?.refused;
  const why = !isDenied
    ? 'no client had asked for it'
    : `it was said to have ${refused === undefined ? 'failed' : 'been refused'}`;
  bank.blame(refused === undefined ? 'debit' : 'refusal', [left.node], () => [
    `${bank.spell(tx)} left ${left.node}, but ${why}`,
    step('it left', left.row),
    step(why, order && (deniedAt(order) ?? -1)),
  ]);
}

/** What any node says of a transfer at the end, against whether it has left. */
function judgeOutcomes(bank: Bank): void {
  for (const { tx, node, outcome, row } of finalPhase(bank.history).outcomes) {
    const { order, debits = [], sends = [] } = journeysOf(bank.history).get(tx) ?? {};
    const left: Station | undefined = debits[0] ?? sends[0];
    // Where its client was told the same, or all say that it never was, that has been told.
    const isTold = left === undefined ? order?.applied !== undefined : fatesOf(bank.history).get(tx) === 'never';
    if (outcome !== (left === undefined ? 'applied' : 'never') || isTold || !isNew(bank.told, `outcome ${tx}`))
      continue;
    const [was, but] =
      left === undefined ? ['done', 'it never left its account'] : ['never done', `it left ${left.node}`];
    bank.blame('debit', [], () => [
      `at the end ${node} says that ${bank.spell(tx)} was ${was}, but ${but}`,
      step('it left', left?.row),
      step(`${node} answers "${outcome}"`, row),
    ]);
  }
}
