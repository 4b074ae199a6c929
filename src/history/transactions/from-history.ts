import type { History } from '../history.js';
import { extractBankTransactions, whyVersionsAreMissing } from './from-bank-results.js';
import { extractTxnTransactions, hasTxnOperations } from './from-txn-operations.js';
import type { Transactions, UnsupportedTransactions } from './model.js';

/** A function defers the conversion of a log until a check needs its transactions. */
type TransactionsSource = Transactions | UnsupportedTransactions | (() => Transactions);

const cache = new WeakMap<History, TransactionsSource>();
const converted = new WeakSet<History>();

/**
 * Returns the client operations of a history as transactions. The result is cached. There are three sources:
 *
 * - An imported log, whose importer has called `setTransactions`.
 * - Operations `{"do":"txn","ops":[...]}` with the micro-operations `["append", key, value]`, `["r", key, null]` and
 *   `["w", key, value]`. The `ok` is `{"ops":[...]}` with the reads filled in: a list for lists (null means empty), and
 *   a value or null for registers. If writes report versions, the `ok` has `["w", key, version, replaced]` and
 *   `["r", key, version]`, where version 0 or null is the initial state.
 * - The operations of a bank with the `chain` observation model.
 */
export function transactionsOf(history: History): Transactions | UnsupportedTransactions {
  const source = cache.get(history) ?? extractTransactions(history);
  const transactions = typeof source === 'function' ? source() : source;
  cache.set(history, transactions);
  return transactions;
}

/** Attaches the transactions that an importer extracted to its history, or the reason why it has none. */
export function setTransactions(history: History, transactions: TransactionsSource): void {
  cache.set(history, transactions);
  converted.add(history);
}

/** Whether an importer supplied the transactions, so that they do not come from `txn` operations. */
export function isConvertedLog(history: History): boolean {
  return converted.has(history);
}

function extractTransactions(history: History): Transactions | UnsupportedTransactions {
  if (hasTxnOperations(history)) return extractTxnTransactions(history);
  const reason = whyVersionsAreMissing(history.header.spec);
  return reason === undefined ? extractBankTransactions(history) : { unsupported: reason };
}
