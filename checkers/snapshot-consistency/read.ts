import { integerAt } from '../../src/history/body-scan.js';
import { ERROR_CODES } from '../../src/history/error-codes.js';
import { NODE_KINDS } from '../../src/history/event.js';
import type { SnapshotSpec, TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { consumptionOf } from '../evidence/consumption.js';
import {
  type Channel,
  createEvidence,
  type Evidence,
  type Link,
  type Node,
  type Part,
  type Snapshot,
  snapshotIn,
} from './evidence.js';

/** Reads the snapshots of a history and the transfers between its nodes, in one pass. Judges nothing. */
export function readSnapshots(history: History, spec: SnapshotSpec, transit: TransitSpec): Evidence {
  const evidence = createEvidence(history, spec, transit);
  const { channels, delivered, lost, nodeOf } = evidence;
  const actions = new Map([
    ['relay send', onSend],
    ['relay deliver', onDelivery],
    ['relay drop', onDrop],
    [`node ${spec.record}`, onRecord],
    [`node ${spec.channel}`, onChannel],
  ]);
  const act = history.kinds.map(({ v, k }) => actions.get(`${v} ${k}`));
  const [recv, join] = [history.kindOf('node', NODE_KINDS.recv), history.kindOf('node', spec.join ?? '')];
  const { count, at, delivery } = consumptionOf(history);
  let next = 0;
  for (let row = 0; row < history.length; row++) {
    for (; next < count && at[next] === row; next++) onConsumed(evidence, delivery[next], row);
    const kind = history.kind[row];
    act[kind]?.(evidence, row);
    if (kind === recv) nodeOf[history.process[row]]!.lets = true;
    if (kind === join && nodeOf[history.process[row]]!.joined < 0) nodeOf[history.process[row]]!.joined = row;
  }
  // Transfers that had not come when the history ends, although something came that was sent after them.
  for (const { sent, latest } of channels) {
    const waiting = sent.find((row) => row < latest && delivered[row] === 0);
    if (waiting !== undefined && !lost.has(waiting)) noteBroken(evidence, 'reordering', waiting);
  }
  return evidence;
}

function channelAt({ channels, nodes }: Evidence, from: Node | undefined, to: Node | undefined): Channel | undefined {
  return from === undefined || to === undefined ? undefined : channels[from.at * nodes.length + to.at];
}

function linkOf({ links, parts }: Snapshot, { from, to }: Channel): Link {
  return links[from.at * parts.length + to.at];
}

function onSend(evidence: Evidence, row: number): void {
  const { history, meaning, paid, transfer, marker, begin, collect, error, nodeOf, addressee, counts } = evidence;
  const type = history.type[row];
  const answered = history.ref[row] < 0 ? undefined : history.type[history.ref[row]];
  if (answered === begin) onAnswer(evidence, row);
  if (answered === collect && type === error) onDenial(evidence, row);
  if (type !== transfer && type !== marker && type !== begin) return;
  const channel = channelAt(evidence, nodeOf[history.process[row]], addressee[history.to[row]]);
  if (type !== begin && channel === undefined) return;
  if (type === transfer) {
    paid.scan(row);
    const amount = integerAt(paid.bytes(), paid.places[0]);
    channel!.amounts.push(amount);
    channel!.consumedAt.push(-1);
    meaning[row] = channel!.sent.push(row) - 1;
    channel!.from.balance -= amount;
    channel!.from.traffic++;
    counts.transfers++;
    return;
  }
  const snapshot = snapshotIn(evidence, row, evidence.named);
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
    snapshot.again.push({ rule: 'marker', what, link, first: link.marker, row });
  }
}

/** A node has answered a request to begin; one that it refuses begins nothing. */
function onAnswer({ history, meaning, snapshots, nodeOf, error }: Evidence, row: number): void {
  const snapshot = snapshots[meaning[history.ref[row]]];
  const node = nodeOf[history.process[row]];
  if (snapshot === undefined || node === undefined) return;
  const part = snapshot.parts[node.at];
  if (history.type[row] !== error) snapshot.isAccepted = true;
  else if (part.record === undefined) part.asked = undefined;
}

/** A node that could tell what it has recorded, if it had, tells nothing of a snapshot. */
function onDenial({ history, byName, nodeOf }: Evidence, row: number): void {
  const snapshot = byName.get(history.body(history.ref[row]).snapshot);
  const node = nodeOf[history.process[row]];
  const isKnown = history.body(row).code !== ERROR_CODES.notSupported.code;
  if (snapshot !== undefined && node !== undefined && isKnown) snapshot.parts[node.at].denied = row;
}

function onDelivery(evidence: Evidence, row: number): void {
  const { history, nodeOf, delivered, meaning, transfer, marker } = evidence;
  const sent = history.ref[row];
  const type = history.type[sent];
  if (type !== transfer && type !== marker) return;
  const channel = channelAt(evidence, nodeOf[history.process[sent]], nodeOf[history.process[row]]);
  if (channel === undefined) return;
  if (delivered[sent] === 1) return noteBroken(evidence, 'duplication', row);
  delivered[sent] = 1;
  // What comes late was overtaken since it was sent.
  if (sent < channel.latest) noteBroken(evidence, 'reordering', sent);
  else channel.latest = sent;
  if (meaning[sent] < 0) return;
  if (type === transfer) channel.delivered = Math.max(channel.delivered, meaning[sent] + 1);
  else if (!channel.to.isExact) onMarkerConsumed(evidence, sent, row, channel);
}

