/**
 * Compares what nodes recorded for a Chandy-Lamport snapshot with their messages. The transfers of a channel are numbered in send
 * order, and a `ChannelState` places the cut among them with three counts:
 *
 *     sent         transfers that the sender had sent when it recorded its state
 *     consumed     transfers that the receiver had consumed when it recorded its state
 *     delivered    transfers that had reached the receiver by then, consumed or not
 *
 * With sent = 5 and consumed = 3, the channel's recording must hold transfers 3 and 4. With sent = 3 and consumed = 5, the
 * receiver's state includes money that the sender's state has too, which violates `cut`. A node is exact if it reports when it
 * consumes each message. `closed` is the event that ended a channel's recording, and `isOwn` means a user's system.
 */

import { parseValueAt } from '../../src/history/json/field-scanner.js';
import { ownFieldAt } from '../../src/history/meaning.js';
import { addIfAbsent } from '../../src/support/collections.js';
import { type ExactNumber, negateExact, subtractExact, sumExact } from '../../src/support/exact-numbers.js';
import { nameLikelyCause, step } from '../base/findings.js';
import type { ViolationStep } from '../base/verdict.js';
import { reportedPostingsOf } from '../evidence/bank/postings.js';
import { formatTransfer } from '../evidence/bank/transfer-requests.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import type { ChannelState, SnapshotAnalysis, SnapshotContext, SnapshotNode, SnapshotPart } from './analysis.js';
import { formatChannelTransfer, mayNotHaveJoined, transfersCrossingCut } from './analysis.js';

/** Rule `cut`: the receiver must not consume, before recording, a transfer that was sent after the sender recorded. */
function checkCut({ analysis, snapshot, report }: SnapshotContext, channelState: ChannelState): void {
  if (channelState.sent < 0 || channelState.sent >= channelState.delivered || !hasBothRecords(channelState)) return;
  const { from, to, channel } = channelState;
  const { sent, consumedAt } = channel;
  const { row } = to.record!;
  for (let index = channelState.sent; index < channelState.delivered; index++) {
    if (consumedAt[index] < 0 || consumedAt[index] > row || analysis.lost.has(sent[index])) continue;
    const state = `the state that ${to.node.name} recorded for snapshot ${snapshot.name}`;
    report(
      'cut',
      `${formatChannelTransfer(analysis, channel, index)} is in ${state}, but ${from.node.name} sent it after recording its own state.`,
      recordStep(from),
      step(`${from.node.name} sends the transfer`, sent[index]),
      step(`${to.node.name} consumes the transfer`, consumedAt[index]),
      recordStep(to),
    );
  }
}

const hasBothRecords = ({ from, to }: ChannelState) => from.record !== undefined && to.record !== undefined;

function recordStep({ node, record }: Pick<SnapshotPart, 'node' | 'record'>): ViolationStep {
  return step(`${node.name} records its state`, record!.row);
}

/** Returns true if it is unknown how many of a channel's transfers the receiver had consumed when it recorded. */
function isAmbiguous({ to, delivered, consumed }: ChannelState): boolean {
  return !to.node.isExact && delivered > consumed;
}

/** Rule `state`: a node must record the balance that results from its transfers up to that moment. */
export function checkRecordedStates(context: SnapshotContext): void {
  const { snapshot, findings, reportLazily } = context;
  const allExact = snapshot.parts.every(({ node }) => node.isExact);
  const ambiguous = allExact ? [] : snapshot.channelStates.filter(isAmbiguous);
  if (ambiguous.some(({ sent, delivered }) => sent >= 0 && delivered > sent))
    findings.unjudged(
      'cut',
      'ambiguous',
      `cannot determine which transfers a node had consumed when it recorded its state for snapshot ${snapshot.name}`,
    );
  for (const { to } of ambiguous) {
    const why = `${to.node.name} does not report which messages it had consumed when it recorded its state for snapshot ${snapshot.name}`;
    findings.unjudged(['state', 'channel'], 'ambiguous', why);
  }
  for (const part of snapshot.parts) {
    const { node, record } = part;
    if (record === undefined || record.balance === record.expected || ambiguous.some(({ to }) => to === part)) continue;
    if (Number.isNaN(record.expected)) {
      const why = `${node.name}'s initial balance or the amount of one of its transfers is unknown`;
      findings.unjudged('state', 'unsupported', why);
      continue;
    }
    const field = ownFieldAt(context.analysis.history, record.row, 'balance');
    const recorded = Number.isNaN(record.balance) ? `no ${field}` : `${field} ${record.balance}`;
    const summary = `${node.name} recorded ${recorded} for snapshot ${snapshot.name}. Expected ${record.expected}, based on its transfers up to then.`;
    reportLazily('state', () => {
      const { why, steps } = findStateCause(context, part, subtractExact(record.balance, record.expected));
      const last = step(`${node.name} records ${recorded}`, record.row);
      return [nameLikelyCause(summary, why || undefined), ...steps, last];
    });
  }
}

