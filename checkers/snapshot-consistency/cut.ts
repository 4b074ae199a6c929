/**
 * Checks the cut of a snapshot without knowing the algorithm that took it. A snapshot is right if each node's timeline has a point
 * with the recorded balance, such that no point includes a transfer that its sender's point does not, and the channels hold what is
 * in flight between the points. The search starts where the states were shown and rolls nodes back, as in Chase and Garg's detection
 * of linear predicates (1998).
 *
 * A node that applies a transfer late, or debits one before it sends it, has less money than its messages imply. Finding no cut
 * therefore proves a violation only if every node reported exactly the balance that its timeline had at that moment.
 */

import type { History } from '../../src/history/history.js';
import { addExact, isBelow, isNegative, subtractExact, sumExact } from '../../src/support/exact-numbers.js';
import { type Diagnosis, type FindingsBuilder, step } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { findUntoleratedFault } from '../evidence/faults/preconditions.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import {
  type ChannelComparison,
  type ChannelDifference,
  createChannelComparison,
  findNodeToRollBack,
  formatChannelDifference,
} from './channel-contents.js';
import { formatSnapshot, ownRecordsOf, type ShownPart, type ShownSnapshot } from './shown-snapshots.js';
import {
  areReceiptsInOrder,
  areTimelinesCertain,
  type BalanceTimeline,
  findReportedPoint,
  hasNegativeTransfers,
  listInFlight,
  pointAt,
  readingsOf,
} from './timelines.js';

/** Returns a transfer that the node's point includes, although the point of its sender does not. */
function findOrphan(timelines: readonly BalanceTimeline[], cut: readonly number[], node: number) {
  return timelines[node].points[cut[node]].received.find((one, sender) => one && one.transfer.point > cut[sender]);
}

/** Whether some consistent cut between the event `since` and the events of the states has those states, and these channels. */
function hasMatchingCut(
  timelines: readonly BalanceTimeline[],
  states: readonly ShownPart[],
  { compare }: ChannelComparison,
  since: number,
): boolean {
  const earliest = timelines.map((timeline) => pointAt(timeline, since));
  const cut = states.map(({ row }, node) => pointAt(timelines[node], row));
  const mustRollBack = (point: number, node: number) =>
    timelines[node].points[point].balance !== states[node].amount || findOrphan(timelines, cut, node) !== undefined;
  for (;;) {
    let node = cut.findIndex(mustRollBack);
    if (node < 0) {
      const differences = compare(listInFlight(timelines, cut));
      if (differences.length === 0) return true;
      const name = differences.map(findNodeToRollBack).find(Boolean);
      node = states.findIndex(({ place }) => place === name);
    }
    if (node < 0 || --cut[node] < earliest[node]) return false;
  }
}

/** Returns for each state the event in which its own node reported it, or undefined if one did not. */
function findOwnRecords(history: History, { isReturned }: ShownSnapshot, states: readonly ShownPart[]) {
  const isOwn = ({ member, place }: ShownPart) => member === place && !isReturned;
  if (states.every(isOwn)) return states;
  const records = states.map((state) => {
    const isItsRecord = ({ row, name, amount }: ShownPart) =>
      row < state.row && amount === state.amount && (name === state.name || name === '' || state.name === '');
    return ownRecordsOf(history).get(state.place)?.findLast(isItsRecord) ?? (isOwn(state) ? state : undefined);
  });
  return records.every((record) => record !== undefined) ? records : undefined;
}

/** Whether each state that a node reported in the whole run was its balance at that moment. */
const reportsAtOnce = oncePerHistory((history) =>
  readingsOf(history).some((timelines) =>
    history.header.nodes.every((name, node) =>
      ownRecordsOf(history)
        .get(name)
        ?.every(({ row, amount }) => findReportedPoint(timelines[node], row, amount) !== undefined),
    ),
  ),
);

/**
 * Returns the event before which the cut cannot lie, or -1. In a long run, some older cut has the same balances by chance. A program
 * may also return an old snapshot, so the request bounds the cut only if the nodes have recorded their states since.
 */
function findEarliestEvent(
  history: History,
  { requested = -1 }: ShownSnapshot,
  records?: readonly ShownPart[],
): number {
  const isFresh = requested >= 0 && records?.every(({ row }) => row > requested);
  return isFresh && reportsAtOnce(history) ? requested : -1;
}

/**
 * Whether the states, each recorded where it was reported, could be a consistent cut of nodes that hold money back. No state may
 * then exceed what its node had consumed, without the transfers that were sent after their senders' states. What it lacks must be in
 * the channels that lead to it.
 */
