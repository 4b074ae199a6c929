import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { ownFieldAt } from '../../../src/history/meaning.js';
import type { ExactNumber } from '../../../src/support/exact-numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { findLateReplies, repliedOperationsOf } from '../calls/replies.js';
import { inferredNameOf, inferUpdate } from './updates.js';

/** The arguments of a transfer, deposit or withdrawal. */
export interface TransferTerms {
  /** The operation's name. */
  operation: string;
  tx: string;
  amount: number;
  /** The source account of a transfer, or the account of a deposit or withdrawal. '' if the client does not name it. */
  account: string;
  /** The destination account. '' for a deposit or withdrawal. */
  to: string;
  /** The signed change to `account`. Undefined if the direction is unknown; see `changes` in the system's spec. */
  change: number | undefined;
}

/**
 * A transfer that a client requested under one transaction id, with its results. `applied`, `refused`, `failed` and
 * `info` are the events at which it ended that way. A retried transfer may have several of them.
 */
export interface TransferRequest extends TransferTerms {
  client: string;
  /** The first invocation event. */
  row: number;
  applied?: number;
  refused?: number;
  failed?: number;
  info?: number;
  /** The node that replied `applied`, or '' if none did. */
  appliedAt: string;
  /** The write id from the result. See `WriteSetSpec`. */
  write: unknown;
}

/** All requested transfers by transaction id, in history order. */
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
      const origin = { client: operations.client(i), row: operations.invoke[i] };
      if (request === undefined)
        requests.set(terms.tx, (request = Object.assign(terms, origin, { appliedAt: '', write: undefined })));
      else if (!hasSameTerms(request, terms)) {
        const earlier = operations.invoke.indexOf(request.row);
        if (rankClaim(history, i) > rankClaim(history, earlier)) Object.assign(request, terms, origin);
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

function hasSameTerms(a: TransferTerms, b: TransferTerms): boolean {
  return a.operation === b.operation && a.amount === b.amount && a.account === b.account && a.to === b.to;
}

/**
 * If one ID is used for different transfers, it belongs to the request that reaches a node first, which need not be the one that
 * was sent first. Returns how strongly the replies suggest that for an operation: a result most, and a definite error least.
 */
function rankClaim(history: History, operation: number): number {
  const ending = clientOperationsOf(history).ending[operation];
  if (ending === ENDED_OK || repliedOperationsOf(history).has(operation)) return 2;
  return ending === ENDED_FAIL ? 0 : 1;
}

/** Returns the event at which the client learned that the transfer was definitely not applied, if there is one. */
export function rejectedAt({ refused, failed, info }: TransferRequest): number | undefined {
  return refused ?? (info === undefined ? failed : undefined);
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

/** Returns an invocation's update as terms, which have the nearest doubles. Returns undefined if it moves no money. */
export function parseTransferTerms(history: History, args: Record<string, unknown>): TransferTerms | undefined {
  const update = inferUpdate(history.header, args);
  if (update === undefined) return undefined;
  const { amount, requested, hasDirection } = update;
  return {
    operation: inferredNameOf(args),
    tx: typeof args.tx === 'string' ? args.tx : '',
    amount: Number(amount),
    account: requested[0].account,
    to: requested.at(1)?.account ?? '',
    change: hasDirection ? Number(requested[0].change) : undefined,
  };
}

/** Returns the signed change that a transfer makes to account `target`, or undefined if the direction is unknown. */
export function balanceChangeOf(
  { account, to, amount, change }: Omit<TransferTerms, 'operation' | 'tx'>,
  target: string,
): number | undefined {
  if (account === to && to !== '') return 0;
  return target === to ? amount : target === account ? change : 0;
}

/** Formats as `transfer c1-3 (amount 5, account a → b)` or `deposit c1-3 (amount 170)`. */
export function formatTransferTerms(
  history: History,
  { operation, tx, account, to, amount }: Omit<TransferTerms, 'change' | 'amount'> & { amount: ExactNumber },
  amountField = 'amount',
): string {
  return to === ''
    ? `${operationNoun(operation)} ${tx} (${amountField} ${amount})`
    : `transfer ${tx} (${amountField} ${amount}, account ${formatAccount(history, account)} → ${formatAccount(history, to)})`;
}

/** Like `formatTransferTerms`, but names the client of a deposit or withdrawal: `c1's deposit c1-3 (amount 170)`. */
export function formatTransferRequest(history: History, request: TransferRequest): string {
  const terms = formatTransferTerms(history, request, ownFieldAt(history, request.row, 'amount'));
  return request.to === '' ? `${request.client}'s ${terms}` : terms;
}

/** Formats a transfer as its client requested it, or as `transfer TX` if no client did. */
export function formatTransfer(history: History, tx: string): string {
  const request = transferRequestsOf(history).get(tx);
  return request === undefined ? `transfer ${tx}` : formatTransferRequest(history, request);
}

/** Returns the noun for an operation in messages. Most operation names are already nouns. */
export function operationNoun(name: string): string {
  return name === 'withdraw' ? 'withdrawal' : name;
}
