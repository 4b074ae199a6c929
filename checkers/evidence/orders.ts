import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { type Answer, answersOf, isTurnedAway } from './answers.js';
import { kept } from './kept.js';
import { oncePerHistory } from './once-per-history.js';
import { FAIL, INFO, OK, operationsOf } from './operations.js';

/** What a client wants done with money. */
export interface Terms {
  /** The operation's name. */
  does: string;
  tx: string;
  amount: number;
  /** The account that pays or, where there is no `to`, the one that changes; '' where the client does not say. */
  account: string;
  /** Who is paid; '' where money enters or leaves the bank. */
  to: string;
  /** By how much `account` changes; undefined where its direction is not known: see `changes` of a spec. */
  change: number | undefined;
}

/**
 * Money that a client asked to be moved, under one transaction id, and what it learnt of it: rows, missing where it
 * did not come to that. What is asked for again may have come to several ends.
 */
export interface Order extends Terms {
  client: string;
  /** Row of the first invoke. */
  row: number;
  applied?: number;
  refused?: number;
  failed?: number;
  info?: number;
  /** The node that said `applied`, '' if none. */
  appliedAt: string;
  /** The name that its result gave it: see WriteSetSpec. */
  write: unknown;
}

/** By transaction id, in the order of the history. */
export const ordersOf: (history: History) => ReadonlyMap<string, Order> = oncePerHistory((history) => {
  const operations = operationsOf(history);
  const orders = new Map<string, Order>();
  const orderOf: (Order | undefined)[] = [];
  for (let i = 0; i < operations.count; i++) {
    const terms = operations.isHarness(i) ? undefined : termsOf(history, operations.asked(i));
    if (terms?.tx === '') terms.tx = history.txName(history.tx[operations.invoke[i]]);
    if (terms === undefined || terms.tx === '') continue;
    let order = orders.get(terms.tx);
    if (order === undefined) {
      const [client, row] = [operations.client(i), operations.invoke[i]];
      orders.set(terms.tx, (order = Object.assign(terms, { client, row, appliedAt: '', write: undefined })));
    }
    orderOf[i] = order;
  }
  const late = lateAnswers(history);
  for (const i of operations.byEnd) {
    const order = orderOf[i];
    if (order === undefined) continue;
    const answer = late.get(i);
    const row = answer?.row ?? operations.end[i];
    const told = answer === undefined ? operations.result(i) : history.body(row);
    if (operations.ending[i] === FAIL || told.type === 'error') order.failed = row;
    else if (operations.ending[i] === OK || answer !== undefined)
      learn(order, row, told, answer?.node ?? history.participants[operations.at[i]] ?? '');
    else order.info = row;
  }
  return orders;
});

/** The row at which its client learnt for certain that it had not been carried out. */
export function deniedAt({ refused, failed, info }: Order): number | undefined {
  return refused ?? (info === undefined ? failed : undefined);
}

/**
 * What came when an operation had been given up tells its end all the same: a result, which a vote is not, or the error by
 * which the last of its requests was turned away for good. Where groups commit together, so does an abort, whenever it comes: that
 * is said of the transaction, whatever became of other requests for it.
 */
function lateAnswers(history: History): ReadonlyMap<number, Answer> {
  const late = new Map<number, Answer>();
  const turnedAway = new Map<number, Set<number>>();
  for (const answer of answersOf(history)) {
    const { isExtra, request, requests, operation, row } = answer;
    if (operationsOf(history).ending[operation] !== INFO) continue;
    const { code, result } = history.body(row);
    const isAborted = history.header.spec.atomicCommit !== undefined && code === ERROR_CODES.abort.code;
    const isEnd = isTurnedAway(history, answer)
      ? kept(turnedAway, operation, () => new Set()).add(request).size === requests
      : result !== undefined;
    if (isAborted || (isEnd && isExtra)) kept(late, operation, () => answer);
  }
  return late;
}

function learn(order: Order, row: number, { result, account, write }: Record<string, unknown>, at: string): void {
  if (order.account === '' && typeof account === 'string') order.account = account;
  if (result === 'refused') {
    order.refused = row;
    return;
  }
  order.applied = row;
  order.appliedAt = at;
  order.write ??= write;
}

/** What an invoke says of money; undefined where it moves none. The payer is the node asked, unless it is named. */
export function termsOf(history: History, asked: Record<string, unknown>): Terms | undefined {
  const { do: name, at, tx, amount, change, from, to, account } = asked;
  if (amount === undefined && change === undefined) return undefined;
  const { accounts, spec } = history.header;
  const does = typeof name === 'string' ? name : 'change';
  const money = amount === undefined ? Math.abs(Number(change)) : Number(amount);
  const id = typeof tx === 'string' ? tx : '';
  if (to !== undefined)
    return { does, tx: id, amount: money, account: String(from ?? at), to: String(to), change: -money };
  const sign = Object.hasOwn(spec.changes ?? {}, does) ? spec.changes![does] : undefined;
  const names = Object.keys(accounts);
  return {
    does,
    tx: id,
    amount: money,
    account: typeof account === 'string' ? account : names.length === 1 ? names[0] : '',
    to: '',
    change: typeof change === 'number' ? change : sign === undefined ? undefined : sign * money,
  };
}

/** By how much an order changes an account, once it is done; undefined where that is not known. */
export function changeOf({ account, to, amount, change }: Omit<Terms, 'does' | 'tx'>, of: string): number | undefined {
  if (account === to && to !== '') return 0;
  return of === to ? amount : of === account ? change : 0;
}

/** `transfer c1-3 (a pays b 5)`, `deposit c1-3 of 170`. */
export function spellTerms({ does, tx, account, to, amount }: Omit<Terms, 'change'>): string {
  return to === '' ? `${does} ${tx} of ${amount}` : `transfer ${tx} (${account} pays ${to} ${amount})`;
}

/** The same with its client, where it does not name the payer: `c1's deposit c1-3 of 170`. */
export function spellOrder(order: Order): string {
  return order.to === '' ? `${order.client}'s ${spellTerms(order)}` : spellTerms(order);
}

/** A transfer as its client asked for it, as far as one did. */
export function spellTransfer(history: History, tx: string): string {
  const order = ordersOf(history).get(tx);
  return order === undefined ? `transfer ${tx}` : spellOrder(order);
}
