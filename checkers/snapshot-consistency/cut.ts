/**
 * Checks the cut of a snapshot without knowing the algorithm that took it. Money leaves a node when the node sends a transfer, and
 * arrives when it consumes one, so its messages give each node a timeline of balances. A snapshot is right if each timeline has a
 * point with the recorded balance, such that no point includes a transfer that its sender's point does not. The search starts where
 * the states were shown and rolls receivers back, as in Garg and Waldecker's detection of conjunctive predicates (1994).
 *
 * A node that applies a transfer late, or debits one before it sends it, has less money than its messages imply. Finding no cut
 * therefore proves a violation only if every node reported exactly the balance that its timeline had at that moment.
 */

import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { createFieldScanner, parseNumberAt } from '../../src/history/json/field-scanner.js';
import { addIfAbsent } from '../../src/support/collections.js';
import {
  addExact,
  type ExactNumber,
  isBelow,
  isNegative,
  subtractExact,
  sumExact,
} from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { possibleConsumptionOf } from '../evidence/events/consumption.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { hasOccurred } from '../evidence/faults/observed-conditions.js';
import { findUntoleratedFault } from '../evidence/faults/preconditions.js';
import { isPrintedEvent, memberEvidenceOf } from '../evidence/members/member-order.js';
import { formatSnapshot, type ShownPart, type ShownSnapshot } from './shown-snapshots.js';

interface SentTransfer {
  row: number;
  amount: ExactNumber;
  sender: number;
  /** The first point of the sender's timeline that includes it. */
  point: number;
}

interface TimelinePoint {
  balance: ExactNumber;
  /** By sender: the last of its transfers that this balance includes, and the event by which it was consumed. */
  received: readonly ({ transfer: SentTransfer; row: number } | undefined)[];
}

/** The balances of one node, each with the event from which it holds. */
interface Timeline {
  points: TimelinePoint[];
  rows: number[];
  /** The transfers that the node consumed, in order. */
  credits: { transfer: SentTransfer; row: number }[];
}

/**
 * Returns a timeline for each node, or undefined if the history does not show the transfers. Messages for which `idOf` returns the
 * same are copies of one transfer.
 */
function buildTimelines(history: History, idOf: (send: number) => string): Timeline[] | undefined {
  const { nodes, accounts } = history.header;
  const timelines = nodes.map(
    (node): Timeline => ({ points: [{ balance: accounts[node], received: [] }], rows: [-1], credits: [] }),
  );
  const amountField = createFieldScanner(history, ['amount']);
  const transfers = new Map<number, SentTransfer>();
  const firstSends = new Map<string, SentTransfer>();
  const consumed = new Set<SentTransfer>();
  const indexOfNode = (row: number) => nodes.indexOf(nodeAt(history, row));

  function onSend(row: number): void {
    const sender = indexOfNode(row);
    const { points, rows } = timelines[sender];
    amountField.scan(row);
    const amount = parseNumberAt(amountField.bytes(), amountField.offsets[0]);
    const transfer = firstSends.getOrInsert(idOf(row), { row, amount, sender, point: points.length });
    transfers.set(row, transfer);
    if (transfer.row !== row) return;
    const { balance, received } = points.at(-1)!;
    points.push({ balance: subtractExact(balance, amount), received });
    rows.push(row);
  }

  function onConsumed(delivery: number, row: number): void {
    const transfer = transfers.get(history.ref[delivery]);
    if (transfer === undefined || !addIfAbsent(consumed, transfer)) return;
    const { points, rows, credits } = timelines[indexOfNode(delivery)];
    const { balance, received: earlier } = points.at(-1)!;
    const received = [...earlier];
    if (transfer.point > (earlier[transfer.sender]?.transfer.point ?? 0)) received[transfer.sender] = { transfer, row };
    points.push({ balance: addExact(balance, transfer.amount), received });
    rows.push(row);
    credits.push({ transfer, row });
  }

  const { count, at, delivery } = possibleConsumptionOf(history);
  let next = 0;
  for (const row of [...transferSendsOf(history), history.length]) {
    for (; next < count && at[next] <= row; next++) onConsumed(delivery[next], at[next]);
    if (row < history.length) onSend(row);
  }
  const isReadable = timelines.every(({ points }) => !Number.isNaN(points.at(-1)!.balance));
  return consumed.size > 0 && isReadable ? timelines : undefined;
}

