/**
 * Money leaves a node when the node sends a transfer, and arrives when it consumes one. So its messages give each node a timeline of
 * balances. A cut is one point of each timeline.
 */

import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { createFieldScanner, parseNumberAt } from '../../src/history/json/field-scanner.js';
import { addExact, type ExactNumber, subtractExact } from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { possibleConsumptionOf } from '../evidence/events/consumption.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { hasOccurred } from '../evidence/faults/observed-conditions.js';
import { findUntoleratedFault } from '../evidence/faults/preconditions.js';
import { isPrintedEvent, memberEvidenceOf } from '../evidence/members/member-order.js';

export interface SentTransfer {
  row: number;
  amount: ExactNumber;
  sender: number;
  receiver: number;
  /** The first point of the sender's timeline that includes it. */
  point: number;
  /** The first point of the receiver's timeline that includes it, or Infinity. */
  consumedAt: number;
}

/** The transfers from one node to another, in the order of their sends. */
interface ChannelLog {
  transfers: SentTransfer[];
  points: number[];
  /** For each transfer: the point by which the receiver had consumed it and all earlier ones. */
  consumedBy: number[];
}

interface TimelinePoint {
  balance: ExactNumber;
  /** By sender: the last of its transfers that this balance includes, and the event by which it was consumed. */
  received: readonly ({ transfer: SentTransfer; row: number } | undefined)[];
  /** True if it adds the last message that the node had consumed by that event. */
  isBeingHandled?: boolean;
}

/** The balances of one node, each with the event from which it holds. */
export interface BalanceTimeline {
  points: TimelinePoint[];
  rows: number[];
  /** The transfers that the node consumed, in order. */
  credits: { transfer: SentTransfer; row: number }[];
  /** By receiver. */
  outgoing: Map<number, ChannelLog>;
}

/**
 * Returns a timeline for each node, or undefined if the history does not show the transfers. Messages for which `idOf` returns the
 * same are copies of one transfer.
 */
function buildTimelines(history: History, idOf: (send: number) => string): BalanceTimeline[] | undefined {
  const { nodes, accounts } = history.header;
  const timelines = nodes.map(
    (node): BalanceTimeline => ({
      points: [{ balance: accounts[node], received: [] }],
      rows: [-1],
      credits: [],
      outgoing: new Map(),
    }),
  );
  const amountField = createFieldScanner(history, ['amount']);
  const transfers = new Map<number, SentTransfer>();
  const firstSends = new Map<string, SentTransfer>();
  const indexOfNode = (row: number) => nodes.indexOf(nodeAt(history, row));

  function onSend(row: number): void {
    const sender = indexOfNode(row);
    const { points, rows } = timelines[sender];
    amountField.scan(row);
    const amount = parseNumberAt(amountField.bytes(), amountField.offsets[0]);
    const receiver = nodes.indexOf(history.participants[history.to[row]]);
    const sent = { row, amount, sender, receiver, point: points.length, consumedAt: Infinity };
    const transfer = firstSends.getOrInsert(idOf(row), sent);
    transfers.set(row, transfer);
    if (transfer.row !== row) return;
    const { balance, received } = points.at(-1)!;
    points.push({ balance: subtractExact(balance, amount), received });
    rows.push(row);
  }

  function onConsumed(delivery: number, row: number, isBeingHandled: boolean): void {
    const transfer = transfers.get(history.ref[delivery]);
    if (transfer === undefined || transfer.consumedAt < Infinity) return;
    const { points, rows, credits } = timelines[indexOfNode(delivery)];
    const { balance, received: earlier } = points.at(-1)!;
    const received = [...earlier];
    if (transfer.point > (earlier[transfer.sender]?.transfer.point ?? 0)) received[transfer.sender] = { transfer, row };
    transfer.consumedAt = points.length;
    points.push({ balance: addExact(balance, transfer.amount), received, isBeingHandled });
    rows.push(row);
    credits.push({ transfer, row });
  }

  const { count, at, delivery } = possibleConsumptionOf(history);
  let next = 0;
  for (const row of [...transferSendsOf(history), history.length]) {
    for (; next < count && at[next] <= row; next++) onConsumed(delivery[next], at[next], at[next + 1] !== at[next]);
    if (row < history.length) onSend(row);
  }
  for (const transfer of firstSends.values()) {
    const { outgoing } = timelines[transfer.sender];
    const log = outgoing.getOrInsertComputed(transfer.receiver, () => ({ transfers: [], points: [], consumedBy: [] }));
    log.transfers.push(transfer);
    log.points.push(transfer.point);
    log.consumedBy.push(Math.max(transfer.consumedAt, log.consumedBy.at(-1) ?? 0));
  }
  // The history of members may show their sends without any receipt.
  const showsReceipts =
    memberEvidenceOf(history) === undefined ? firstSends.size > 0 : timelines.some(({ credits }) => credits.length > 0);
  const isReadable = timelines.every(({ points }) => !Number.isNaN(points.at(-1)!.balance));
  return showsReceipts && isReadable ? timelines : undefined;
}