function onDrop(evidence: Evidence, row: number): void {
  const { history, nodeOf, addressee, meaning, transfer, marker } = evidence;
  const sent = history.ref[row];
  const type = sent < 0 ? -1 : history.type[sent];
  if ((type !== transfer && type !== marker) || evidence.delivered[sent] === 1) return;
  const from = nodeOf[history.process[sent]];
  if (from === undefined) return;
  noteBroken(evidence, 'loss', sent);
  if (type !== transfer || meaning[sent] < 0) return;
  consume(channelAt(evidence, from, addressee[history.to[sent]])!, meaning[sent], row);
  evidence.lost.add(sent);
}

/** The receiver had consumed what `delivery` brought, by its event `row`. */
function onConsumed(evidence: Evidence, delivery: number, row: number): void {
  const { history, nodeOf, meaning, transfer, marker, begin, snapshots } = evidence;
  const sent = history.ref[delivery];
  const to = nodeOf[history.process[delivery]];
  if (to === undefined) return;
  const channel = channelAt(evidence, nodeOf[history.process[sent]], to);
  if (channel !== undefined && channel.heard < 0) channel.heard = row;
  const place = meaning[sent];
  if (place < 0) return;
  const type = history.type[sent];
  if (type === begin) snapshots[place].parts[to.at].asked ??= { row, traffic: to.traffic };
  else if (type === transfer && consume(channel!, place, row)) {
    to.balance += channel!.amounts[place];
    to.traffic++;
  } else if (type === marker && to.isExact) onMarkerConsumed(evidence, sent, row, channel!);
}

/** False where the transfer was consumed before: a second copy carries no money. */
function consume(channel: Channel, place: number, row: number): boolean {
  if (channel.consumedAt[place] >= 0) return false;
  channel.consumedAt[place] = row;
  while (channel.consumedAt[channel.done] >= 0) channel.done++;
  return true;
}

function onMarkerConsumed({ snapshots, meaning }: Evidence, sent: number, row: number, channel: Channel): void {
  const link = linkOf(snapshots[meaning[sent]], channel);
  if (link.came < 0) link.came = row;
  link.to.reached ??= { row, traffic: channel.to.traffic };
}

function onRecord(evidence: Evidence, row: number): void {
  const { channels, recorded, nodes } = evidence;
  const node = evidence.nodeOf[evidence.history.process[row]]!;
  const snapshot = snapshotIn(evidence, row, recorded);
  if (snapshot === undefined) return noteUnclear(evidence, node, row);
  evidence.counts.records++;
  snapshot.last = row;
  const part = snapshot.parts[node.at];
  if (part.record !== undefined) {
    const what = `${node.name} recorded its state twice for snapshot ${snapshot.name}`;
    return void snapshot.again.push({ rule: 'once', what, first: part.record.row, row });
  }
  const balance = integerAt(recorded.bytes(), recorded.places[1]);
  part.record = { row, traffic: node.traffic, balance, due: node.balance };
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

function onChannel(evidence: Evidence, row: number): void {
  const { closed, senders, senderNodes, nodes } = evidence;
  const node = evidence.nodeOf[evidence.history.process[row]]!;
  const snapshot = snapshotIn(evidence, row, closed);
  const sender = closed.places[1] < 0 ? -1 : senders.at(closed.bytes(), closed.places[1]);
  const from = (senderNodes[sender] ??= nodes[evidence.history.header.nodes.indexOf(senders.list[sender])]);
  if (snapshot === undefined || from === undefined) return noteUnclear(evidence, node, row);
  snapshot.last = row;
  const link = snapshot.links[from.at * nodes.length + node.at];
  if (link.closed >= 0) {
    const what = `${node.name} recorded the channel from ${from.name} for snapshot ${snapshot.name} twice`;
    return void snapshot.again.push({ rule: 'once', what, first: link.closed, row });
  }
  link.closed = row;
  link.amount = integerAt(closed.bytes(), closed.places[2]);
  const list = closed.places[3];
  link.isEmpty = list >= 0 && closed.bytes()[list + 1] === END_OF_LIST;
  notePart(snapshot, link.to, row);
}

/** A node has all of a snapshot when it has recorded its state and the channel from every other one. */
function notePart(snapshot: Snapshot, part: Part, row: number): void {
  if (++part.recorded < snapshot.parts.length) return;
  part.over = row;
  part.node.over.snapshots.push(snapshot.number);
  part.node.over.rows.push(row);
}

/** A report lacks the name of the snapshot, or of the channel: nobody knows what the node has recorded. */
function noteUnclear(evidence: Evidence, node: Node, row: number): void {
  node.isSilent = true;
  noteBroken(evidence, 'malformed', row);
}

function noteBroken({ broken }: Evidence, what: keyof Evidence['broken'], row: number): void {
  broken[what] = Math.min(broken[what], row);
}
