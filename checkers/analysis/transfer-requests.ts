import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { oncePerHistory } from './once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_INFO, ENDED_OK } from './operations.js';
import { type ClientReply, clientRepliesOf, isDefiniteErrorReply } from './replies.js';

/** What a client wants done with money. */
export interface TransferTerms {
  /** The operation's name. */
  operation: string;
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
export interface TransferRequest extends TransferTerms {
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
export const transferRequestsOf: (history: History) => ReadonlyMap<string, TransferRequest> = oncePerHistory(
  (history) => {
    const operations = clientOperationsOf(history);
    const requests = new Map<string, TransferRequest>();
    const requestOf: (TransferRequest | undefined)[] = [];
    for (let i = 0; i < operations.count; i++) {
      const terms = operations.isHarness(i) ? undefined : parseTransferTerms(history, operations.args(i));
      if (terms?.tx === '') terms.tx = history.txName(history.tx[operations.invoke[i]]);
      if (terms === undefined || terms.tx === '') continue;
      let request = requests.get(terms.tx);
      if (request === undefined) {
        const [client, row] = [operations.client(i), operations.invoke[i]];
        requests.set(terms.tx, (request = Object.assign(terms, { client, row, appliedAt: '', write: undefined })));
      }
      requestOf[i] = request;
    }
    const late = findLateReplies(history);
    for (const i of operations.byEnd) {
      const request = requestOf[i];
      if (request === undefined) continue;
      const reply = late.get(i);
      const row = reply?.row ?? operations.end[i];
      const body = reply === undefined ? operations.result(i) : history.body(row);
      if (operations.ending[i] === ENDED_FAIL || body.type === 'error') request.failed = row;
      else if (operations.ending[i] === ENDED_OK || reply !== undefined)
        recordResult(request, row, body, reply?.node ?? history.participants[operations.at[i]] ?? '');
      else request.info = row;
    }
    return requests;
  },
);

/** The row at which its client learnt for certain that it had not been carried out. */
export function rejectedAt({ refused, failed, info }: TransferRequest): number | undefined {
  return refused ?? (info === undefined ? failed : undefined);
}

/**
 * What came when an operation had been given up tells its end all the same: a result, which a vote is not, or the error by
 * which the last of its requests was turned away for good. Where groups commit together, so does an abort, whenever it comes: that
 * is said of the transaction, whatever became of other requests for it.
 */
function findLateReplies(history: History): ReadonlyMap<number, ClientReply> {
  const late = new Map<number, ClientReply>();
  const rejected = new Map<number, Set<number>>();
  for (const reply of clientRepliesOf(history)) {
    const { isExtra, request, requests, operation, row } = reply;
    if (clientOperationsOf(history).ending[operation] !== ENDED_INFO) continue;
    const { code, result } = history.body(row);
    const isAborted = history.header.spec.atomicCommit !== undefined && code === ERROR_CODES.abort.code;
    const isEnd = isDefiniteErrorReply(history, reply)
      ? getOrCreate(rejected, operation, () => new Set()).add(request).size === requests
      : result !== undefined;
    if (isAborted || (isEnd && isExtra)) getOrCreate(late, operation, () => reply);
  }
  return late;
}

function recordResult(
  request: TransferRequest,
  row: number,
  { result, account, write }: Record<string, unknown>,
  at: string,
): void {
  if (request.account === '' && typeof account === 'string') request.account = account;
  if (result === 'refused') {
    request.refused = row;
    return;
  }
  request.applied = row;
  request.appliedAt = at;
  request.write ??= write;
}

/** What an invoke says of money; undefined where it moves none. The payer is the node asked, unless it is named. */
export function parseTransferTerms(history: History, args: Record<string, unknown>): TransferTerms | undefined {
  const { do: name, at, tx, amount, change, from, to, account } = args;
  if (amount === undefined && change === undefined) return undefined;
  const { accounts, spec } = history.header;
  const operation = typeof name === 'string' ? name : 'change';
  const absoluteAmount = amount === undefined ? Math.abs(Number(change)) : Number(amount);
  const id = typeof tx === 'string' ? tx : '';
  if (to !== undefined)
    return {
      operation,
      tx: id,
      amount: absoluteAmount,
      account: String(from ?? at),
      to: String(to),
      change: -absoluteAmount,
    };
  const sign = Object.hasOwn(spec.changes ?? {}, operation) ? spec.changes![operation] : undefined;
  const names = Object.keys(accounts);
  return {
    operation,
    tx: id,
    amount: absoluteAmount,
    account: typeof account === 'string' ? account : names.length === 1 ? names[0] : '',
    to: '',
    change: typeof change === 'number' ? change : sign === undefined ? undefined : sign * absoluteAmount,
  };
}

/** By how much an order changes an account, once it is done; undefined where that is not known. */
export function balanceChangeOf(
  { account, to, amount, change }: Omit<TransferTerms, 'operation' | 'tx'>,
  target: string,
): number | undefined {
  if (account === to && to !== '') return 0;
  return target === to ? amount : target === account ? change : 0;
}

/** `transfer c1-3 (a pays b 5)`, `deposit c1-3 of 170`. */
export function formatTransferTerms({ operation, tx, account, to, amount }: Omit<TransferTerms, 'change'>): string {
  return to === '' ? `${operation} ${tx} of ${amount}` : `transfer ${tx} (${account} pays ${to} ${amount})`;
}

/** The same with its client, where it does not name the payer: `c1's deposit c1-3 of 170`. */
export function formatTransferRequest(request: TransferRequest): string {
  return request.to === '' ? `${request.client}'s ${formatTransferTerms(request)}` : formatTransferTerms(request);
}

/** A transfer as its client asked for it, as far as one did. */
export function formatTransfer(history: History, tx: string): string {
  const request = transferRequestsOf(history).get(tx);
  return request === undefined ? `transfer ${tx}` : formatTransferRequest(request);
}
