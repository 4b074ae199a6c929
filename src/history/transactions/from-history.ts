import type { History } from '../history.js';
import { extractBankTransactions, whyVersionsAreMissing } from './from-bank-results.js';
import { extractTxnTransactions, hasTxnOperations } from './from-txn-operations.js';
import type { Transactions } from './model.js';

/** Why the operations of a history cannot be judged as transactions. */
export interface UnsupportedTransactions {
  unsupported: string;
}

const cache = new WeakMap<History, Transactions | UnsupportedTransactions>();

/**
 * The client operations of a history as transactions, read once however many ask. Three kinds of histories have them:
 *
 * - imported ones, whose reader has noted them (`noteTransactions`);
 * - operations `{"do":"txn","ops":[...]}` of micro-operations `["append", key, value]`, `["r", key, null]` and
 *   `["w", key, value]`, whose `ok` is `{"ops":[...]}`, the same with what the reads found: a list for appends (null: an
 *   empty one), a value or null for writes. Where every write tells versions, `ok` has `["w", key, version, replaced]` and
 *   `["r", key, version]`, and version 0 or null is the key as it was at the start;
 * - operations of banks under the observation model `chain`.
 */
export function transactionsOf(history: History): Transactions | UnsupportedTransactions {
  let transactions = cache.get(history);
  if (transactions === undefined) cache.set(history, (transactions = extractTransactions(history)));
  return transactions;
}

/** Notes what the reader of an imported log has made of its operations, or why nothing. */
export function setTransactions(history: History, transactions: Transactions | UnsupportedTransactions): void {
  cache.set(history, transactions);
}

function extractTransactions(history: History): Transactions | UnsupportedTransactions {
  if (hasTxnOperations(history)) return extractTxnTransactions(history);
  const reason = whyVersionsAreMissing(history.header.spec);
  return reason === undefined ? extractBankTransactions(history) : { unsupported: reason };
}