/** How many transfers on each side of the cut are considered, per channel, as the cause of a wrong state. */
const CAUSE_SEARCH_WINDOW = 64;
const MAX_CITED_POSTINGS = 20;

/**
 * Explains a recorded balance that is off by `difference`. Looks first for postings that the node's messages do not
 * support, then for the transfer nearest to the cut that was wrongly included or left out. `why` is '' if nothing fits.
 */
function findStateCause(
  { analysis, snapshot }: SnapshotContext,
  part: SnapshotPart,
  difference: ExactNumber,
): { why: string; steps: ViolationStep[] } {
  if (part.record!.balance === analysis.history.header.accounts[part.node.name])
    return { why: 'it recorded its initial balance', steps: [] };
  const unbacked = findUnbackedPostings(analysis, part.node).filter(({ row }) => row < part.record!.row);
  if (unbacked.length > 0) {
    if (sumExact(unbacked.map(({ change }) => change)) !== difference) return { why: '', steps: [] };
    const more = unbacked.length === 1 ? '' : ` (and ${unbacked.length - 1} more like it)`;
    return {
      why: `it ${unbacked[0].summary}${more}`,
      steps: unbacked.slice(0, MAX_CITED_POSTINGS).map(({ action, row }) => step(`${part.node.name} ${action}`, row)),
    };
  }
  // Look at the channels with exactly one end at this node. Leaving out an incoming transfer, or including an outgoing one too
  // early, makes the balance too low by its amount. The other two mistakes make it too high.
  let nearest = { distance: CAUSE_SEARCH_WINDOW, why: '', steps: [] as ViolationStep[] };
  for (const { channel, from, to, sent: before, consumed } of snapshot.channelStates) {
    if ((from === part) === (to === part)) continue;
    const { sent, amounts } = channel;
    const cut = to === part ? consumed : before;
    for (
      let index = Math.max(0, cut - CAUSE_SEARCH_WINDOW);
      index < Math.min(sent.length, cut + CAUSE_SEARCH_WINDOW);
      index++
    ) {
      const isBeforeCut = index < cut;
      // At equal distance, prefer a transfer that was left out.
      const distance = isBeforeCut ? cut - 1 - index : index - cut + 0.5;
      if (
        distance >= nearest.distance ||
        amounts[index] !== (isBeforeCut === (to === part) ? negateExact(difference) : difference)
      )
        continue;
      const transfer = formatChannelTransfer(analysis, channel, index);
      const why = isBeforeCut
        ? `the balance leaves out ${transfer}`
        : `the balance includes ${transfer}, which was ${to === part ? 'consumed' : 'sent'} only later`;
      nearest = { distance, why, steps: [step(`${from.node.name} sends the transfer`, sent[index])] };
    }
  }
  return nearest;
}

/** Returns a node's postings that are repeated or have no matching message. O(postings + transfers). */
function findUnbackedPostings(
  { history, channels }: SnapshotAnalysis,
  node: SnapshotNode,
): { summary: string; action: string; row: number; change: number }[] {
  /** The node's messages, keyed by transaction id and by whether the node is the sender. */
  const carried = new Set<string>();
  for (const { from, to, sent } of channels)
    if (from === node || to === node)
      for (const row of sent) carried.add(`${history.txName(history.tx[row])} ${from === node}`);
  const done = new Set<string>();
  return reportedPostingsOf(history).all.flatMap(({ tx, isDebit, row, change, node: reporter }) => {
    if (reporter !== node.name) return [];
    const isCarried = carried.has(`${tx} ${isDebit}`);
    const isFirst = addIfAbsent(done, `${tx} ${isDebit}`);
    if (isFirst && isCarried) return [];
    const verb = isDebit ? 'debit' : 'credit';
    const transfer = formatTransfer(history, tx);
    const problem = isDebit ? ' without sending it' : ', which no node had sent';
    const summary = `${verb}ed ${transfer}${isFirst ? problem : ' twice'}`;
    return [{ summary, action: `${verb}s ${transfer}${isFirst ? problem : ' again'}`, row, change }];
  });
}

/**
 * Rule `channel`: a channel's recording must contain exactly the transfers that cross the cut, that is, those sent
 * before the sender recorded and consumed after the receiver recorded.
 */
