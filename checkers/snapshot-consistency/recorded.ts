import { valueAt } from '../../src/history/body-scan.js';
import { isNew, kept } from '../evidence/kept.js';
import { runCourse } from '../evidence/lives.js';
import { sum } from '../evidence/numbers.js';
import { spellTransfer } from '../evidence/orders.js';
import { postingsOf } from '../evidence/postings.js';
import { step } from '../verdict/findings.js';
import type { Step } from '../verdict/verdict.js';
import type { Evidence, Link, Node, Part, Trial } from './evidence.js';
import { crossingAt, mayBeAbsent, spellSend } from './evidence.js';

/** Transfers that the receiver had consumed when it recorded, and that were sent after the sender's record (`cut`). */
function judgeCut({ evidence, snapshot, blame }: Trial, link: Link): void {
  if (link.sent < 0 || link.sent >= link.delivered) return;
  const { from, to, channel } = link;
  const { sent, consumedAt } = channel;
  const { row } = to.record!;
  for (let place = link.sent; place < link.delivered; place++) {
    if (consumedAt[place] < 0 || consumedAt[place] > row || evidence.lost.has(sent[place])) continue;
    const state = `the state that ${to.node.name} recorded for snapshot ${snapshot.name}`;
    blame(
      'cut',
      `${spellSend(evidence, channel, place)} is in ${state}, but ${from.node.name} sent it only after its own record`,
      step(`${from.node.name} recorded`, from.record!.row),
      step('it sent the transfer', sent[place]),
      step(`${to.node.name} took it`, consumedAt[place]),
      step(`${to.node.name} recorded`, row),
    );
  }
}

/** Whether nobody knows what had been consumed of a channel when its receiver recorded. */
function isBlurred({ to, delivered, consumed }: Link): boolean {
  return !to.node.isExact && delivered > consumed;
}

/** The balance that a node records is what its transfers up to then make (`state`). */
export function judgeStates(trial: Trial): void {
  const { snapshot, findings, blame } = trial;
  const isClear = snapshot.parts.every(({ node }) => node.isExact);
  const blurred = isClear ? [] : snapshot.links.filter(isBlurred);
  if (blurred.some(({ sent, delivered }) => sent >= 0 && delivered > sent))
    findings.unjudged('cut', 'ambiguous', `nobody knows what a node had taken when it recorded for ${snapshot.name}`);
  for (const { to } of blurred) {
    const why = `${to.node.name} does not tell what it had consumed when it recorded for ${snapshot.name}`;
    findings.unjudged(['state', 'channel'], 'ambiguous', why);
  }
  for (const part of snapshot.parts) {
    const { node, record } = part;
    if (record === undefined || record.balance === record.due || blurred.some(({ to }) => to === part)) continue;
    if (Number.isNaN(record.due)) {
      const why = `what ${node.name} held at the start, or the amount of a transfer of it, is not known`;
      findings.unjudged('state', 'unsupported', why);
      continue;
    }
    const recorded = Number.isNaN(record.balance) ? 'no balance' : record.balance;
    const told = `${node.name} recorded ${recorded} for snapshot ${snapshot.name}; its transfers up to then make ${record.due}`;
    const { why, steps } = suspectOf(trial, part, record.balance - record.due);
    blame('state', told + why, ...steps, step('what it recorded', record.row));
  }
}

/** How far from the cut a culprit is looked for on each channel. */
const NEAR = 64;

/**
 * What explains a recorded state that is off by `difference`: changes that the node had made and that its messages do not bear
 * out; else the transfer nearest to the cut that was counted though it should not have been, or left out though it should
 * have been counted.
 */
function suspectOf({ evidence, snapshot }: Trial, part: Part, difference: number): { why: string; steps: Step[] } {
  if (part.record!.balance === evidence.history.header.accounts[part.node.name])
    return { why: ': that is what it held at the very start', steps: [] };
  const wrong = misdeedsOf(evidence, part.node).filter(({ row }) => row < part.record!.row);
  if (wrong.length > 0) {
    if (sum(wrong.map(({ change }) => change)) !== difference) return { why: '', steps: [] };
    const more = wrong.length === 1 ? '' : `, and ${wrong.length - 1} more like it`;
    return { why: `: it had ${wrong[0].did}${more}`, steps: wrong.map(({ did, row }) => step(`it had ${did}`, row)) };
  }
  let nearest = { distance: NEAR, why: '', steps: [] as Step[] };
  for (const { channel, from, to, sent: before, consumed } of snapshot.links) {
    if ((from === part) === (to === part)) continue;
    const { sent, amounts } = channel;
    const cut = to === part ? consumed : before;
    for (let place = Math.max(0, cut - NEAR); place < Math.min(sent.length, cut + NEAR); place++) {
      const isDue = place < cut;
      // Of two as near as each other rather the one that is missing.
      const distance = isDue ? cut - 1 - place : place - cut + 0.5;
      if (distance >= nearest.distance || amounts[place] * (isDue === (to === part) ? -1 : 1) !== difference) continue;
      const why = isDue ? 'is not in it' : to === part ? 'came only later' : 'left only later';
      const steps = [step('the transfer', sent[place])];
      nearest = { distance, why: `: ${spellSend(evidence, channel, place)} ${why}`, steps };
    }
  }
  return nearest;
}

