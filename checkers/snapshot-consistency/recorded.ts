import { parseValueAt } from '../../src/history/json/field-scanner.js';
import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { sum } from '../analysis/numbers.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import { formatTransfer } from '../analysis/transfer-requests.js';
import { step } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';
import type { SnapshotAnalysis, SnapshotContext, SnapshotLink, SnapshotNode, SnapshotPart } from './analysis.js';
import { formatChannelTransfer, mayNotHaveJoined, transfersCrossingCut } from './analysis.js';

/** Transfers that the receiver had consumed when it recorded, and that were sent after the sender's record (`cut`). */
function checkCut({ analysis, snapshot, report }: SnapshotContext, link: SnapshotLink): void {
  if (link.sent < 0 || link.sent >= link.delivered) return;
  const { from, to, channel } = link;
  const { sent, consumedAt } = channel;
  const { row } = to.record!;
  for (let index = link.sent; index < link.delivered; index++) {
    if (consumedAt[index] < 0 || consumedAt[index] > row || analysis.lost.has(sent[index])) continue;
    const state = `the state that ${to.node.name} recorded for snapshot ${snapshot.name}`;
    report(
      'cut',
      `${formatChannelTransfer(analysis, channel, index)} is in ${state}, but ${from.node.name} sent it only after its own record`,
      step(`${from.node.name} recorded`, from.record!.row),
      step('it sent the transfer', sent[index]),
      step(`${to.node.name} took it`, consumedAt[index]),
      step(`${to.node.name} recorded`, row),
    );
  }
}

/** Whether nobody knows what had been consumed of a channel when its receiver recorded. */
function isAmbiguous({ to, delivered, consumed }: SnapshotLink): boolean {
  return !to.node.isExact && delivered > consumed;
}

/** The balance that a node records is what its transfers up to then make (`state`). */
export function checkRecordedStates(context: SnapshotContext): void {
  const { snapshot, findings, report } = context;
  const allExact = snapshot.parts.every(({ node }) => node.isExact);
  const ambiguous = allExact ? [] : snapshot.links.filter(isAmbiguous);
  if (ambiguous.some(({ sent, delivered }) => sent >= 0 && delivered > sent))
    findings.unjudged('cut', 'ambiguous', `nobody knows what a node had taken when it recorded for ${snapshot.name}`);
  for (const { to } of ambiguous) {
    const why = `${to.node.name} does not tell what it had consumed when it recorded for ${snapshot.name}`;
    findings.unjudged(['state', 'channel'], 'ambiguous', why);
  }
  for (const part of snapshot.parts) {
    const { node, record } = part;
    if (record === undefined || record.balance === record.expected || ambiguous.some(({ to }) => to === part)) continue;
    if (Number.isNaN(record.expected)) {
      const why = `what ${node.name} held at the start, or the amount of a transfer of it, is not known`;
      findings.unjudged('state', 'unsupported', why);
      continue;
    }
    const recorded = Number.isNaN(record.balance) ? 'no balance' : record.balance;
    const summary = `${node.name} recorded ${recorded} for snapshot ${snapshot.name}; its transfers up to then make ${record.expected}`;
    const { why, steps } = findStateCause(context, part, record.balance - record.expected);
    report('state', summary + why, ...steps, step('what it recorded', record.row));
  }
}

/** How far from the cut a culprit is looked for on each channel. */
const CAUSE_SEARCH_WINDOW = 64;

/**
 * What explains a recorded state that is off by `difference`: changes that the node had made and that its messages do not bear
 * out; else the transfer nearest to the cut that was counted though it should not have been, or left out though it should
 * have been counted.
 */