function checkChannelContent(context: SnapshotContext, channelState: ChannelState): void {
  const { analysis, snapshot } = context;
  const { history, closed } = analysis;
  const { channel, amount, from, to } = channelState;
  if (channelState.sent < 0 || !hasBothRecords(channelState) || isAmbiguous(channelState)) return;
  // Fast path: most channels are empty.
  if (channelState.sent <= channelState.consumed && amount === 0 && channelState.isEmpty) return;
  const { sent, amounts, consumedAt } = channel;
  const reportChannel = (problem: string, transfer = -1) =>
    context.report(
      'channel',
      `${to.node.name}'s recording of the channel from ${from.node.name} for snapshot ${snapshot.name} ${problem}.`,
      recordStep(from),
      recordStep(to),
      step(`${from.node.name} sends the transfer`, transfer),
      step(`${to.node.name} records the channel from ${from.node.name}`, channelState.closed),
    );
  const order = (index: number) => (consumedAt[index] < 0 ? Number.MAX_SAFE_INTEGER : consumedAt[index]);
  const indices = transfersCrossingCut(analysis, channelState).sort((a, b) => order(a) - order(b) || a - b);
  const expected = sumExact(indices.map((index) => amounts[index]));
  const hasAmount = `has ${ownFieldAt(history, channelState.closed, 'amount')} ${amount}. Expected ${expected}`;
  closed.scan(channelState.closed);
  const list = parseValueAt(closed.bytes(), closed.offsets[3]);
  // A list can be compared only if the transfers have IDs.
  if (!Array.isArray(list) || (analysis.isOwn && !sent.slice(0, 1).some((row) => history.tx[row] >= 0))) {
    if (amount !== expected) reportChannel(`${hasAmount}, the sum of the transfers in flight`);
    return;
  }
  const nameOf = (index: number) => history.txName(history.tx[sent[index]]);
  const unmatched: unknown[] = [...list];
  const missing = indices.filter((index) => {
    const found = unmatched.indexOf(nameOf(index));
    if (found >= 0) unmatched.splice(found, 1);
    return found < 0;
  });
  const more = (count: number) => (count > 1 ? ` (and ${count - 1} more like it)` : '');
  if (missing.length > 0) {
    const transfer = formatChannelTransfer(analysis, channel, missing[0]);
    reportChannel(`is missing ${transfer}, which was in flight${more(missing.length)}`, sent[missing[0]]);
  }
  if (unmatched.length > 0) {
    const { why, row } = whyNotInChannel(context, channelState, unmatched[0], indices);
    reportChannel(`contains transfer ${unmatched[0]}${why}${more(unmatched.length)}`, row);
  }
  if (missing.length + unmatched.length > 0) return;
  if (amount !== expected) reportChannel(`${hasAmount}, the sum of the transfers that it lists`);
  else if (indices.some((index, k) => nameOf(index) !== list[k]))
    reportChannel(
      `lists its transfers in the order ${list.join(', ')}. They arrived in the order ${indices.map(nameOf).join(', ')}`,
    );
}

/**
 * Explains, as a message suffix, why a listed transfer does not belong in the recording. `row` is its send event, or
 * -1.
 */
function whyNotInChannel(
  { analysis: { history } }: SnapshotContext,
  channelState: ChannelState,
  name: unknown,
  crossing: readonly number[],
) {
  const { sent, indicesByTx: indices, from, to } = channelState.channel;
  if (indices.size === 0)
    for (const [index, row] of sent.entries())
      indices.getOrInsertComputed(history.txName(history.tx[row]), () => []).push(index);
  const index = indices.get(name)?.findLast((at) => sent[at] < channelState.closed);
  if (index === undefined) return { why: ', which was never sent on that channel', row: -1 };
  if (crossing.includes(index)) return { why: ' twice, but it was in flight only once', row: -1 };
  const why =
    index >= channelState.sent
      ? `, which ${from.name} sent after recording its own state`
      : `, which ${to.name} had consumed before recording its state`;
  return { why, row: sent[index] };
}

/**
 * Rules `initiation`, `initiator` and `first-marker`: a node must record when it is asked to begin or when its first
 * marker arrives, and must not send or consume a transfer in between.
 */
