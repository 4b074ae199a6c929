/**
 * Replays the messages of a Chandy-Lamport snapshot. A transfer is sent, then delivered to the receiver's inbox, and then consumed.
 * Sending and consuming change the running balance of a node. When the node records its state, `placeCut` saves that balance and
 * the position in each of its channels, so that the rules can later compare them with what it recorded.
 *
 * A node is exact if it reports when it consumes each message. For any other, a marker counts as consumed on delivery. Lost,
 * duplicated and reordered messages break the algorithm's assumptions, and the first of each is noted in `broken`.
 */

import { ERROR_CODES } from '../../src/history/error-codes.js';
import { NODE_KINDS } from '../../src/history/event.js';
import type { TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { parseIntegerAt, parseNumberAt } from '../../src/history/json/field-scanner.js';
import type { SnapshotSpec } from '../../src/history/snapshot-spec.js';
import { addExact, subtractExact } from '../../src/support/exact-numbers.js';
import { consumptionOf } from '../evidence/events/consumption.js';
import {
  type ChannelState,
  createSnapshotAnalysis,
  type ObservedSnapshot,
  type SnapshotAnalysis,
  type SnapshotChannel,
  type SnapshotNode,
  type SnapshotPart,
  snapshotNamedAt,
} from './analysis.js';
import { addUp } from './shown-amounts.js';

/** Reads a history's snapshots and the transfers between its nodes in one pass, without checking any rule. */
export function readSnapshots(history: History, spec: SnapshotSpec, transit: TransitSpec): SnapshotAnalysis {
  const analysis = createSnapshotAnalysis(history, spec, transit);
  const { channels, delivered, lost, nodeOf } = analysis;
  const handlers = new Map([
    ['relay send', onSend],
    ['relay deliver', onDelivery],
    ['relay drop', onDrop],
    [`node ${spec.record}`, onRecord],
    [`node ${spec.channel}`, onChannel],
  ]);
  const handlerByKind = history.kinds.map(({ v, k }) => handlers.get(`${v} ${k}`));
  const recv = history.kindOf('node', NODE_KINDS.recv);
  const join = history.kindOf('node', spec.join ?? '');
  const { count, at, delivery } = consumptionOf(history);
  let next = 0;
  for (let row = 0; row < history.length; row++) {
    for (; next < count && at[next] === row; next++) onConsumed(analysis, delivery[next], row);
    const kind = history.kind[row];
    handlerByKind[kind]?.(analysis, row);
    if (kind === recv) nodeOf[history.process[row]]!.defersMessages = true;
    if (kind === join && nodeOf[history.process[row]]!.joined < 0) nodeOf[history.process[row]]!.joined = row;
  }
  // A transfer that is still undelivered at the end was reordered if a later message on its channel was delivered.
  for (const { sent, latest } of channels) {
    const waiting = sent.find((row) => row < latest && delivered[row] === 0);
    if (waiting !== undefined && !lost.has(waiting)) noteBroken(analysis, 'reordering', waiting);
  }
  return analysis;
}

function channelAt(
  { channels, nodes }: SnapshotAnalysis,
  from: SnapshotNode | undefined,
  to: SnapshotNode | undefined,
): SnapshotChannel | undefined {
  return from === undefined || to === undefined ? undefined : channels[from.at * nodes.length + to.at];
}

function channelStateOf({ channelStates, parts }: ObservedSnapshot, { from, to }: SnapshotChannel): ChannelState {
  return channelStates[from.at * parts.length + to.at];
}

function onSend(analysis: SnapshotAnalysis, row: number): void {
  const {
    history,
    indexOfSend,
    transferFields,
    transfer,
    marker,
    begin,
    collect,
    error,
    nodeOf,
    nodeOfParticipant,
    counts,
  } = analysis;
  const type = history.type[row];
  // A message of an open system may have no type, and -1 also stands for a type that was never sent.
  if (type < 0) return;
  const requestType = history.ref[row] < 0 ? undefined : history.type[history.ref[row]];
  if (requestType === begin) onBeginReply(analysis, row);
  if (requestType === collect && type === error) onCollectError(analysis, row);
  if (type !== transfer && type !== marker && type !== begin) return;
  const channel = channelAt(analysis, nodeOf[history.process[row]], nodeOfParticipant[history.to[row]]);
  if (type !== begin && channel === undefined) return;
  if (type === transfer) {
    transferFields.scan(row);
    const amount = parseNumberAt(transferFields.bytes(), transferFields.offsets[0]);
    channel!.amounts.push(amount);
    channel!.consumedAt.push(-1);
    indexOfSend[row] = channel!.sent.push(row) - 1;
    channel!.from.balance = subtractExact(channel!.from.balance, amount);
    channel!.from.transferCount++;
    counts.transfers++;
    return;
  }
  const snapshot = snapshotNamedAt(analysis, row, analysis.nameFields);
  if (snapshot === undefined) return;
  indexOfSend[row] = snapshot.number;
  if (type === begin) {
    if (snapshot.begun < 0) snapshot.begun = row;
    return;
  }
  counts.markers++;
  channel!.hasMarkers = true;
  const channelState = channelStateOf(snapshot, channel!);
  // A user's node may report its state later, such as together with its channels.
  if (analysis.isOwnNodes) channelState.from.cut ??= placeCut(analysis, snapshot, channel!.from, row);
  if (channelState.marker < 0) channelState.marker = row;
  else {
    const from = channelState.from.node.name;
    const to = channelState.to.node.name;
    const summary = `${from} sent its marker for snapshot ${snapshot.name} to ${to} twice.`;
    snapshot.duplicates.push({
      rule: 'marker',
      summary,
      action: `${from} sends its marker to ${to}`,
      channelState,
      first: channelState.marker,
      row,
    });
  }
}

/** Handles a node's reply to a request to begin a snapshot. A rejected request begins nothing. */
function onBeginReply({ history, indexOfSend, snapshots, nodeOf, error }: SnapshotAnalysis, row: number): void {
  const snapshot = snapshots[indexOfSend[history.ref[row]]];
  const node = nodeOf[history.process[row]];
  if (snapshot === undefined || node === undefined) return;
  const part = snapshot.parts[node.at];
  if (history.type[row] !== error && history.body(row).result !== 'refused') snapshot.isAccepted = true;
  else if (part.record === undefined) part.requested = undefined;
}

/** Notes that a node that supports collect requests had nothing to return for a snapshot. */
function onCollectError({ history, byName, nodeOf }: SnapshotAnalysis, row: number): void {
  const snapshot = byName.get(history.body(history.ref[row]).snapshot);
  const node = nodeOf[history.process[row]];
  const isSupported = history.body(row).code !== ERROR_CODES.notSupported.code;
  if (snapshot !== undefined && node !== undefined && isSupported) snapshot.parts[node.at].rejectedAt = row;
}

function onDelivery(analysis: SnapshotAnalysis, row: number): void {
  const { history, nodeOf, delivered, indexOfSend, transfer, marker } = analysis;
  const sent = history.ref[row];
  const type = history.type[sent];
  if (type !== transfer && type !== marker) return;
  const channel = channelAt(analysis, nodeOf[history.process[sent]], nodeOf[history.process[row]]);
  if (channel === undefined) return;
  if (delivered[sent] === 1) return noteBroken(analysis, 'duplication', row);
  delivered[sent] = 1;
  // A later message overtook this one. The assumption counts as broken from this one's send event.
  if (sent < channel.latest) noteBroken(analysis, 'reordering', sent);
  else channel.latest = sent;
  if (indexOfSend[sent] < 0) return;
  if (type === transfer) channel.delivered = Math.max(channel.delivered, indexOfSend[sent] + 1);
  else if (!channel.to.isExact) onMarkerConsumed(analysis, sent, row, channel);
}

function onDrop(analysis: SnapshotAnalysis, row: number): void {
  const { history, nodeOf, nodeOfParticipant, indexOfSend, transfer, marker } = analysis;
  const sent = history.ref[row];
  const type = sent < 0 ? -1 : history.type[sent];
  if ((type !== transfer && type !== marker) || analysis.delivered[sent] === 1) return;
  const from = nodeOf[history.process[sent]];
  if (from === undefined) return;
  noteBroken(analysis, 'loss', sent);
  if (type !== transfer || indexOfSend[sent] < 0) return;
  consume(channelAt(analysis, from, nodeOfParticipant[history.to[sent]])!, indexOfSend[sent], row);
  analysis.lost.add(sent);
}

/** Handles the receiver's event `row`, by which it had consumed the message of event `delivery`. */
function onConsumed(analysis: SnapshotAnalysis, delivery: number, row: number): void {
  const { history, nodeOf, indexOfSend, transfer, marker, begin, snapshots } = analysis;
  const sent = history.ref[delivery];
  const to = nodeOf[history.process[delivery]];
  if (to === undefined) return;
  const channel = channelAt(analysis, nodeOf[history.process[sent]], to);
  if (channel !== undefined && channel.firstConsumed < 0) channel.firstConsumed = row;
  const index = indexOfSend[sent];
  if (index < 0) return;
  const type = history.type[sent];
  if (type === begin) snapshots[index].parts[to.at].requested ??= { row, transferCount: to.transferCount };
  else if (type === transfer && consume(channel!, index, row)) {
    to.balance = addExact(to.balance, channel!.amounts[index]);
    to.transferCount++;
  } else if (type === marker && to.isExact) onMarkerConsumed(analysis, sent, row, channel!);
}

/** Marks a transfer as consumed. Returns false for a duplicate, which carries no money. */
function consume(channel: SnapshotChannel, index: number, row: number): boolean {
  if (channel.consumedAt[index] >= 0) return false;
  channel.consumedAt[index] = row;
  while (channel.consumedAt[channel.done] >= 0) channel.done++;
  return true;
}

function onMarkerConsumed(
  { snapshots, indexOfSend }: SnapshotAnalysis,
  sent: number,
  row: number,
  channel: SnapshotChannel,
): void {
  const channelState = channelStateOf(snapshots[indexOfSend[sent]], channel);
  if (channelState.markerArrival < 0) channelState.markerArrival = row;
  channelState.to.firstMarker ??= { row, transferCount: channel.to.transferCount };
}

function onRecord(analysis: SnapshotAnalysis, row: number): void {
  const { recorded } = analysis;
  const node = analysis.nodeOf[analysis.history.process[row]];
  if (node === undefined) return;
  const snapshot = snapshotNamedAt(analysis, row, recorded);
  if (snapshot === undefined) return noteMalformed(analysis, node, row);
  analysis.counts.records++;
  snapshot.last = row;
  const part = snapshot.parts[node.at];
  if (part.record !== undefined) {
    const summary = `${node.name} recorded its state twice for snapshot ${snapshot.name}.`;
    return void snapshot.duplicates.push({
      rule: 'once',
      summary,
      action: `${node.name} records its state`,
      first: part.record.row,
      row,
    });
  }
  const balance = parseNumberAt(recorded.bytes(), recorded.offsets[1]);
  part.cut ??= placeCut(analysis, snapshot, node, row);
  part.record = { ...part.cut, balance };
  notePart(snapshot, part, row);
}

/** Notes which transfers are before the node's cut, which is at the event `row`. */
function placeCut(
  { channels, nodes }: SnapshotAnalysis,
  snapshot: ObservedSnapshot,
  node: SnapshotNode,
  row: number,
): NonNullable<SnapshotPart['cut']> {
  for (let other = 0; other < nodes.length; other++) {
    if (other === node.at) continue;
    const outward = node.at * nodes.length + other;
    const inward = other * nodes.length + node.at;
    snapshot.channelStates[outward].sent = channels[outward].sent.length;
    snapshot.channelStates[inward].consumed = channels[inward].done;
    snapshot.channelStates[inward].delivered = channels[inward].delivered;
  }
  return { row, transferCount: node.transferCount, expected: node.balance };
}

/** The byte `]`. */
const END_OF_LIST = 93;

function onChannel(analysis: SnapshotAnalysis, row: number): void {
  const { closed, senders, senderNodes, nodes } = analysis;
  const node = analysis.nodeOf[analysis.history.process[row]];
  if (node === undefined) return;
  const snapshot = snapshotNamedAt(analysis, row, closed);
  const sender = closed.offsets[1] < 0 ? -1 : senders.at(closed.bytes(), closed.offsets[1]);
  const from = (senderNodes[sender] ??= nodes[analysis.history.header.nodes.indexOf(senders.list[sender])]);
  if (snapshot === undefined || from === undefined) return noteMalformed(analysis, node, row);
  snapshot.last = row;
  const channelState = snapshot.channelStates[from.at * nodes.length + node.at];
  if (channelState.closed >= 0) {
    const summary = `${node.name} recorded the channel from ${from.name} twice for snapshot ${snapshot.name}.`;
    const action = `${node.name} records the channel from ${from.name}`;
    return void snapshot.duplicates.push({ rule: 'once', summary, action, first: channelState.closed, row });
  }
  channelState.closed = row;
  channelState.amount = analysis.isOwn
    ? addUp(analysis.history.body(row).amount)
    : parseIntegerAt(closed.bytes(), closed.offsets[2]);
  const list = closed.offsets[3];
  channelState.isEmpty = list >= 0 && closed.bytes()[list + 1] === END_OF_LIST;
  notePart(snapshot, channelState.to, row);
}

/** Counts one recording. A node has completed a snapshot once it has recorded its state and every incoming channel. */
function notePart(snapshot: ObservedSnapshot, part: SnapshotPart, row: number): void {
  if (++part.recorded < snapshot.parts.length) return;
  part.completedAt = row;
  part.node.completed.snapshots.push(snapshot.number);
  part.node.completed.rows.push(row);
}

/** Handles an event without a valid snapshot name or channel sender. What the node has recorded is then unknown. */
function noteMalformed(analysis: SnapshotAnalysis, node: SnapshotNode, row: number): void {
  node.isSilent = true;
  noteBroken(analysis, 'malformed', row);
}

function noteBroken({ broken }: SnapshotAnalysis, what: keyof SnapshotAnalysis['broken'], row: number): void {
  broken[what] = Math.min(broken[what], row);
}