function findStateCause(
  { analysis, snapshot }: SnapshotContext,
  part: SnapshotPart,
  difference: number,
): { why: string; steps: ViolationStep[] } {
  if (part.record!.balance === analysis.history.header.accounts[part.node.name])
    return { why: ': that is what it held at the very start', steps: [] };
  const unbacked = findUnbackedPostings(analysis, part.node).filter(({ row }) => row < part.record!.row);
  if (unbacked.length > 0) {
    if (sum(unbacked.map(({ change }) => change)) !== difference) return { why: '', steps: [] };
    const more = unbacked.length === 1 ? '' : `, and ${unbacked.length - 1} more like it`;
    return {
      why: `: it had ${unbacked[0].did}${more}`,
      steps: unbacked.map(({ did, row }) => step(`it had ${did}`, row)),
    };
  }
  let nearest = { distance: CAUSE_SEARCH_WINDOW, why: '', steps: [] as ViolationStep[] };
  for (const { channel, from, to, sent: before, consumed } of snapshot.links) {
    if ((from === part) === (to === part)) continue;
    const { sent, amounts } = channel;
    const cut = to === part ? consumed : before;
    for (
      let index = Math.max(0, cut - CAUSE_SEARCH_WINDOW);
      index < Math.min(sent.length, cut + CAUSE_SEARCH_WINDOW);
      index++
    ) {
      const isBeforeCut = index < cut;
      // Of two as near as each other rather the one that is missing.
      const distance = isBeforeCut ? cut - 1 - index : index - cut + 0.5;
      if (distance >= nearest.distance || amounts[index] * (isBeforeCut === (to === part) ? -1 : 1) !== difference)
        continue;
      const why = isBeforeCut ? 'is not in it' : to === part ? 'came only later' : 'left only later';
      const steps = [step('the transfer', sent[index])];
      nearest = { distance, why: `: ${formatChannelTransfer(analysis, channel, index)} ${why}`, steps };
    }
  }
  return nearest;
}

/** Changes that a node reports of its account and that its messages do not bear out. O(postings + transfers). */
function findUnbackedPostings(
  { history, channels }: SnapshotAnalysis,
  node: SnapshotNode,
): { did: string; row: number; change: number }[] {
  /** By transaction, and whether the node pays it. */
  const carried = new Set<string>();
  for (const { from, to, sent } of channels)
    if (from === node || to === node)
      for (const row of sent) carried.add(`${history.txName(history.tx[row])} ${from === node}`);
  const done = new Set<string>();
  return reportedPostingsOf(history).all.flatMap(({ tx, isDebit: pays, row, change, node: by }) => {
    if (by !== node.name) return [];
    const isCarried = carried.has(`${tx} ${pays}`);
    const isFirst = addIfAbsent(done, `${tx} ${pays}`);
    if (isFirst && isCarried) return [];
    const how = !isFirst ? ' twice' : pays ? ' and not sent it' : ', which nobody had sent';
    return [{ did: `${pays ? 'debited' : 'credited'} ${formatTransfer(history, tx)}${how}`, row, change }];
  });
}

/**
 * Compares what was recorded of a channel with the transfers that cross the cut there: sent before the sender's record
 * and consumed after the receiver's (`channel`).
 */
function checkChannelContent(context: SnapshotContext, link: SnapshotLink): void {
  const { analysis, snapshot } = context;
  const { history, closed } = analysis;
  const { channel, amount, from, to } = link;
  if (link.sent < 0 || link.consumed < 0 || isAmbiguous(link)) return;
  // Most are.
  if (link.sent <= link.consumed && amount === 0 && link.isEmpty) return;
  const { sent, amounts, consumedAt } = channel;
  const reportChannel = (how: string, transfer = -1) =>
    context.report(
      'channel',
      `${to.node.name} recorded the channel from ${from.node.name} for snapshot ${snapshot.name} ${how}`,
      step(`${from.node.name} recorded its state`, from.record!.row),
      step(`${to.node.name} recorded its state`, to.record!.row),
      step('the transfer', transfer),
      step('what was recorded', link.closed),
    );
  const order = (index: number) => (consumedAt[index] < 0 ? Number.MAX_SAFE_INTEGER : consumedAt[index]);
  const indices = transfersCrossingCut(analysis, link).sort((a, b) => order(a) - order(b) || a - b);
  const expected = sum(indices.map((index) => amounts[index]));
  closed.scan(link.closed);
  const list = parseValueAt(closed.bytes(), closed.offsets[3]);
  if (!Array.isArray(list)) {
    if (amount !== expected) reportChannel(`as ${amount}; the transfers in flight make ${expected}`);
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
    reportChannel(`without ${transfer}, which was in flight${more(missing.length)}`, sent[missing[0]]);
  }
  if (unmatched.length > 0) {
    const { why, row } = whyNotInChannel(context, link, unmatched[0], indices);
    reportChannel(`with transfer ${unmatched[0]}, which ${why}${more(unmatched.length)}`, row);
  }
  if (missing.length + unmatched.length > 0) return;
  if (amount !== expected) reportChannel(`as ${amount}; the transfers that it lists make ${expected}`);
  else if (indices.some((index, k) => nameOf(index) !== list[k]))
    reportChannel(`with its transfers in an order in which they did not come: ${list.join(', ')}`);
}

