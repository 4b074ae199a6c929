/**
 * A body can match its schema and still contradict the terms of its transfer, which are the accounts and the amount that the client
 * requested. That has two possible causes. If the node reports wrongly what it did, the body is malformed. If it reports accurately
 * that it did the wrong thing, the body must remain evidence for the checkers of the bank.
 *
 * Suppose that t1 moves money from a to b, and the legs of its reply name a and c. The reply is malformed, unless the nodes also
 * report that they changed a and c for t1.
 */

import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { appendCompact } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { reportedPostingsOf } from '../../evidence/bank/postings.js';
import { balanceChangeOf, parseTransferTerms, type TransferTerms } from '../../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { mismatchedRepliesOf } from '../../evidence/calls/transaction-replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { truncateNodeText } from './exit-summary.js';

type Body = Record<string, unknown>;

/**
 * What clients asked for. A node that repeats an invalid account or amount from a request has executed that request,
 * which is a bug in the bank and not in its reporting. A client may reuse a transaction id with other terms.
 */
const requestedOf = oncePerHistory((history) => {
  const { count, args, isHarness } = clientOperationsOf(history);
  const requested = { accounts: new Set(), amounts: new Set(), terms: new Map<unknown, TransferTerms[]>() };
  for (let operation = 0; operation < count; operation++) {
    if (isHarness(operation)) continue;
    const fields = args(operation);
    for (const name of [fields.account, fields.from, fields.to]) requested.accounts.add(String(name));
    requested.amounts.add(fields.amount);
    const terms = parseTransferTerms(history, fields);
    if (terms !== undefined) requested.terms.set(terms.tx, appendCompact(requested.terms.get(terms.tx), terms));
  }
  return requested;
});

export function isRequestedAmount(history: History, amount: unknown): boolean {
  return requestedOf(history).amounts.has(amount);
}

/** Describes how a body that matches `schema` contradicts the bank's accounts or the request that it reports on. */
export function findTermsProblem(history: History, row: number, schema: object): string | undefined {
  if (!mentionsAccounts(schema)) return undefined;
  const body = history.body(row);
  const problem = findUnknownAccount(history, body) ?? findWrongLegs(history, body) ?? wrongHoldsOf(history).get(row);
  return problem && truncateNodeText(problem);
}

/** Most publications name no account, and need not be parsed. */
const schemasWithAccounts = new WeakMap<object, boolean>();

function mentionsAccounts(schema: object): boolean {
  if (!schemasWithAccounts.has(schema)) schemasWithAccounts.set(schema, JSON.stringify(schema).includes('"account"'));
  return schemasWithAccounts.get(schema)!;
}

const accountsIn = (list: unknown): unknown[] => (Array.isArray(list) ? list.map((entry) => entry?.account) : []);
const hasAccounts = oncePerHistory((history) => Object.keys(history.header.accounts).length > 0);

function findUnknownAccount(history: History, { account, legs, accounts, held }: Body): string | undefined {
  const isUnknown = (name: unknown) =>
    typeof name === 'string' &&
    !Object.hasOwn(history.header.accounts, name) &&
    hasAccounts(history) &&
    !requestedOf(history).accounts.has(name);
  const findIn = (list: unknown) => accountsIn(list).find(isUnknown);
  const name = isUnknown(account) ? account : (findIn(legs) ?? findIn(accounts) ?? findIn(held));
  return name === undefined ? undefined : `account "${name}" does not exist`;
}

const postedOf = oncePerHistory(
  (history) => new Set(reportedPostingsOf(history).all.map(({ tx, account }) => `${tx} ${account}`)),
);

function findWrongLegs(history: History, { tx, legs }: Body): string | undefined {
  const named = accountsIn(legs);
  const terms = named.length === 2 ? requestedOf(history).terms.get(tx) : undefined;
  if (terms === undefined || terms.some(({ account, to }) => named.includes(account) && named.includes(to)))
    return undefined;
  // If the nodes report that they changed exactly these accounts, the reply is accurate and the bank is wrong.
  if (named[0] !== named[1] && named.every((name) => postedOf(history).has(`${tx} ${name}`))) return undefined;
  const [{ account, to }] = terms;
  const nameOf = (leg: unknown) => formatAccount(history, leg);
  return `its legs name accounts ${named.map(nameOf).join(' and ')}, but ${tx} is a transfer from ${nameOf(account)} to ${nameOf(to)}`;
}

/**
 * Describes each `hold` event whose change is not that of its transfer. If nodes go on to apply such a change, or
 * received its amount in a message, the events are accurate and remain evidence for the other checkers.
 */
const wrongHoldsOf = oncePerHistory((history): ReadonlyMap<number, string> => {
  const { hold, post } = history.header.spec.postings ?? {};
  const wrong = new Map<number, string>();
  const changes = new Set<string>();
  const amounts = new Set<string>();
  for (const row of rowsOfKind(history, 'node', hold)) {
    const { tx, account, change } = history.body(row);
    const terms = requestedOf(history).terms.get(tx) ?? [];
    const expected = terms.map((one) => balanceChangeOf(one, String(account)));
    if (typeof change !== 'number' || expected[0] === undefined || expected.includes(change)) continue;
    wrong.set(
      row,
      `it holds a change of ${change} on account ${formatAccount(history, account)}, but ${tx} changes it by ${expected[0]}`,
    );
    changes.add(`${tx} ${account} ${change}`);
    if (Math.abs(change) !== terms[0].amount) amounts.add(`${tx} ${Math.abs(change)}`);
  }
  if (wrong.size === 0) return wrong;
  const isApplied = (row: number) => {
    const { tx, account, change } = history.body(row);
    return changes.has(`${tx} ${account} ${change}`);
  };
  const hasAmount = (value: unknown): boolean =>
    typeof value === 'object' &&
    value !== null &&
    (amounts.has(`${(value as Body).tx} ${(value as Body).amount}`) || Object.values(value).some(hasAmount));
  const isAccurate =
    rowsOfKind(history, 'node', post).some(isApplied) ||
    rowsOfKind(history, 'relay', 'send').some((row) => hasAmount(history.body(row)));
  return isAccurate ? new Map() : wrong;
});

/** Reports each transaction whose reply does not repeat the steps of its request. */
export function checkTransactionReplies({ history, lazyViolation }: FindingsBuilder): void {
  const { invoke, end, args, client } = clientOperationsOf(history);
  for (const { operation, difference } of mismatchedRepliesOf(history))
    lazyViolation('malformed', () => [
      `${args(operation).at}'s reply to a transaction of ${client(operation)} does not match the request: ${truncateNodeText(difference)}.`,
      step(`${client(operation)} requests the transaction`, invoke[operation]),
      step(`${client(operation)} receives the reply`, end[operation]),
    ]);
}