function isWithinReportedCut(
  timelines: readonly BalanceTimeline[],
  records: readonly ShownPart[],
  { incoming }: ChannelComparison,
): boolean {
  const cut = records.map(({ row }, node) => pointAt(timelines[node], row));
  const inFlight = listInFlight(timelines, cut);
  return timelines.every(({ points, credits }, node) => {
    const { place, amount, row: reported } = records[node];
    const beyondCut = credits.filter(({ transfer, row }) => row <= reported && transfer.point > cut[transfer.sender]);
    const limit = subtractExact(points[cut[node]].balance, sumExact(beyondCut.map(({ transfer }) => transfer.amount)));
    if (isBelow(limit, amount)) return false;
    const due = sumExact([limit, ...inFlight.filter(({ receiver }) => receiver === node).map((one) => one.amount)]);
    return incoming === undefined || addExact(amount, incoming.get(place) ?? 0) === due;
  });
}

/** Rules `cut` and `channel`, for a snapshot with the right total. Returns false if the history shows too little to check them. */
export function checkShownCut(findings: FindingsBuilder, snapshot: ShownSnapshot): boolean {
  const { history } = findings;
  const { nodes } = history.header;
  const readings = readingsOf(history);
  const states = nodes.flatMap((node) => snapshot.states.find(({ place }) => place === node) ?? []);
  if (readings.length === 0 || states.length < nodes.length) return checkChannelSigns(findings, snapshot);
  const isCollected = states.some(({ member, place }) => member !== place);
  const channels = createChannelComparison(history, snapshot, !isCollected);
  const records = findOwnRecords(history, snapshot, states);
  // A receipt that is counted too early would make some report differ from its timeline.
  const isInOrder = areReceiptsInOrder(history) || reportsAtOnce(history);
  const isCertain = areTimelinesCertain(history) && isInOrder && !snapshot.isGuessed;
  const since = isCertain ? findEarliestEvent(history, snapshot, records) : -1;
  const matches = (shown: ChannelComparison) =>
    readings.some((timelines) => hasMatchingCut(timelines, states, shown, since));
  if (matches(channels)) return true;
  if (!isCertain) return checkChannelSigns(findings, snapshot);

  const title = formatSnapshot(snapshot);
  const reporters = new Set(snapshot.channels.map(({ member }) => member));
  if (reporters.size === 1 && matches(createChannelComparison(history, snapshot, false))) {
    const why = `${title} is right only if ${[...reporters]} reported channels that lead to other nodes. If so, give each a field "to". Otherwise let every node report its channels, even empty ones`;
    findings.unjudged('channel', 'ambiguous', why, 'unstated-assumption');
    return true;
  }
  if (
    records !== undefined &&
    readings.some((timelines) => checkReportedCut(findings, title, timelines, records, channels))
  )
    return true;
  if (checkChannelSigns(findings, snapshot)) return true;
  if (records !== undefined && readings.some((timelines) => isWithinReportedCut(timelines, records, channels)))
    return false;
  // Members need not report every message.
  if (memberEvidenceOf(history) !== undefined) return false;
  findings.unjudged(
    'cut',
    'ambiguous',
    `${title} has the right total, but the transfers give no consistent cut with its states and channels. Either the snapshot is wrong, or a node applies transfers late. Let each node report its own state when it records it, and "recv" when it applies a transfer`,
    'unstated-assumption',
  );
  return true;
}

/** Reports what is wrong with the cut at which the nodes reported their states. Returns false if they had other balances there. */
function checkReportedCut(
  findings: FindingsBuilder,
  title: string,
  timelines: readonly BalanceTimeline[],
  records: readonly ShownPart[],
  { compare }: ChannelComparison,
): boolean {
  const cut = records.map(({ row, amount }, node) => findReportedPoint(timelines[node], row, amount));
  if (!cut.every((point) => point !== undefined)) return false;
  const orphan = cut.map((_, node) => findOrphan(timelines, cut, node)).find(Boolean);
  if (orphan === undefined) {
    const [difference] = compare(listInFlight(timelines, cut));
    findings.lazyViolation('channel', () => explainChannel(title, records, difference));
    return true;
  }
  const { transfer, row } = orphan;
  const from = records[transfer.sender];
  const to = records[transfer.receiver];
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

function explainChannel(title: string, records: readonly ShownPart[], difference: ChannelDifference): Diagnosis {
  const { from, to, transfers, rows } = difference;
  const ends = records.filter(({ place }) => !(from && to) || place === from || place === to);
  const steps = [
    ...transfers.map(({ sender, receiver, amount, row }) =>
      step(`${records[sender].place} sends ${amount} to ${records[receiver].place}`, row),
    ),
    ...ends.map(({ place, amount, row }) => step(`${place} records the balance ${amount}`, row)),
  ];
  return [
    `${title} ${formatChannelDifference(difference)} Its total is right, because another error makes up for this one.`,
    ...steps.sort((a, b) => a.events[0] - b.events[0]),
    ...(rows.length > 0 ? [step('the snapshot shows that money in flight', ...rows)] : []),
  ];
}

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
