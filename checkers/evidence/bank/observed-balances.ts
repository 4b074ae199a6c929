import type { History } from '../../../src/history/history.js';
import { createSupersededReadTest } from '../../../src/history/superseded-reads.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../calls/operations.js';
import { type ClientResult, clientRepliesOf, clientResultsOf, type ObservedReply } from '../calls/replies.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';
import { transferRequestsOf } from './transfer-requests.js';

/** A balance that a node returned to a client or reported in a local event. */
export interface ObservedBalance {
  row: number;
  /** The event at which the operation was invoked. For a retried transaction, the first invocation. */
  requestedAt: number;
  node: string;
  account: string;
  balance: number;
  /** The account's version, or NaN if the node gave none. */
  version: number;
  /** The unparsed write set that the balance reflects. See `WriteSetSpec`. */
  seen: unknown;
  also: unknown;
  /** The related transaction, or '' if there is none. */
  tx: string;
  /**
   * Where the balance appeared: in the result of an applied transfer (`made`), a refusal, a read, a local event, or
   * the final read (`dump`).
   */
  source: 'made' | 'refused' | 'read' | 'event' | 'dump';
}

/** All balances in the results of operations, including the harness's final read, in history order. */
export const observedBalancesOf: (history: History) => readonly ObservedBalance[] = oncePerHistory((history) => {
  const balances: ObservedBalance[] = [];
  const { invoke } = clientOperationsOf(history);
  const isSuperseded = createSupersededReadTest(history);
  for (const result of clientResultsOf(history))
    if (result.node !== '' && !isSuperseded(invoke[result.operation])) collectBalances(history, result, balances);
  return balances;
});

/** Balances that nodes returned from their own replicas, each attributed to the message that first carried it. */
export const localObservedBalancesOf: (history: History) => readonly ObservedBalance[] = oncePerHistory((history) => {
  const { ofNode, ofAccount } = ownershipTimelineOf(history);
  const originOf = replyOriginsOf(history);
  const balances: ObservedBalance[] = [];
  for (const reply of clientRepliesOf(history)) {
    const row = originOf(reply);
    const node = nodeAt(history, row);
    const result = history.body(reply.row);
    collectBalances(history, { operation: reply.operation, row, node, result }, balances);
  }
  // The result of a transfer between clusters also contains a balance from the other cluster. Drop those.
  return balances.filter(({ node, account, row }) => ofNode(node) === ofAccount(account, row));
});

function collectBalances(
  history: History,
  { operation, row, node, result }: ClientResult,
  balances: ObservedBalance[],
): void {
  // A collected balance is a past state without a version, which snapshot-consistency checks.
  const collect = history.header.spec.snapshots?.collect;
  if (collect !== undefined && clientOperationsOf(history).args(operation).do === collect) return;
  const invoke = clientOperationsOf(history).invoke[operation];
  const name = txAt(history, invoke);
  const tx = typeof name === 'string' ? name : '';
  // The reply to a retry may repeat the original result, so it is only as recent as the first request.
  const request = transferRequestsOf(history).get(tx);
  const requestedAt = request?.row ?? invoke;
  const { legs, accounts, result: outcome } = result;
  const defaultSource = outcome === 'refused' ? 'refused' : request === undefined ? 'read' : 'made';
  const source = Array.isArray(legs) ? 'made' : Array.isArray(accounts) ? 'dump' : defaultSource;
  for (const entry of [legs, accounts, [result]].find(Array.isArray) as unknown[]) {
    const { account, version, balance, seen, also } = (entry ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string' || typeof balance !== 'number') continue;
    const number = typeof version === 'number' ? version : Number.NaN;
    // This is a hot path, and an object spread costs ten times as much as a literal.
    balances.push({ row, requestedAt, node, account, balance, version: number, seen, also, tx, source });
  }
}

/**
 * Returns a function that finds the message in which a reply originated. A node may forward a request to another node,
 * which sends the complete reply back nested in a message. Such a reply says nothing about the forwarding node's
 * replica. O(deliveries), plus for each reply the deliveries made while its request was pending.
 */
export const replyOriginsOf = oncePerHistory((history): ((reply: ObservedReply) => number) => {
  const { process, processes, ref, type } = history;
  const nestedMessages = (row: number) =>
    Object.values(history.body(row)).filter((part) => typeof (part as Fields | null)?.type === 'string') as Fields[];
  /** For each message type: whether its messages contain nested messages. */
  const isEnvelope = new Map<number, boolean>();
  const envelopesByProcess = processes.map((): number[] => []);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const sent = ref[row];
    if (sent < 0 || processes[process[sent]].role !== 'node') continue;
    if (isEnvelope.getOrInsertComputed(type[sent], () => nestedMessages(sent).length > 0))
      envelopesByProcess[process[row]].push(row);
  }
  return ({ request, row: last }) => {
    const body = history.body(last);
    const isSame = (message: Fields) =>
      ['type', 'tx', 'account', 'version'].every((field) => message[field] === body[field]);
    for (let row = last; ;) {
      const rows = envelopesByProcess[process[row]];
      const candidates = rows.slice(firstAbove(rows, request), firstAbove(rows, row));
      const from = candidates.find((delivery) => nestedMessages(ref[delivery]).some(isSame));
      if (from === undefined) return row;
      row = ref[from];
    }
  };
});

type Fields = Record<string, unknown>;