export function checkRecordTiming(
  { analysis: { history, isOwn }, snapshot, report }: SnapshotContext,
  { node, record, requested, firstMarker }: SnapshotPart,
): void {
  const { row, transferCount } = record!;
  const { begun, name } = snapshot;
  const what = `recorded its state for snapshot ${name}`;
  const recorded = recordStep({ node, record });
  const isMember = memberEvidenceOf(history) !== undefined;
  // A user's system may name snapshots itself. A node that records without a marker is then taken for the initiator.
  if (isOwn && begun < 0 && !(firstMarker !== undefined && firstMarker.row <= row)) return;
  if (begun < 0 ? !isOwn : begun > row) {
    const summary = `${node.name} ${what} before any client had requested that snapshot.`;
    return report('initiation', summary, recorded);
  }
  // Only its adapter shows that a member was asked to begin, and not when the request reached the member.
  if (!node.isExact || (isMember && history.participants[history.to[begun]] === node.name)) return;
  const [marker, request] = [firstMarker, requested].map((moment) =>
    moment && moment.row <= row ? moment : undefined,
  );
  const isRequest = request !== undefined && !(marker !== undefined && marker.row <= request.row);
  const moment = isRequest ? request : marker;
  if (moment === undefined) {
    const summary = `${node.name} ${what} before any marker had arrived.`;
    report('first-marker', summary, step(`a client requests snapshot ${name}`, begun), recorded);
  } else if (transferCount !== moment.transferCount) {
    const trigger = isRequest ? 'the request to begin' : 'its first marker';
    const summary = `${node.name} ${what} too late. It sent or consumed another transfer after receiving ${trigger}.`;
    report(
      isRequest ? 'initiator' : 'first-marker',
      summary,
      step(`${node.name} receives ${trigger}`, moment.row),
      recorded,
    );
  }
}

/**
 * Checks every channel of a snapshot. The sender must send one marker between recording and its next transfer
 * (`marker`). The receiver must stop recording the channel only after that marker (`closing`), and record everything
 * once (`once`). A channel's content is checked only if its marker was correct.
 */
export function checkChannelStates(context: SnapshotContext): void {
  const { snapshot, report } = context;
  const badMarkers = new Set<ChannelState>();
  for (const { rule, summary, action, channelState, first, row } of snapshot.duplicates) {
    report(rule, summary, step(action, first), step(`${action} again`, row));
    if (channelState !== undefined && row < channelState.closed) badMarkers.add(channelState);
  }
  for (const channelState of snapshot.channelStates) {
    checkCut(context, channelState);
    if (!checkMarker(context, channelState)) badMarkers.add(channelState);
    const { from, to, closed, markerArrival } = channelState;
    if (closed < 0) continue;
    if (markerArrival < 0 || markerArrival > closed) {
      const channel = `the channel from ${from.node.name} for snapshot ${snapshot.name}`;
      const summary = `${to.node.name} stopped recording ${channel} before ${from.node.name}'s marker had arrived.`;
      report('closing', summary, step(`${to.node.name} stops recording the channel from ${from.node.name}`, closed));
    } else if (!badMarkers.has(channelState)) checkChannelContent(context, channelState);
  }
}

/** Rule `marker`, for one channel. Returns false if the marker is misplaced or provably missing. */
function checkMarker(
  { analysis, snapshot, channelStates, report }: SnapshotContext,
  channelState: ChannelState,
): boolean {
  const { from, to, marker, channel } = channelState;
  const { node, record } = from;
  const next: number | undefined = channel.sent[Math.max(channelState.sent, 0)];
  const transferStep = step(`${node.name} sends a transfer to ${to.node.name}`, next);
  if (marker >= 0 && (record === undefined || record.row > marker)) {
    const summary = `${node.name} sent its marker for snapshot ${snapshot.name} to ${to.node.name} before recording its state.`;
    if (!node.isSilent)
      report('marker', summary, step(`${node.name} sends its marker without having recorded its state`, marker));
    return false;
  }
  // `next` is the sender's first transfer after its cut, if any. The marker is right unless that was sent before it.
  if (record === undefined || (marker >= 0 && !(next <= marker))) return true;
  if (marker >= 0) {
    const transfer = formatChannelTransfer(analysis, channel, channelState.sent);
    const summary = `${node.name} sent ${transfer} after recording its state for snapshot ${snapshot.name}, but before sending its marker to ${to.node.name}.`;
    report(
      'marker',
      summary,
      recordStep(from),
      transferStep,
      step(`${node.name} sends its marker to ${to.node.name}`, marker),
    );
    return false;
  }
  // A marker is provably missing once the node has sent another transfer on the channel, or the system has settled.
  const { settled } = runMilestonesOf(analysis.history);
  const isCertain = next !== undefined || (settled >= 0 && record.row <= settled);
  if (!isCertain || mayNotHaveJoined(analysis, to.node) || !channelStates.includes(channelState)) return true;
  const instead =
    next === undefined ? '' : ` It sent ${formatChannelTransfer(analysis, channel, channelState.sent)} instead.`;
  const proof = next === undefined ? step('the system settles', settled) : transferStep;
  const summary = `${node.name} recorded its state for snapshot ${snapshot.name}, but sent no marker to ${to.node.name}.${instead}`;
  report('marker', summary, recordStep(from), proof);
  return false;
}