/** A message that repeats a transaction ID, or else a whole body, may be a retransmission or a second payment. Both are tried. */
export const readingsOf = oncePerHistory((history): BalanceTimeline[][] => {
  const { tx, to } = history;
  const sends = transferSendsOf(history);
  function byContent(send: number): string {
    const content = tx[send] < 0 ? canonicalJson({ ...history.body(send), msg_id: null }) : tx[send];
    return `${nodeAt(history, send)} ${to[send]} ${content}`;
  }
  const hasRepeats = new Set(Array.from(sends, byContent)).size < sends.length;
  return [String, ...(hasRepeats ? [byContent] : [])]
    .map((idOf) => buildTimelines(history, idOf))
    .filter((timelines) => timelines !== undefined);
});

export const transferSendsOf = oncePerHistory((history) => {
  const { nodes, spec } = history.header;
  const type = history.typeOf(spec.transit!.message);
  const isBetweenNodes = (row: number) =>
    nodes.includes(nodeAt(history, row)) && nodes.includes(history.participants[history.to[row]]);
  return rowsOfKind(history, 'relay', 'send').filter(
    (row) => type >= 0 && history.type[row] === type && isBetweenNodes(row),
  );
});

/** Whether the timelines show each transfer once. */
export const areTimelinesCertain = oncePerHistory((history): boolean => {
  const { spec } = history.header;
  const sends = transferSendsOf(history);
  if (findUntoleratedFault(history) !== undefined || hasOccurred(history, 'crashes')) return false;
  if (spec.tolerates.loss && sends.some((row) => history.tx[row] < 0)) return false;
  const evidence = memberEvidenceOf(history);
  return (
    evidence === undefined ||
    (evidence.unpaired.length === 0 && !evidence.events.keys().some((row) => isPrintedEvent(history, row)))
  );
});

/** Otherwise a timeline may have a receipt too early, because it counts a transfer as consumed once it is delivered. */
export function areReceiptsInOrder(history: History): boolean {
  if (history.header.host === 'sim' || memberEvidenceOf(history) !== undefined) return true;
  const { exact } = possibleConsumptionOf(history);
  return history.processes.every(({ role }, process) => role !== 'node' || exact[process] === 1);
}

export const hasNegativeTransfers = oncePerHistory((history: History): boolean => {
  const { invoke, args } = clientOperationsOf(history);
  const amounts = [
    ...Array.from(invoke, (_, i) => args(i).amount),
    ...Array.from(transferSendsOf(history), (row) => history.body(row).amount),
  ];
  return amounts.some((amount) => Number(amount) < 0);
});

/** Returns the last point that a node had reached at an event. */
export function pointAt({ rows }: BalanceTimeline, row: number): number {
  return firstAbove(rows, row) - 1;
}

/**
 * Returns the point that a node was at when it reported this balance, or undefined if it had another balance then. It may record its
 * state just before it applies the transfer that it is handling, as in the algorithm of Lai and Yang.
 */
export function findReportedPoint(timeline: BalanceTimeline, row: number, balance: ExactNumber): number | undefined {
  const { points, rows } = timeline;
  const point = pointAt(timeline, row);
  if (points[point].balance === balance) return point;
  return rows[point] === row && points[point].isBeingHandled && points[point - 1].balance === balance
    ? point - 1
    : undefined;
}

/** Returns the transfers that the cut's senders have sent, and its receivers have not consumed. */
export function listInFlight(timelines: readonly BalanceTimeline[], cut: readonly number[]): SentTransfer[] {
  const inFlight: SentTransfer[] = [];
  for (const [sender, { outgoing }] of timelines.entries())
    for (const [receiver, { transfers, points, consumedBy }] of outgoing)
      for (let i = firstAbove(points, cut[sender]) - 1; i >= 0 && consumedBy[i] > cut[receiver]; i--)
        if (transfers[i].consumedAt > cut[receiver]) inFlight.push(transfers[i]);
  return inFlight.sort((a, b) => a.row - b.row);
}

/** Whether a transfer was in flight at some time between two events. */
export function wasMoneyMoving(history: History, from: number, to: number): boolean {
  const [timelines = []] = readingsOf(history);
  return timelines.some(({ outgoing }, sender) =>
    outgoing.entries().some(([receiver, { points, consumedBy }]) => {
      const last = firstAbove(points, pointAt(timelines[sender], to)) - 1;
      return last >= 0 && consumedBy[last] > pointAt(timelines[receiver], from);
    }),
  );
}
