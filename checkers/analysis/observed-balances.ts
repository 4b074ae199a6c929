import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { rowsOfKind, txAt } from './event-index.js';
import { nodeAt } from './incarnations.js';
import { firstAbove } from './numbers.js';
import { oncePerHistory } from './once-per-history.js';
import { clientOperationsOf } from './operations.js';
import { ownershipTimelineOf } from './ownership.js';
import { type ClientReply, type ClientResult, clientRepliesOf, clientResultsOf } from './replies.js';
import { transferRequestsOf } from './transfer-requests.js';

/** A balance that a node tells somebody, wherever it says so. */
export interface ObservedBalance {
  row: number;
  /** The row in which it was first asked for. */
  requestedAt: number;
  node: string;
  account: string;
  balance: number;
  /** Of the account; NaN where it is not told. */
  version: number;
  /** The set of writes that the balance reflects, as it was told: see WriteSetSpec. */
  seen: unknown;
  also: unknown;
  /** The transaction that it speaks of, '' if none. */
  tx: string;
  /** Told as what the transaction made of the account, as a reason to refuse it, to whoever asked, in an event of its node, at the end. */
  source: 'made' | 'refused' | 'read' | 'event' | 'dump';
}

/** Balances that clients, and the harness at the end, were told in results: in the order of the history. */
export const observedBalancesOf: (history: History) => readonly ObservedBalance[] = oncePerHistory((history) => {
  const balances: ObservedBalance[] = [];
  for (const result of clientResultsOf(history)) if (result.node !== '') collectBalances(history, result, balances);
  return balances;
});

/** Balances that nodes answered from their own copies, each in the message by which its node said it first. */
export const localObservedBalancesOf: (history: History) => readonly ObservedBalance[] = oncePerHistory((history) => {
  const { ofNode, ofAccount } = ownershipTimelineOf(history);
  const originOf = replyOriginsOf(history);
  const balances: ObservedBalance[] = [];
  for (const reply of clientRepliesOf(history)) {
    const row = originOf(reply);
    collectBalances(history, { ...reply, row, node: nodeAt(history, row), result: history.body(reply.row) }, balances);
  }
  // Of a payment that concerns others, too, a node tells what they said of theirs.
  return balances.filter(({ node, account, row }) => ofNode(node) === ofAccount(account, row));
});

function collectBalances(
  history: History,
  { operation, row, node, result }: ClientResult,
  balances: ObservedBalance[],
): void {
  const invoke = clientOperationsOf(history).invoke[operation];
  const name = txAt(history, invoke);
  const tx = typeof name === 'string' ? name : '';
  // Who is asked again for the same transaction may say again what he said.
  const request = transferRequestsOf(history).get(tx);
  const requestedAt = request?.row ?? invoke;
  const { legs, accounts, result: outcome } = result;
  const defaultSource = outcome === 'refused' ? 'refused' : request === undefined ? 'read' : 'made';
  const source = Array.isArray(legs) ? 'made' : Array.isArray(accounts) ? 'dump' : defaultSource;
  for (const entry of [legs, accounts, [result]].find(Array.isArray) as unknown[]) {
    const { account, version, balance, seen, also } = (entry ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string' || typeof balance !== 'number') continue;
    const number = typeof version === 'number' ? version : Number.NaN;
    // No spread: this is a hot path, and a spread costs ten times the literal.
    balances.push({ row, requestedAt, node, account, balance, version: number, seen, also, tx, source });
  }
}

/**
 * The message by which an answer was first said. A node may ask another one, which sends it the answer whole, within a message:
 * then this says nothing of the copy of who hands it on. O(deliveries), and of each answer those that came meanwhile.
 */
export const replyOriginsOf = oncePerHistory((history): ((reply: ClientReply) => number) => {
  const { process, processes, ref, type } = history;
  const nestedMessages = (row: number) =>
    Object.values(history.body(row)).filter((part) => typeof (part as Fields | null)?.type === 'string') as Fields[];
  /** By type of message: whether such ones have others within. */
  const isEnvelope = new Map<number, boolean>();
  const envelopesByProcess = processes.map((): number[] => []);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const sent = ref[row];
    if (sent < 0 || processes[process[sent]].role !== 'node') continue;
    if (getOrCreate(isEnvelope, type[sent], () => nestedMessages(sent).length > 0))
      envelopesByProcess[process[row]].push(row);
  }
  return ({ request, row: last }) => {
    const body = history.body(last);
    const isSame = (message: Fields) =>
      ['type', 'tx', 'account', 'version'].every((field) => message[field] === body[field]);
    for (let row = last; ; ) {
      const rows = envelopesByProcess[process[row]];
      const candidates = rows.slice(firstAbove(rows, request), firstAbove(rows, row));
      const from = candidates.find((delivery) => nestedMessages(ref[delivery]).some(isSame));
      if (from === undefined) return row;
      row = ref[from];
    }
  };
});

type Fields = Record<string, unknown>;
