import type { SnapshotSpec, TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createFieldScanner, type FieldScanner } from '../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../src/history/json/interner.js';
import { consumptionOf } from '../analysis/consumption.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent, reportingNodes } from '../analysis/omitted-events.js';
import { clientOperationsOf } from '../analysis/operations.js';
import type { FindingsBuilder } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';

/** What a history tells of snapshots and of the transfers that they cut. Rows are -1 and numbers NaN where there was none. */
export type SnapshotAnalysis = ReturnType<typeof createSnapshotAnalysis>;

export type SnapshotNode = ReturnType<typeof createNodes>[number];

function createNodes(history: History, spec: SnapshotSpec, transit: TransitSpec) {
  const { nodes, accounts } = history.header;
  const { exact } = consumptionOf(history);
  const omittingRecord = nodesOmittingEvent(history, spec.record, { sent: [spec.marker] });
  const omittingChannel = nodesOmittingEvent(history, spec.channel, { sent: [spec.marker], received: [spec.marker] });
  const omittingJoin = nodesOmittingEvent(history, spec.join, { sent: [spec.marker, transit.message] });
  return nodes.map((name, at) => ({
    name,
    at,
    /** Whether it is known when it consumed what; whether it tells of each message that it takes, and may let them wait. */
    isExact: !history.processes.some(({ participant }, p) => participant === name && exact[p] === 0),
    defersMessages: false,
    /** Whether nobody knows what it records. */
    isSilent: omittingRecord.has(name) || !reportingNodes(history).has(name),
    /** Whether it takes part and never reports the end of a channel, or that it has joined. */
    omitsChannels: excludeIfPeersReport(history, spec.channel, omittingChannel).has(name),
    omitsJoin: omittingJoin.has(name),
    joined: -1,
    /** What it holds by its transfers so far, and how many it has sent and consumed. */
    balance: accounts[name] ?? Number.NaN,
    traffic: 0,
    /** The snapshots of which it has recorded all, and the rows by which it had, in this order. */
    completed: { snapshots: [] as number[], rows: [] as number[] },
  }));
}

export type SnapshotChannel = ReturnType<typeof createChannel>;

/** The transfers from one node to another, in the order in which they were sent. */
function createChannel(from: SnapshotNode, to: SnapshotNode) {
  return {
    from,
    to,
    /** Row of each send, its amount, and the row of the own event by which the receiver had consumed it. */
    sent: [] as number[],
    amounts: [] as number[],
    consumedAt: [] as number[],
    /** All before this place are consumed; one more than the last place that was delivered. */
    done: 0,
    delivered: 0,
    /** The latest send that was delivered, and the row by which the receiver had consumed anything from there. */
    latest: -1,
    firstConsumed: -1,
    /** Places by the names of the transfers, read when the first mistake is to be explained. */
    indicesByTx: new Map<unknown, number[]>(),
  };
}

/** When something happened at a node, and how many transfers it had sent and consumed by then. */
export interface SnapshotMoment {
  row: number;
  transferCount: number;
}

export interface SnapshotPart {
  node: SnapshotNode;
  /** When it had consumed a request to begin that it did not refuse, and the first marker. */
  requested?: SnapshotMoment;
  firstMarker?: SnapshotMoment;
  /** What it recorded, and what its transfers up to then make. */
  record?: SnapshotMoment & { balance: number; expected: number };
  /** How much it has recorded of its state and its channels, and the row by which it had all. */
  recorded: number;
  completedAt: number;
  /** Row of its last answer that it has nothing of the snapshot to tell. */
  rejectedAt: number;
}

export type SnapshotLink = ReturnType<typeof createLink>;

function createLink(channel: SnapshotChannel, from: SnapshotPart, to: SnapshotPart) {
  return {
    channel,
    from,
    to,
    /** Transfers sent before the sender's record, or -1; consumed and delivered before the receiver's. */
    sent: -1,
    consumed: -1,
    delivered: -1,
    /** Row of the marker, and of the own event by which it had come. */
    marker: -1,
    markerArrival: -1,
    /** Row of the end of its recording, the amount recorded, and whether the list of its transfers is empty. */
    closed: -1,
    amount: 0,
    isEmpty: false,
  };
}

