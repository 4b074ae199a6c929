import { ERROR_CODES } from '../../../history/error-codes.js';
import { harnessOf } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { type CounterSource, matchSend } from './source.js';

export interface TransactionCounters {
  /** Operations of which a client's request was delivered to the node. A forwarded request counts where the client sent it. */
  transactions: number | null;
  /** Those that succeeded, if the node's last reply to reach the client was not an error. */
  transactionsSuccessful: number | null;
  /** Those in which that reply was an error, and those that the node answered and that failed or were refused. */
  transactionsFailed: number | null;
  /** The sum of the times from the client's first request to the node until the node's last reply arrived. */
  transactionTimeMs: number | null;
  transactionsTimed: number | null;
  lockTimeouts: number | null;
  transactionsPerSecond: number | null;
}

/** What one client operation has exchanged with one node, over all of its attempts. */
interface Exchange {
  node: number;
  sentAt: number;
  isDelivered: boolean;
  /** The node's last reply that reached the client. */
  reply?: { at: number; isError: boolean };
  hadLockConflict: boolean;
}

interface OpenOperation {
  tx: number;
  exchanges: Map<number, Exchange>;
  requests: number[];
}

const LOCK_CONFLICT_CODES: readonly unknown[] = [ERROR_CODES.abort.code, ERROR_CODES.txnConflict.code];

/** Counts the client operations that each node received, and how they ended. */
export function countTransactions(history: History): CounterSource<TransactionCounters> {
  const { kind, process, ref, time, tx } = history;
  const send = history.kindOf('relay', 'send');
  const deliver = history.kindOf('relay', 'deliver');
  const isError = matchSend(history, 'error');
  const harness = history.participantOf(harnessOf(history.header));
  const totals = history.participants.map(() => ({ received: 0, successful: 0, failed: 0, ns: 0, conflicts: 0 }));
  /** Keyed by the client's process. */
  const open = new Map<number, OpenOperation>();
  /** Keyed by the send event of a request. Holds only the requests of open operations. */
  const exchangeOf = new Map<number, Exchange>();
  /** The time during which at least one operation was open. */
  let busyNs = 0;
  let lastChangeAt = 0;

  function onRequest(row: number, operation: OpenOperation): void {
    // A client may still be repeating the decision of an earlier transfer.
    if (tx[row] !== -1 && operation.tx !== -1 && tx[row] !== operation.tx) return;
    const node = history.to[row]!;
    if (node < 0) return;
    if (!operation.exchanges.has(node))
      operation.exchanges.set(node, { node, sentAt: time[row]!, isDelivered: false, hadLockConflict: false });
    exchangeOf.set(row, operation.exchanges.get(node)!);
    operation.requests.push(row);
  }

  function onDelivery(row: number, message: number): void {
    const requested = exchangeOf.get(message);
    if (requested?.isDelivered === false) {
      requested.isDelivered = true;
      totals[requested.node]!.received++;
    }
    const answered = exchangeOf.get(ref[message]!);
    if (answered === undefined) return;
    answered.reply = { at: time[row]!, isError: isError(message) };
    answered.hadLockConflict ||= isError(message) && LOCK_CONFLICT_CODES.includes(history.body(message).code);
  }

  function onCompletion(row: number, outcome: string, operation: OpenOperation): void {
    for (const request of operation.requests) exchangeOf.delete(request);
    const isSuccess = outcome === 'ok' && history.body(row).result !== 'refused';
    for (const { node, sentAt, reply, hadLockConflict } of operation.exchanges.values()) {
      const total = totals[node]!;
      if (hadLockConflict) total.conflicts++;
      if (reply === undefined || (outcome === 'info' && !reply.isError)) continue;
      total[isSuccess && !reply.isError ? 'successful' : 'failed']++;
      total.ns += reply.at - sentAt;
    }
  }

  return {
    observe(row, actor) {
      if (kind[row] === deliver) return onDelivery(row, ref[row]!);
      const operation = open.get(process[row]!);
      if (kind[row] === send) return operation && onRequest(row, operation);
      const { v, k } = history.kinds[kind[row]!]!;
      if (v !== 'client' || actor === harness) return;
      if (open.size > 0) busyNs += time[row]! - lastChangeAt;
      lastChangeAt = time[row]!;
      if (k === 'invoke') open.set(process[row]!, { tx: tx[row]!, exchanges: new Map(), requests: [] });
      else if (open.delete(process[row]!)) onCompletion(row, k, operation!);
    },
    countersOf(node) {
      const { received, successful, failed, ns, conflicts } = totals[node]!;
      // Imported logs have operations but no messages, so nothing shows which node served them.
      const ifRecorded = (value: number) => (send < 0 ? null : value);
      return {
        transactions: ifRecorded(received),
        transactionsSuccessful: ifRecorded(successful),
        transactionsFailed: ifRecorded(failed),
        transactionTimeMs: ifRecorded(ns / 1e6),
        transactionsTimed: ifRecorded(successful + failed),
        lockTimeouts: history.header.spec.postings?.hold === undefined ? null : ifRecorded(conflicts),
        transactionsPerSecond: busyNs === 0 ? null : ifRecorded((successful + failed) / (busyNs / 1e9)),
      };
    },
  };
}