/** A message that repeats a transaction ID, or else a whole body, may be a retransmission or a second payment. Both are tried. */
const readingsOf = oncePerHistory((history): Timeline[][] => {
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

const transferSendsOf = oncePerHistory((history) => {
  const { nodes, spec } = history.header;
  const type = history.typeOf(spec.transit!.message);
  const isBetweenNodes = (row: number) =>
    nodes.includes(nodeAt(history, row)) && nodes.includes(history.participants[history.to[row]]);
  return rowsOfKind(history, 'relay', 'send').filter(
    (row) => type >= 0 && history.type[row] === type && isBetweenNodes(row),
  );
});

/** Whether the timelines show each transfer once, and in its true order with the reports of the states. */
const areTimelinesCertain = oncePerHistory((history): boolean => {
  const { spec, host } = history.header;
  const sends = transferSendsOf(history);
  if (findUntoleratedFault(history) !== undefined || hasOccurred(history, 'crashes')) return false;
  if (spec.tolerates.loss && sends.some((row) => history.tx[row] < 0)) return false;
  const evidence = memberEvidenceOf(history);
  if (evidence !== undefined)
    return evidence.unpaired.length === 0 && !evidence.events.keys().some((row) => isPrintedEvent(history, row));
  const { exact } = possibleConsumptionOf(history);
  return host === 'sim' || history.processes.every(({ role }, process) => role !== 'node' || exact[process] === 1);
});

/** Returns a transfer that the node's point includes, although the point of its sender does not. */
function findOrphan(timelines: readonly Timeline[], cut: readonly number[], node: number) {
  return timelines[node].points[cut[node]].received.find((one, sender) => one && one.transfer.point > cut[sender]);
}

/** Whether some consistent cut at or before `latest` has these balances. O(transfers x nodes²). */
function hasConsistentCut(
  timelines: readonly Timeline[],
  balances: readonly ExactNumber[],
  latest: readonly number[],
): boolean {
  const cut = [...latest];
  const mustRollBack = (point: number, node: number) =>
    timelines[node].points[point].balance !== balances[node] || findOrphan(timelines, cut, node) !== undefined;
  for (let node = cut.findIndex(mustRollBack); node >= 0; node = cut.findIndex(mustRollBack))
    if (--cut[node] < 0) return false;
  return true;
}

/**
 * Whether the states, each recorded where it was reported, could be a consistent cut of nodes that hold money back. No state may
 * then exceed what its node had consumed, without the transfers that were sent after their senders' states.
 */
function isWithinReportedCut(timelines: readonly Timeline[], states: readonly ShownPart[]): boolean {
  return timelines.every(({ points, rows, credits }, node) => {
    const { member, place, amount, row: reported } = states[node];
    const beyondCut = credits.filter(
      ({ transfer, row }) => row <= reported && transfer.row > states[transfer.sender].row,
    );
    const { balance } = points[firstAbove(rows, reported) - 1];
    const limit = subtractExact(balance, sumExact(beyondCut.map(({ transfer }) => transfer.amount)));
    return member === place && !isBelow(limit, amount);
  });
}

/** Rule `cut`, for a snapshot with the right total. Returns false if the history shows too little to check it. */
export function checkShownCut(findings: FindingsBuilder, snapshot: ShownSnapshot): boolean {
  const { history } = findings;
  const { nodes } = history.header;
  const states = nodes.flatMap((node) => snapshot.states.find(({ place }) => place === node) ?? []);
  if (readingsOf(history).length === 0 || states.length < nodes.length) return checkChannelSigns(findings, snapshot);
  const readings = readingsOf(history).map((timelines) => ({
    timelines,
    latest: states.map(({ row }, node) => firstAbove(timelines[node].rows, row) - 1),
  }));
  const balances = states.map(({ amount }) => amount);
  if (readings.some(({ timelines, latest }) => hasConsistentCut(timelines, balances, latest))) return true;
  if (!areTimelinesCertain(history) || snapshot.isGuessed) return checkChannelSigns(findings, snapshot);

  const title = formatSnapshot(snapshot);
  const reportedAtOnce = readings.find(({ timelines, latest }) =>
    states.every(
      ({ member, place, amount }, node) => member === place && amount === timelines[node].points[latest[node]].balance,
    ),
  );
  if (reportedAtOnce !== undefined) {
    const { timelines, latest } = reportedAtOnce;
    const receiver = nodes.findIndex((_, node) => findOrphan(timelines, latest, node));
    const { transfer, row } = findOrphan(timelines, latest, receiver)!;
    const from = states[transfer.sender];
    const to = states[receiver];
    findings.violation(
      'cut',
      `the state that ${to.place} recorded for ${title} includes a transfer of ${transfer.amount} that ${from.place} sent after recording its own state.`,
      step(`${from.place} records its state`, from.row),
      step(`${from.place} sends the transfer`, transfer.row),
      step(`${to.place} consumes the transfer`, row),
      step(`${to.place} records its state`, to.row),
    );
    return true;
  }
  if (checkChannelSigns(findings, snapshot)) return true;
  if (!snapshot.isReturned && readings.some(({ timelines }) => isWithinReportedCut(timelines, states))) return false;
  // Members need not report every message, and a node may hold a transfer back until the earlier ones have arrived.
  if (memberEvidenceOf(history) !== undefined || hasOccurred(history, 'loss', 'reordering')) return false;
  findings.unjudged(
    'cut',
    'ambiguous',
    `${title} has the right total, but the transfers give no consistent cut with its states. Either the snapshot is wrong, or a node applies transfers late. Let each node report its own state when it records it, and "recv" when it applies a transfer`,
    'unstated-assumption',
  );
  return true;
}

const hasNegativeTransfers = oncePerHistory((history: History): boolean => {
  const { invoke, args } = clientOperationsOf(history);
  const amounts = [
    ...Array.from(invoke, (_, i) => args(i).amount),
    ...Array.from(transferSendsOf(history), (row) => history.body(row).amount),
  ];
  return amounts.some((amount) => Number(amount) < 0);
});

/**
 * A program that computes a channel as "sent minus received" always gets the right total, but a wrong cut can make that difference
 * negative. Returns true if it has reported such a channel. An amount without a sender may be one node's own count of what it has sent
 * and received, as in Mattern's algorithm, so only the sum of those must not be negative.
 */
function checkChannelSigns({ history, violation }: FindingsBuilder, snapshot: ShownSnapshot): boolean {
  for (const parts of Map.groupBy(snapshot.channels, ({ place, hasSender }) => (hasSender ? place : '')).values()) {
    const amount = sumExact(parts.map((part) => part.amount));
    if (!isNegative(amount) || hasNegativeTransfers(history) || findUntoleratedFault(history) !== undefined) continue;
    violation(
      'cut',
      `${formatSnapshot(snapshot)} has ${amount} in flight. A negative amount means that a state includes money that its sender had not yet sent.`,
      step(`${parts[0].member} shows ${amount} in flight`, ...parts.map(({ row }) => row)),
    );
    return true;
  }
  return false;
}