export type ObservedSnapshot = ReturnType<typeof createSnapshot>;

function createSnapshot(
  name: string,
  number: number,
  nodes: readonly SnapshotNode[],
  channels: readonly SnapshotChannel[],
) {
  const parts = nodes.map((node): SnapshotPart => ({ node, recorded: 0, completedAt: -1, rejectedAt: -1 }));
  return {
    name,
    number,
    /** Row of the first request to begin it, of its first event of whatever kind, of its last record or end of a channel. */
    begun: -1,
    first: -1,
    last: -1,
    isAccepted: false,
    parts,
    links: channels.map((channel) => createLink(channel, parts[channel.from.at], parts[channel.to.at])),
    /** What was done a second time: rows of both. */
    duplicates: [] as { rule: 'once' | 'marker'; what: string; link?: SnapshotLink; first: number; row: number }[],
    collected: [] as {
      row: number;
      part: SnapshotPart;
      balance: number;
      channels: { from: string; amount: number }[];
    }[],
    /** Answers with nothing, or with another snapshot, after it was over at the node. */
    withheld: [] as { part: SnapshotPart; row: number; returned: string | undefined; isNamed: boolean }[],
  };
}

export function createSnapshotAnalysis(history: History, spec: SnapshotSpec, transit: TransitSpec) {
  const nodes = createNodes(history, spec, transit);
  const isNode = history.processes.map(({ role }) => role === 'node');
  const { ended, done } = runMilestonesOf(history);
  const crashes = ended.filter((row, process) => isNode[process] && row >= 0 && (done < 0 || row < done));
  const find = (name: string) => nodes.find((node) => node.name === name);
  return {
    history,
    spec,
    nodes,
    /** By process and by participant. */
    nodeOf: history.processes.map(({ participant }) => find(participant)),
    nodeOfParticipant: history.participants.map(find),
    /** By `from * nodes + to`. */
    channels: nodes.flatMap((from) => nodes.map((to) => createChannel(from, to))),
    /** In order of appearance, as their names in `names`, and by name. */
    snapshots: [] as ObservedSnapshot[],
    byName: new Map<unknown, ObservedSnapshot>(),
    /** By row of a send: the place of a transfer in its channel, or the number of a snapshot; -1: it does not matter. */
    indexOfSend: new Int32Array(history.length).fill(-1),
    /** By row of a transfer or marker: whether it was delivered. Transfers of which every copy was lost: rows of their sends. */
    delivered: new Uint8Array(history.length),
    lost: new Set<number>(),
    /** The first event by which something was broken that the algorithm takes for granted, or that lacks its fields. */
    broken: {
      loss: Infinity,
      duplication: Infinity,
      reordering: Infinity,
      crashes: Math.min(...crashes),
      malformed: Infinity,
    },
    counts: { snapshots: 0, records: 0, markers: 0, transfers: 0, crossed: 0, told: 0 },
    transfer: history.typeOf(transit.message),
    marker: history.typeOf(spec.marker),
    begin: history.typeOf(spec.begin),
    collect: history.typeOf(spec.collect),
    error: history.typeOf('error'),
    /** The names of snapshots and of senders, and the fields that hold them: each scanner goes no further than it must. */
    names: createNameInterner(),
    senders: createNameInterner(),
    senderNodes: [] as (SnapshotNode | undefined)[],
    nameFields: createFieldScanner(history, ['snapshot']),
    transferFields: createFieldScanner(history, ['amount']),
    recorded: createFieldScanner(history, ['snapshot', 'balance']),
    closed: createFieldScanner(history, ['snapshot', 'from', 'amount', 'transfers']),
    collectFields: createFieldScanner(history, ['snapshot', 'channels']),
  };
}