/** Changes that a node reports of its account and that its messages do not bear out. O(postings + transfers). */
function misdeedsOf({ history, channels }: Evidence, node: Node): { did: string; row: number; change: number }[] {
  /** By transaction, and whether the node pays it. */
  const carried = new Set<string>();
  for (const { from, to, sent } of channels)
    if (from === node || to === node)
      for (const row of sent) carried.add(`${history.txName(history.tx[row])} ${from === node}`);
  const done = new Set<string>();
  return postingsOf(history).all.flatMap(({ tx, pays, row, change, node: by }) => {
    if (by !== node.name) return [];
    const isCarried = carried.has(`${tx} ${pays}`);
    const isFirst = isNew(done, `${tx} ${pays}`);
    if (isFirst && isCarried) return [];
    const how = !isFirst ? ' twice' : pays ? ' and not sent it' : ', which nobody had sent';
    return [{ did: `${pays ? 'debited' : 'credited'} ${spellTransfer(history, tx)}${how}`, row, change }];
  });
}

/**
 * Compares what was recorded of a channel with the transfers that cross the cut there: sent before the sender's record
 * and consumed after the receiver's (`channel`).
 */
function judgeContent(trial: Trial, link: Link): void {
  const { evidence, snapshot } = trial;
  const { history, closed } = evidence;
  const { channel, amount, from, to } = link;
  if (link.sent < 0 || link.consumed < 0 || isBlurred(link)) return;
  // Most are.
  if (link.sent <= link.consumed && amount === 0 && link.isEmpty) return;
  const { sent, amounts, consumedAt } = channel;
  const blame = (how: string, transfer = -1) =>
    trial.blame(
      'channel',
      `${to.node.name} recorded the channel from ${from.node.name} for snapshot ${snapshot.name} ${how}`,
      step(`${from.node.name} recorded its state`, from.record!.row),
      step(`${to.node.name} recorded its state`, to.record!.row),
      step('the transfer', transfer),
      step('what was recorded', link.closed),
    );
  const order = (place: number) => (consumedAt[place] < 0 ? Number.MAX_SAFE_INTEGER : consumedAt[place]);
  const places = crossingAt(evidence, link).sort((a, b) => order(a) - order(b) || a - b);
  const due = sum(places.map((place) => amounts[place]));
  closed.scan(link.closed);
  const list = valueAt(closed.bytes(), closed.places[3]);
  if (!Array.isArray(list)) {
    if (amount !== due) blame(`as ${amount}; the transfers in flight make ${due}`);
    return;
  }
  const nameOf = (place: number) => history.txName(history.tx[sent[place]]);
  const left: unknown[] = [...list];
  const missing = places.filter((place) => {
    const found = left.indexOf(nameOf(place));
    if (found >= 0) left.splice(found, 1);
    return found < 0;
  });
  const more = (count: number) => (count > 1 ? ` (and ${count - 1} more like it)` : '');
  if (missing.length > 0) {
    const transfer = spellSend(evidence, channel, missing[0]);
    blame(`without ${transfer}, which was in flight${more(missing.length)}`, sent[missing[0]]);
  }
  if (left.length > 0) {
    const { why, row } = whyNot(trial, link, left[0], places);
    blame(`with transfer ${left[0]}, which ${why}${more(left.length)}`, row);
  }
  if (missing.length + left.length > 0) return;
  if (amount !== due) blame(`as ${amount}; the transfers that it lists make ${due}`);
  else if (places.some((place, k) => nameOf(place) !== list[k]))
    blame(`with its transfers in an order in which they did not come: ${list.join(', ')}`);
}

/** Why a transfer does not belong to the channel's content, and the row of its send, if it was ever there. */
function whyNot({ evidence: { history } }: Trial, link: Link, name: unknown, crossing: readonly number[]) {
  const { sent, places, from, to } = link.channel;
  if (places.size === 0)
    for (const [place, row] of sent.entries()) kept(places, history.txName(history.tx[row]), () => []).push(place);
  const place = places.get(name)?.findLast((at) => sent[at] < link.closed);
  if (place === undefined) return { why: 'never was on that channel', row: -1 };
  if (crossing.includes(place)) return { why: 'was in flight once, and is listed twice', row: -1 };
  const why =
    place >= link.sent
      ? `${from.name} sent only after recording its own state`
      : `${to.name} had taken before it recorded its state`;
  return { why, row: sent[place] };
}

/**
 * A node records when it is asked to begin (`initiator`, `initiation`) or its first marker comes (`first-marker`), and deals
 * with no transfer in between.
 */