/** Why a transfer does not belong to the channel's content, and the row of its send, if it was ever there. */
function whyNotInChannel(
  { analysis: { history } }: SnapshotContext,
  link: SnapshotLink,
  name: unknown,
  crossing: readonly number[],
) {
  const { sent, indicesByTx: indices, from, to } = link.channel;
  if (indices.size === 0)
    for (const [index, row] of sent.entries())
      getOrCreate(indices, history.txName(history.tx[row]), () => []).push(index);
  const index = indices.get(name)?.findLast((at) => sent[at] < link.closed);
  if (index === undefined) return { why: 'never was on that channel', row: -1 };
  if (crossing.includes(index)) return { why: 'was in flight once, and is listed twice', row: -1 };
  const why =
    index >= link.sent
      ? `${from.name} sent only after recording its own state`
      : `${to.name} had taken before it recorded its state`;
  return { why, row: sent[index] };
}

/**
 * A node records when it is asked to begin (`initiator`, `initiation`) or its first marker comes (`first-marker`), and deals
 * with no transfer in between.
 */
export function checkRecordTiming(
  { snapshot, report }: SnapshotContext,
  { node, record, requested: asked, firstMarker: reached }: SnapshotPart,
): void {
  const { row, transferCount: traffic } = record!;
  const { begun, name } = snapshot;
  const what = `recorded its state for snapshot ${name}`;
  if (begun < 0 || begun > row) {
    const summary = `${node.name} ${what} before anybody had asked for that snapshot`;
    return report('initiation', summary, step('its record, older than any request', row));
  }
  if (!node.isExact) return;
  const [marker, request] = [reached, asked].map((moment) => (moment && moment.row <= row ? moment : undefined));
  const isRequest = request !== undefined && !(marker !== undefined && marker.row <= request.row);
  const moment = isRequest ? request : marker;
  if (moment === undefined) {
    const summary = `${node.name} ${what} before any marker of it had come`;
    report('first-marker', summary, step('the request to begin', begun), step('its record', row));
  } else if (traffic !== moment.transferCount) {
    const why = isRequest ? 'it was asked to begin' : 'its first marker had come';
    const summary = `${node.name} sent or took another transfer after ${why} and before it ${what}`;
    report(isRequest ? 'initiator' : 'first-marker', summary, step(why, moment.row), step('it recorded', row));
  }
}

/**
 * After its record and before its next transfer a node sends one marker on each channel (`marker`), by which the recording
 * there ends (`closing`). All of that is done once (`once`). What a channel holds is judged where its markers are right.
 */