export function snapshotNamedAt(
  analysis: SnapshotAnalysis,
  row: number,
  fields: FieldScanner,
): ObservedSnapshot | undefined {
  const { snapshots, byName, names, nodes, channels } = analysis;
  const index = fields.scan(row) ? fields.offsets[0] : -1;
  const number = index < 0 ? -1 : names.at(fields.bytes(), index);
  if (number < 0) return undefined;
  const snapshot = (snapshots[number] ??= createSnapshot(names.list[number], number, nodes, channels));
  if (snapshot.first < 0) {
    snapshot.first = row;
    byName.set(snapshot.name, snapshot);
  }
  return snapshot;
}

/** Whether nobody knows when a node joined, in a system where nodes do. */
export function mayNotHaveJoined({ spec }: SnapshotAnalysis, { joined }: SnapshotNode): boolean {
  return spec.join !== undefined && joined < 0;
}

/** Places of the transfers that cross the cut on a channel of which both ends have recorded. */
export function transfersCrossingCut(
  { lost }: SnapshotAnalysis,
  { channel, to, consumed, sent: before }: SnapshotLink,
): number[] {
  const { sent, consumedAt } = channel;
  const crossing: number[] = [];
  for (let index = consumed; index < before; index++) {
    const isConsumed = consumedAt[index] >= 0 && consumedAt[index] <= to.record!.row;
    if (!isConsumed && !lost.has(sent[index])) crossing.push(index);
  }
  return crossing;
}

/** `transfer t17 (n1 pays n2 20)`. */
export function formatChannelTransfer(
  { history }: SnapshotAnalysis,
  { sent, amounts, from, to }: SnapshotChannel,
  index: number,
): string {
  const tx = history.txName(history.tx[sent[index]]);
  return `transfer ${tx === '' ? `in event ${sent[index]}` : tx} (${from.name} pays ${to.name} ${amounts[index]})`;
}

export type SnapshotContext = ReturnType<typeof createSnapshotContext>;

export function createSnapshotContext(
  analysis: SnapshotAnalysis,
  snapshot: ObservedSnapshot,
  findings: FindingsBuilder,
) {
  const { members, unclear } = membersOf(analysis, snapshot);
  const includesAllNodes = members.length === snapshot.parts.length;
  const isMember = ({ from, to }: SnapshotLink) =>
    from !== to && (includesAllNodes || (members.includes(from) && members.includes(to)));
  const links = snapshot.links.filter(isMember);
  const problems: { rule: string; summary: string; steps: ViolationStep[] }[] = [];
  return {
    analysis,
    snapshot,
    findings,
    /** The nodes that take part, why that is not clear, and the channels between them; whether all of them have been recorded. */
    members,
    unclear,
    links,
    isComplete: members.every(({ record }) => record !== undefined) && links.every(({ closed }) => closed >= 0),
    problems,
    report: (rule: string, summary: string, ...steps: ViolationStep[]) => void problems.push({ rule, summary, steps }),
  };
}

/**
 * Who takes part in a snapshot, and why that is not clear, if it is not. Nodes that joined before any client asked for
 * anything do. A later one does if all others had heard of it when they recorded, and does not if none had. One that
 * reports nothing is counted among them, so that the others alone are not taken for the whole.
 */
function membersOf({ history, nodes, spec, channels }: SnapshotAnalysis, { parts, last, name }: ObservedSnapshot) {
  let unclear: string | undefined;
  if (spec.join === undefined || nodes.every(({ joined }) => joined < 0)) return { members: parts, unclear };
  const { invoke, isHarness } = clientOperationsOf(history);
  const firstRequest = invoke.find((_, operation) => !isHarness(operation)) ?? Number.POSITIVE_INFINITY;
  const members = parts.filter(({ node, record }) => {
    if (node.joined < 0) return node.isSilent || node.omitsJoin;
    if (node.joined < firstRequest) return true;
    if (last >= 0 && node.joined > last) return false;
    const others = parts.filter((other) => other.node !== node && other.record !== undefined);
    const aware = others.filter((other) => {
      const { firstConsumed: heard } = channels[node.at * nodes.length + other.node.at];
      return heard >= 0 && heard < other.record!.row;
    });
    if (aware.length === others.length) return others.length > 0 || record !== undefined;
    if (aware.length === 0 && record === undefined) return false;
    unclear = `${node.name} joined while snapshot ${name} was under way`;
    return true;
  });
  return { members, unclear };
}