export function judgeMoment({ snapshot, blame }: Trial, { node, record, asked, reached }: Part): void {
  const { row, traffic } = record!;
  const { begun, name } = snapshot;
  const what = `recorded its state for snapshot ${name}`;
  if (begun < 0 || begun > row) {
    const summary = `${node.name} ${what} before anybody had asked for that snapshot`;
    return blame('initiation', summary, step('its record, older than any request', row));
  }
  if (!node.isExact) return;
  const [marker, request] = [reached, asked].map((moment) => (moment && moment.row <= row ? moment : undefined));
  const isRequest = request !== undefined && !(marker !== undefined && marker.row <= request.row);
  const moment = isRequest ? request : marker;
  if (moment === undefined) {
    const summary = `${node.name} ${what} before any marker of it had come`;
    blame('first-marker', summary, step('the request to begin', begun), step('its record', row));
  } else if (traffic !== moment.traffic) {
    const why = isRequest ? 'it was asked to begin' : 'its first marker had come';
    const summary = `${node.name} sent or took another transfer after ${why} and before it ${what}`;
    blame(isRequest ? 'initiator' : 'first-marker', summary, step(why, moment.row), step('it recorded', row));
  }
}

/**
 * After its record and before its next transfer a node sends one marker on each channel (`marker`), by which the recording
 * there ends (`closing`). All of that is done once (`once`). What a channel holds is judged where its markers are right.
 */
export function judgeLinks(trial: Trial): void {
  const { snapshot, blame } = trial;
  const misled = new Set<Link>();
  for (const { rule, what, link, first, row } of snapshot.again) {
    const nth = rule === 'marker' ? 'one' : 'time';
    blame(rule, what, step(`the first ${nth}`, first), step(`the second ${nth}`, row));
    if (link !== undefined && row < link.closed) misled.add(link);
  }
  for (const link of snapshot.links) {
    judgeCut(trial, link);
    if (!isMarkerRight(trial, link)) misled.add(link);
    const { from, to, closed, came } = link;
    if (closed < 0) continue;
    if (came < 0 || came > closed) {
      const channel = `the channel from ${from.node.name} for snapshot ${snapshot.name}`;
      const summary = `${to.node.name} stopped recording ${channel} although the marker of ${from.node.name} had not come`;
      blame('closing', summary, step('what it recorded', closed));
    } else if (!misled.has(link)) judgeContent(trial, link);
  }
}

function isMarkerRight({ evidence, snapshot, links, blame }: Trial, link: Link): boolean {
  const { from, to, marker, channel } = link;
  const { node, record } = from;
  const next: number | undefined = channel.sent[Math.max(link.sent, 0)];
  if (marker >= 0 && (record === undefined || record.row > marker)) {
    const summary = `${node.name} sent its marker of snapshot ${snapshot.name} to ${to.node.name} before it had recorded its state`;
    if (!node.isSilent) blame('marker', summary, step('the marker leaves, and its state is not recorded', marker));
    return false;
  }
  if (record === undefined || (marker >= 0 && !(next <= marker))) return true;
  if (marker >= 0) {
    const transfer = spellSend(evidence, channel, link.sent);
    const summary = `${node.name} sent ${transfer} after recording for snapshot ${snapshot.name} and before its marker to ${to.node.name}`;
    const steps = [step('it recorded', record.row), step('it sent a transfer', next)];
    blame('marker', summary, ...steps, step('only then its marker', marker));
    return false;
  }
  // That it sent none is certain once it sent a transfer there, or at rest.
  const { settled } = runCourse(evidence.history);
  const isCertain = next !== undefined || (settled >= 0 && record.row <= settled);
  if (!isCertain || mayBeAbsent(evidence, to.node) || !links.includes(link)) return true;
  const but = next === undefined ? '' : `, but ${spellSend(evidence, channel, link.sent)}`;
  const proof = next === undefined ? step('the system came to rest', settled) : step('it sent a transfer', next);
  const summary = `${node.name} recorded its state for snapshot ${snapshot.name} and sent no marker to ${to.node.name}${but}`;
  blame('marker', summary, step('it recorded', record.row), proof);
  return false;
}

/** A snapshot that was begun comes to an end (`complete`). */
export function judgeComplete({ evidence, snapshot, members, links, findings, problems, blame }: Trial): void {
  const { name, parts, begun, first } = snapshot;
  if (parts.every(({ record }) => record === undefined) && !snapshot.isAccepted) return;
  const { settled } = runCourse(evidence.history);
  if (settled < 0) {
    const why = `snapshot ${name} was not over, and the history does not say that the system came to rest`;
    return findings.unjudged('complete', 'incomplete-history', why);
  }
  // Without its marker the recording of a channel cannot end.
  if (problems.some(({ rule }) => rule === 'marker')) return;
  // A node may let messages wait until it is told to take them.
  const waiting = snapshot.links.find(
    ({ marker, came, to }) => evidence.delivered[marker] === 1 && came < 0 && to.node.lets,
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
  blame('complete', summary, step('it began', begun < 0 ? first : begun), step('the system came to rest', settled));
}
