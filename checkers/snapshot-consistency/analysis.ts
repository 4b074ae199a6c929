/**
 * The data that the rules of a Chandy-Lamport snapshot work on. read-snapshots.ts fills it in.
 *
 * Each node records its balance, and then sends a marker on each outgoing channel. It records the transfers that arrive on an
 * incoming channel until that channel's marker does. The points at which the nodes record their balances form the cut.
 *
 * A `SnapshotNode` and a `SnapshotChannel` last for the whole run. For each snapshot, a node has a `SnapshotPart` and a channel has
 * a `ChannelState`, which holds positions in the channel's list of transfers. If the sender had sent 5 transfers when it recorded,
 * and the receiver had consumed 3 when it did, then those at indices 3 and 4 cross the cut, and belong in the channel's recording.
 */

import { NODE_KINDS } from '../../src/history/event.js';
import type { TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createFieldScanner, type FieldScanner } from '../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../src/history/json/interner.js';
import { ownFieldAt } from '../../src/history/meaning.js';
import type { SnapshotSpec } from '../../src/history/snapshot-spec.js';
import { traitsOf } from '../../src/history/traits.js';
import type { ExactNumber } from '../../src/support/exact-numbers.js';
import type { Diagnosis, FindingsBuilder } from '../base/findings.js';
import { formatTransferTerms } from '../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { consumptionOf, possibleConsumptionOf } from '../evidence/events/consumption.js';
import { nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { nodesOmittingEvent, reportingNodes } from '../evidence/events/omitted-events.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import { snapshotNamesOf } from './names.js';

/** The snapshots of a history and the transfers that they cut. An absent event is -1, and an unknown number is NaN. */
export type SnapshotAnalysis = ReturnType<typeof createSnapshotAnalysis>;

export type SnapshotNode = ReturnType<typeof createNodes>[number];

/**
 * Returns the nodes that may have consumed a marker. A marker that is still in an inbox closes no channel, but only a node
 * that reports `recv` shows that it has left one there.
 */
function findMarkerConsumers(history: History, { marker = '' }: SnapshotSpec): Set<string> {
  const { delivery, count } = possibleConsumptionOf(history);
  const type = history.typeOf(marker);
  const markers = delivery.subarray(0, count).filter((row) => history.type[history.ref[row]] === type);
  return new Set([
    ...nodesOmittingEvent(history, NODE_KINDS.recv),
    ...Array.from(markers, (row) => nodeAt(history, row)),
  ]);
}

function createNodes(history: History, spec: SnapshotSpec, transit: TransitSpec) {
  const { nodes, accounts } = history.header;
  const { exact } = consumptionOf(history);
  // The processes of members follow those of their adapters, which consume no transfer.
  const adapters = memberEvidenceOf(history)?.recorded.processes.length ?? 0;
  const { marker = '' } = spec;
  const omittingRecord = nodesOmittingEvent(history, spec.record, { sent: [marker] });
  const omittingChannel = nodesOmittingEvent(history, spec.channel, { sent: [marker], received: [marker] });
  const consumers = omittingChannel.size === 0 ? undefined : findMarkerConsumers(history, spec);
  const omittingJoin = nodesOmittingEvent(history, spec.join, { sent: [marker, transit.message] });
  return nodes.map((name, at) => ({
    name,
    /** The node's index in the header's list of nodes. */
    at,
    /** True if the node reports exactly when it consumes each message. */
    isExact: !history.processes.some(({ participant }, p) => participant === name && exact[p] === 0 && p >= adapters),
    /** True if the node emits `recv` events, which means that it may leave delivered messages waiting. */
    defersMessages: false,
    /** True if it is unknown what the node records. */
    isSilent: omittingRecord.has(name) || !reportingNodes(history).has(name),
    /** True if the node takes part but never reports its channel recordings, or its joining. */
    omitsChannels: omittingChannel.has(name) && consumers!.has(name),
    omitsJoin: omittingJoin.has(name),
    /** The event at which the node joined. */
    joined: -1,
    /** The balance implied by the node's transfers so far, and how many transfers it has sent or consumed. */
    balance: (accounts[name] ?? Number.NaN) as ExactNumber,
    transferCount: 0,
    /** The snapshots that the node has recorded completely, in completion order, and the event that completed each. */
    completed: { snapshots: [] as number[], rows: [] as number[] },
  }));
}

export type SnapshotChannel = ReturnType<typeof createChannel>;

/** The transfers from one node to another, in send order. */
function createChannel(from: SnapshotNode, to: SnapshotNode) {
  return {
    from,
    to,
    /** For each transfer: its send event, its amount, and the receiver's event by which it was consumed. */
    sent: [] as number[],
    amounts: [] as ExactNumber[],
    consumedAt: [] as number[],
    hasMarkers: false,
    /** All transfers before this index are consumed. */
    done: 0,
    /** One more than the highest index that was delivered. */
    delivered: 0,
    /** The latest send event whose message was delivered. */
    latest: -1,
    /** The event by which the receiver had first consumed any message from the sender. */
    firstConsumed: -1,
    /** Transfer indices by transaction id. Built when a violation first needs it. */
    indicesByTx: new Map<unknown, number[]>(),
  };
}

/** An event at a node, and how many transfers the node had sent or consumed by then. */
export interface SnapshotMoment {
  row: number;
  transferCount: number;
}

/** One node's part in one snapshot. */
export interface SnapshotPart {
  node: SnapshotNode;
  /** When the node consumed a request to begin that it did not reject, and when it consumed its first marker. */
  requested?: SnapshotMoment;
  firstMarker?: SnapshotMoment;
  /** Where the node recorded its state. A user's node has done so by its first marker, even if it reports that later. */
  cut?: SnapshotMoment & { expected: ExactNumber };
  /** The balance that the node recorded, and the balance that its transfers up to then imply. */
  record?: SnapshotMoment & { balance: ExactNumber; expected: ExactNumber };
  /**
   * How many recordings (the state and each channel) the node has made, and the event of the last one once it has all.
   */
  recorded: number;
  completedAt: number;
  /** The node's last error reply to a request to collect this snapshot. */
  rejectedAt: number;
}

/** One channel in one snapshot. */
export type ChannelState = ReturnType<typeof createChannelState>;

function createChannelState(channel: SnapshotChannel, from: SnapshotPart, to: SnapshotPart) {
  return {
    channel,
    from,
    to,
    /** The number of transfers sent before the sender recorded, or -1 if it did not record. */
    sent: -1,
    /** The number of transfers consumed, and delivered, before the receiver recorded. */
    consumed: -1,
    delivered: -1,
    /** The marker's send event, and the receiver's event by which it had arrived. */
    marker: -1,
    markerArrival: -1,
    /**
     * The event that ended the channel's recording, the recorded amount, and whether the recorded list of transfers is
     * empty.
     */
    closed: -1,
    amount: 0 as ExactNumber,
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
    /** The first request to begin the snapshot. */
    begun: -1,
    /** The first event that names the snapshot. */
    first: -1,
    /** The last event that records a state or a channel. */
    last: -1,
    isAccepted: false,
    parts,
    channelStates: channels.map((channel) => createChannelState(channel, parts[channel.from.at], parts[channel.to.at])),
    /** Actions that a node performed twice, with both events. `action` is the text of the steps. */
    duplicates: [] as {
      rule: 'once' | 'marker';
      summary: Diagnosis[0];
      action: string;
      channelState?: ChannelState;
      first: number;
      row: number;
    }[],
    /** The parts that nodes returned to clients. */
    collected: [] as {
      row: number;
      part: SnapshotPart;
      balance: ExactNumber;
      channels: { from: string; amount: ExactNumber }[];
    }[],
    /** Replies with no snapshot, or the wrong one, from a node that had completed this snapshot. */
    withheld: [] as {
      part: SnapshotPart;
      row: number;
      returned: string | undefined;
      code: unknown;
      isNamed: boolean;
    }[],
  };
}

export function createSnapshotAnalysis(history: History, spec: SnapshotSpec, transit: TransitSpec) {
  const nodes = createNodes(history, spec, transit);
  const isNode = history.processes.map(({ role }) => role === 'node');
  const { ended, done } = runMilestonesOf(history);
  const crashes = ended.filter((row, process) => isNode[process] && row >= 0 && (done < 0 || row < done));
  const { prescribesProtocol, recordsPeerMessages } = traitsOf(history.header.spec);
  const find = (name: string) => nodes.find((node) => node.name === name);
  return {
    history,
    spec,
    /** Whether the system is a user's, whose nodes need not follow our specification of the algorithm. */
    isOwn: !prescribesProtocol,
    /** The same, but not for members, which need not report their messages, nor in their true order. */
    isOwnNodes: !prescribesProtocol && recordsPeerMessages,
    nodes,
    /** Nodes by process id and by participant id. */
    nodeOf: history.processes.map(({ participant }) => find(participant)),
    nodeOfParticipant: history.participants.map(find),
    /** Indexed by `from.at * nodes.length + to.at`. */
    channels: nodes.flatMap((from) => nodes.map((to) => createChannel(from, to))),
    /** Snapshots in order of appearance. */
    snapshots: [] as ObservedSnapshot[],
    byName: new Map<unknown, ObservedSnapshot>(),
    /**
     * For each send event: a transfer's index in its channel, the snapshot number of a marker or begin request, or -1.
     */
    indexOfSend: new Int32Array(history.length).fill(-1),
    /** For each send event of a transfer or marker: 1 if it was delivered. */
    delivered: new Uint8Array(history.length),
    /** The send events of transfers that were dropped without being delivered. */
    lost: new Set<number>(),
    /** The first event that breaks each assumption of the algorithm, and the first malformed event. */
    broken: {
      loss: Infinity,
      duplication: Infinity,
      reordering: Infinity,
      crashes: Math.min(...crashes),
      malformed: Infinity,
    },
    counts: { snapshots: 0, records: 0, markers: 0, transfers: 0, crossed: 0, told: 0 },
    transfer: history.typeOf(transit.message),
    marker: history.typeOf(spec.marker ?? ''),
    begin: history.typeOf(spec.begin ?? ''),
    collect: history.typeOf(spec.collect ?? ''),
    error: history.typeOf('error'),
    /** Interned names, and one field scanner per kind of event, so that each scans no more fields than it needs. */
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

/** Returns the snapshot that an event names, creating it on first use. Leaves `fields` positioned on that event. */
export function snapshotNamedAt(
  analysis: SnapshotAnalysis,
  row: number,
  fields: FieldScanner,
): ObservedSnapshot | undefined {
  const { history, snapshots, byName, names, nodes, channels } = analysis;
  const offset = fields.scan(row) ? fields.offsets[0] : -1;
  const name = analysis.isOwn
    ? snapshotNamesOf(history).nameAt(row)
    : names.list[offset < 0 ? -1 : names.at(fields.bytes(), offset)];
  if (name === undefined) return undefined;
  let snapshot = byName.get(name);
  if (snapshot === undefined) {
    snapshot = createSnapshot(name, snapshots.length, nodes, channels);
    snapshot.first = row;
    snapshots.push(snapshot);
    byName.set(name, snapshot);
  }
  return snapshot;
}

/** Returns true if nodes join dynamically in this system and this node never reported joining. */
export function mayNotHaveJoined({ spec }: SnapshotAnalysis, { joined }: SnapshotNode): boolean {
  return spec.join !== undefined && joined < 0;
}

/** Returns the indices of the transfers that cross the cut on a channel. Both ends must have recorded. */
export function transfersCrossingCut(
  { lost }: SnapshotAnalysis,
  { channel, to, consumed, sent: before }: ChannelState,
): number[] {
  const { sent, consumedAt } = channel;
  const crossing: number[] = [];
  for (let index = consumed; index < before; index++) {
    const isConsumed = consumedAt[index] >= 0 && consumedAt[index] <= to.record!.row;
    if (!isConsumed && !lost.has(sent[index])) crossing.push(index);
  }
  return crossing;
}

/** Formats a transfer on a channel as `transfer t17 (amount 20, account n1 → n2)`. */
export function formatChannelTransfer(
  { history }: SnapshotAnalysis,
  { sent, amounts, from, to }: SnapshotChannel,
  index: number,
): string {
  const tx = history.txName(history.tx[sent[index]]);
  const name = tx === '' ? `at event ${sent[index]}` : tx;
  const terms = { operation: 'transfer', tx: name, account: from.name, to: to.name, amount: amounts[index] };
  return formatTransferTerms(history, terms, ownFieldAt(history, sent[index], 'amount'));
}

/** The state that the rules share while they check one snapshot. */
export type SnapshotContext = ReturnType<typeof createSnapshotContext>;

export function createSnapshotContext(
  analysis: SnapshotAnalysis,
  snapshot: ObservedSnapshot,
  findings: FindingsBuilder,
) {
  const { members, unclear } = membersOf(analysis, snapshot);
  const includesAllNodes = members.length === snapshot.parts.length;
  // A user's nodes need not all be connected, as in a ring.
  const exists = ({ sent, hasMarkers }: SnapshotChannel) => hasMarkers || sent.length > 0 || !analysis.isOwnNodes;
  const isMember = ({ from, to, channel }: ChannelState) =>
    from !== to && exists(channel) && (includesAllNodes || (members.includes(from) && members.includes(to)));
  const channelStates = snapshot.channelStates.filter(isMember);
  const problems: { rule: string; explain(): Diagnosis }[] = [];
  return {
    analysis,
    snapshot,
    findings,
    /** The nodes that take part. */
    members,
    /** If membership is uncertain: the reason. */
    unclear,
    /** The channels between members. */
    channelStates,
    /** True if every member's state and every channel was recorded. */
    isComplete: members.every(({ record }) => record !== undefined) && channelStates.every(({ closed }) => closed >= 0),
    /** Candidate violations. They count only if the run kept the algorithm's assumptions. */
    problems,
    report: (rule: string, ...diagnosis: Diagnosis) => void problems.push({ rule, explain: () => diagnosis }),
    /** Like `report`, but calls `explain` only if the violation is listed. */
    reportLazily: (rule: string, explain: () => Diagnosis) => void problems.push({ rule, explain }),
  };
}

/**
 * Determines which nodes take part in a snapshot. A node that joined before the first client request does. A node that
 * joined later does if all others had heard from it when they recorded, and does not if none had; otherwise membership
 * is unclear. A node that reports nothing counts as a member, so that the remaining nodes are not mistaken for the
 * whole system.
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
    const silent = nodes.find((other) => other !== node && other.isSilent);
    if (silent !== undefined)
      unclear = `${node.name} joined late, and it is unknown whether ${silent.name} recorded snapshot ${name} before that`;
    const others = parts.filter((other) => other.node !== node && other.record !== undefined);
    const aware = others.filter((other) => {
      const { firstConsumed } = channels[node.at * nodes.length + other.node.at];
      return firstConsumed >= 0 && firstConsumed < other.record!.row;
    });
    if (aware.length === others.length) return others.length > 0 || record !== undefined;
    if (aware.length === 0 && record === undefined) return false;
    unclear = `${node.name} joined while snapshot ${name} was in progress`;
    return true;
  });
  return { members, unclear };
}