export function checkSnapshotLinks(context: SnapshotContext): void {
  const { snapshot, report } = context;
  const badMarkers = new Set<SnapshotLink>();
  for (const { rule, what, link, first, row } of snapshot.duplicates) {
    const nth = rule === 'marker' ? 'one' : 'time';
    report(rule, what, step(`the first ${nth}`, first), step(`the second ${nth}`, row));
    if (link !== undefined && row < link.closed) badMarkers.add(link);
  }
  for (const link of snapshot.links) {
    checkCut(context, link);
    if (!checkMarker(context, link)) badMarkers.add(link);
    const { from, to, closed, markerArrival: came } = link;
    if (closed < 0) continue;
    if (came < 0 || came > closed) {
      const channel = `the channel from ${from.node.name} for snapshot ${snapshot.name}`;
      const summary = `${to.node.name} stopped recording ${channel} although the marker of ${from.node.name} had not come`;
      report('closing', summary, step('what it recorded', closed));
    } else if (!badMarkers.has(link)) checkChannelContent(context, link);
  }
}

function checkMarker({ analysis, snapshot, links, report }: SnapshotContext, link: SnapshotLink): boolean {
  const { from, to, marker, channel } = link;
  const { node, record } = from;
  const next: number | undefined = channel.sent[Math.max(link.sent, 0)];
  if (marker >= 0 && (record === undefined || record.row > marker)) {
    const summary = `${node.name} sent its marker of snapshot ${snapshot.name} to ${to.node.name} before it had recorded its state`;
    if (!node.isSilent) report('marker', summary, step('the marker leaves, and its state is not recorded', marker));
    return false;
  }
  if (record === undefined || (marker >= 0 && !(next <= marker))) return true;
  if (marker >= 0) {
    const transfer = formatChannelTransfer(analysis, channel, link.sent);
    const summary = `${node.name} sent ${transfer} after recording for snapshot ${snapshot.name} and before its marker to ${to.node.name}`;
    const steps = [step('it recorded', record.row), step('it sent a transfer', next)];
    report('marker', summary, ...steps, step('only then its marker', marker));
    return false;
  }
  // That it sent none is certain once it sent a transfer there, or at rest.
  const { settled } = runMilestonesOf(analysis.history);
  const isCertain = next !== undefined || (settled >= 0 && record.row <= settled);
  if (!isCertain || mayNotHaveJoined(analysis, to.node) || !links.includes(link)) return true;
  const but = next === undefined ? '' : `, but ${formatChannelTransfer(analysis, channel, link.sent)}`;
  const proof = next === undefined ? step('the system came to rest', settled) : step('it sent a transfer', next);
  const summary = `${node.name} recorded its state for snapshot ${snapshot.name} and sent no marker to ${to.node.name}${but}`;
  report('marker', summary, step('it recorded', record.row), proof);
  return false;
}

/** A snapshot that was begun comes to an end (`complete`). */
export function checkSnapshotCompletes({
  analysis,
  snapshot,
  members,
  links,
  findings,
  problems,
  report,
}: SnapshotContext): void {
  const { name, parts, begun, first } = snapshot;
  if (parts.every(({ record }) => record === undefined) && !snapshot.isAccepted) return;
  const { settled } = runMilestonesOf(analysis.history);
  if (settled < 0) {
    const why = `snapshot ${name} was not over, and the history does not say that the system came to rest`;
    return findings.unjudged('complete', 'incomplete-history', why);
  }
  // Without its marker the recording of a channel cannot end.
  if (problems.some(({ rule }) => rule === 'marker')) return;
  // A node may let messages wait until it is told to take them.
  const waiting = snapshot.links.find(
    ({ marker, markerArrival: came, to }) => analysis.delivered[marker] === 1 && came < 0 && to.node.defersMessages,
  );
  if (waiting !== undefined) {
    const { from, to } = waiting.channel;
    const why = `the marker of snapshot ${name} from ${from.name} waits at ${to.name}, which was not told to take it`;
    return findings.unjudged('complete', 'precondition', why);
  }
  const idle = members.find(({ record }) => record === undefined);
  const open = links.find(({ closed }) => closed < 0);
  const missing =
    idle !== undefined
      ? `${idle.node.name} never recorded its state`
      : `${open!.to.node.name} never ended its recording of the channel from ${open!.from.node.name}`;
  const summary = `snapshot ${name} was begun and never came to an end: ${missing}`;
  report('complete', summary, step('it began', begun < 0 ? first : begun), step('the system came to rest', settled));
}
