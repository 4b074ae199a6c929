import { ERROR_CODES } from '../../src/history/error-codes.js';
import { NODE_KINDS } from '../../src/history/event.js';
import type { SnapshotSpec, TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { parseIntegerAt } from '../../src/history/json/field-scanner.js';
import { consumptionOf } from '../analysis/consumption.js';
import {
  createSnapshotAnalysis,
  type ObservedSnapshot,
  type SnapshotAnalysis,
  type SnapshotChannel,
  type SnapshotLink,
  type SnapshotNode,
  type SnapshotPart,
  snapshotNamedAt,
} from './analysis.js';

/** Reads the snapshots of a history and the transfers between its nodes, in one pass. Judges nothing. */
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
  const [recv, join] = [history.kindOf('node', NODE_KINDS.recv), history.kindOf('node', spec.join ?? '')];
  const { count, at, delivery } = consumptionOf(history);
  let next = 0;
  for (let row = 0; row < history.length; row++) {
    for (; next < count && at[next] === row; next++) onConsumed(analysis, delivery[next], row);
    const kind = history.kind[row];
    handlerByKind[kind]?.(analysis, row);
    if (kind === recv) nodeOf[history.process[row]]!.defersMessages = true;
    if (kind === join && nodeOf[history.process[row]]!.joined < 0) nodeOf[history.process[row]]!.joined = row;
  }
  // Transfers that had not come when the history ends, although something came that was sent after them.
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

function linkOf({ links, parts }: ObservedSnapshot, { from, to }: SnapshotChannel): SnapshotLink {
  return links[from.at * parts.length + to.at];
}

function onSend(analysis: SnapshotAnalysis, row: number): void {
  const {
    history,
    indexOfSend: meaning,
    transferFields: paid,
    transfer,
    marker,
    begin,
    collect,
    error,
    nodeOf,
    nodeOfParticipant: addressee,
    counts,
  } = analysis;
  const type = history.type[row];
  const requestType = history.ref[row] < 0 ? undefined : history.type[history.ref[row]];
  if (requestType === begin) onBeginReply(analysis, row);
  if (requestType === collect && type === error) onCollectError(analysis, row);
  if (type !== transfer && type !== marker && type !== begin) return;
  const channel = channelAt(analysis, nodeOf[history.process[row]], addressee[history.to[row]]);
  if (type !== begin && channel === undefined) return;
  if (type === transfer) {
    paid.scan(row);
    const amount = parseIntegerAt(paid.bytes(), paid.offsets[0]);
    channel!.amounts.push(amount);
    channel!.consumedAt.push(-1);
    meaning[row] = channel!.sent.push(row) - 1;
    channel!.from.balance -= amount;
    channel!.from.traffic++;
    counts.transfers++;
    return;
  }
  const snapshot = snapshotNamedAt(analysis, row, analysis.nameFields);
  if (snapshot === undefined) return;
  meaning[row] = snapshot.number;
  if (type === begin) {
    if (snapshot.begun < 0) snapshot.begun = row;
    return;
  }
  counts.markers++;
  const link = linkOf(snapshot, channel!);
  if (link.marker < 0) link.marker = row;
  else {
    const what = `${link.from.node.name} sent its marker of snapshot ${snapshot.name} to ${link.to.node.name} twice`;
    snapshot.duplicates.push({ rule: 'marker', what, link, first: link.marker, row });
  }
}

/** A node has answered a request to begin; one that it refuses begins nothing. */
function onBeginReply(
  { history, indexOfSend: meaning, snapshots, nodeOf, error }: SnapshotAnalysis,
  row: number,
): void {
  const snapshot = snapshots[meaning[history.ref[row]]];
  const node = nodeOf[history.process[row]];
  if (snapshot === undefined || node === undefined) return;
  const part = snapshot.parts[node.at];
  if (history.type[row] !== error) snapshot.isAccepted = true;
  else if (part.record === undefined) part.requested = undefined;
}

/** A node that could tell what it has recorded, if it had, tells nothing of a snapshot. */
function onCollectError({ history, byName, nodeOf }: SnapshotAnalysis, row: number): void {
  const snapshot = byName.get(history.body(history.ref[row]).snapshot);
  const node = nodeOf[history.process[row]];
  const isSupported = history.body(row).code !== ERROR_CODES.notSupported.code;
  if (snapshot !== undefined && node !== undefined && isSupported) snapshot.parts[node.at].rejectedAt = row;
}

function onDelivery(analysis: SnapshotAnalysis, row: number): void {
  const { history, nodeOf, delivered, indexOfSend: meaning, transfer, marker } = analysis;
  const sent = history.ref[row];
  const type = history.type[sent];
  if (type !== transfer && type !== marker) return;
  const channel = channelAt(analysis, nodeOf[history.process[sent]], nodeOf[history.process[row]]);
  if (channel === undefined) return;
  if (delivered[sent] === 1) return noteBroken(analysis, 'duplication', row);
  delivered[sent] = 1;
  // What comes late was overtaken since it was sent.
  if (sent < channel.latest) noteBroken(analysis, 'reordering', sent);
  else channel.latest = sent;
  if (meaning[sent] < 0) return;
  if (type === transfer) channel.delivered = Math.max(channel.delivered, meaning[sent] + 1);
  else if (!channel.to.isExact) onMarkerConsumed(analysis, sent, row, channel);
}

function onDrop(analysis: SnapshotAnalysis, row: number): void {
  const { history, nodeOf, nodeOfParticipant: addressee, indexOfSend: meaning, transfer, marker } = analysis;
  const sent = history.ref[row];
  const type = sent < 0 ? -1 : history.type[sent];
  if ((type !== transfer && type !== marker) || analysis.delivered[sent] === 1) return;
  const from = nodeOf[history.process[sent]];
  if (from === undefined) return;
  noteBroken(analysis, 'loss', sent);
  if (type !== transfer || meaning[sent] < 0) return;
  consume(channelAt(analysis, from, addressee[history.to[sent]])!, meaning[sent], row);
  analysis.lost.add(sent);
}

/** The receiver had consumed what `delivery` brought, by its event `row`. */
function onConsumed(analysis: SnapshotAnalysis, delivery: number, row: number): void {
  const { history, nodeOf, indexOfSend: meaning, transfer, marker, begin, snapshots } = analysis;
  const sent = history.ref[delivery];
  const to = nodeOf[history.process[delivery]];
  if (to === undefined) return;
  const channel = channelAt(analysis, nodeOf[history.process[sent]], to);
  if (channel !== undefined && channel.firstConsumed < 0) channel.firstConsumed = row;
  const index = meaning[sent];
  if (index < 0) return;
  const type = history.type[sent];
  if (type === begin) snapshots[index].parts[to.at].requested ??= { row, transferCount: to.traffic };
  else if (type === transfer && consume(channel!, index, row)) {
    to.balance += channel!.amounts[index];
    to.traffic++;
  } else if (type === marker && to.isExact) onMarkerConsumed(analysis, sent, row, channel!);
}

/** False where the transfer was consumed before: a second copy carries no money. */
function consume(channel: SnapshotChannel, index: number, row: number): boolean {
  if (channel.consumedAt[index] >= 0) return false;
  channel.consumedAt[index] = row;
  while (channel.consumedAt[channel.done] >= 0) channel.done++;
  return true;
}

function onMarkerConsumed(
  { snapshots, indexOfSend: meaning }: SnapshotAnalysis,
  sent: number,
  row: number,
  channel: SnapshotChannel,
): void {
  const link = linkOf(snapshots[meaning[sent]], channel);
  if (link.markerArrival < 0) link.markerArrival = row;
  link.to.firstMarker ??= { row, transferCount: channel.to.traffic };
}

function onRecord(analysis: SnapshotAnalysis, row: number): void {
  const { channels, recorded, nodes } = analysis;
  const node = analysis.nodeOf[analysis.history.process[row]]!;
  const snapshot = snapshotNamedAt(analysis, row, recorded);
  if (snapshot === undefined) return noteMalformed(analysis, node, row);
  analysis.counts.records++;
  snapshot.last = row;
  const part = snapshot.parts[node.at];
  if (part.record !== undefined) {
    const what = `${node.name} recorded its state twice for snapshot ${snapshot.name}`;
    return void snapshot.duplicates.push({ rule: 'once', what, first: part.record.row, row });
  }
  const balance = parseIntegerAt(recorded.bytes(), recorded.offsets[1]);
  part.record = { row, transferCount: node.traffic, balance, expected: node.balance };
  notePart(snapshot, part, row);
  for (let other = 0; other < nodes.length; other++) {
    if (other === node.at) continue;
    const outward = node.at * nodes.length + other;
    const inward = other * nodes.length + node.at;
    snapshot.links[outward].sent = channels[outward].sent.length;
    snapshot.links[inward].consumed = channels[inward].done;
    snapshot.links[inward].delivered = channels[inward].delivered;
  }
}

const END_OF_LIST = 93;

function onChannel(analysis: SnapshotAnalysis, row: number): void {
  const { closed, senders, senderNodes, nodes } = analysis;
  const node = analysis.nodeOf[analysis.history.process[row]]!;
  const snapshot = snapshotNamedAt(analysis, row, closed);
  const sender = closed.offsets[1] < 0 ? -1 : senders.at(closed.bytes(), closed.offsets[1]);
  const from = (senderNodes[sender] ??= nodes[analysis.history.header.nodes.indexOf(senders.list[sender])]);
  if (snapshot === undefined || from === undefined) return noteMalformed(analysis, node, row);
  snapshot.last = row;
  const link = snapshot.links[from.at * nodes.length + node.at];
  if (link.closed >= 0) {
    const what = `${node.name} recorded the channel from ${from.name} for snapshot ${snapshot.name} twice`;
    return void snapshot.duplicates.push({ rule: 'once', what, first: link.closed, row });
  }
  link.closed = row;
  link.amount = parseIntegerAt(closed.bytes(), closed.offsets[2]);
  const list = closed.offsets[3];
  link.isEmpty = list >= 0 && closed.bytes()[list + 1] === END_OF_LIST;
  notePart(snapshot, link.to, row);
}

/** A node has all of a snapshot when it has recorded its state and the channel from every other one. */
function notePart(snapshot: ObservedSnapshot, part: SnapshotPart, row: number): void {
  if (++part.recorded < snapshot.parts.length) return;
  part.completedAt = row;
  part.node.completed.snapshots.push(snapshot.number);
  part.node.completed.rows.push(row);
}

/** A report lacks the name of the snapshot, or of the channel: nobody knows what the node has recorded. */
function noteMalformed(analysis: SnapshotAnalysis, node: SnapshotNode, row: number): void {
  node.isSilent = true;
  noteBroken(analysis, 'malformed', row);
}

function noteBroken({ broken }: SnapshotAnalysis, what: keyof SnapshotAnalysis['broken'], row: number): void {
  broken[what] = Math.min(broken[what], row);
}
