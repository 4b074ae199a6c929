import { sum } from '../analysis/numbers.js';

/** A bank of nodes with FIFO channels, as a script drives it. */
export interface ScriptModel {
  /** By node that takes part, in order. */
  balances: Map<string, number>;
  /** By receiver and sender. */
  channels: Map<string, Map<string, ScriptChannel>>;
  /** The snapshot that is being taken, or was taken last. */
  snapshot: ModelSnapshot | undefined;
}

/** Amounts and markers that were sent, and how many of them have been received. */
export interface ScriptChannel {
  sent: number[];
  received: number;
}

export const SCRIPT_MARKER = -1;

interface ModelSnapshot {
  name: string;
  members: readonly string[];
  /** By node: what it had when it recorded; where nobody was told of the order in which it received, when that began. */
  cuts: Map<string, { row: number; balance: number; received: ReadonlyMap<string, number>; isKnown: boolean }>;
}

export function addScriptNode({ balances, channels }: ScriptModel, node: string, balance: number): void {
  const newChannel = () => ({ sent: [], received: 0 });
  channels.set(node, new Map([...balances.keys()].map((other) => [other, newChannel()])));
  for (const other of balances.keys()) channels.get(other)!.set(node, newChannel());
  balances.set(node, balance);
}

export function beginScriptSnapshot(model: ScriptModel, node: string, name: string, row: number): void {
  model.snapshot = { name, members: [...model.balances.keys()], cuts: new Map() };
  record(model, node, row, true);
}

function record({ balances, channels, snapshot }: ScriptModel, node: string, row: number, isKnown: boolean): void {
  const others = snapshot!.members.filter((other) => other !== node);
  const received = new Map(others.map((from) => [from, channels.get(node)!.get(from)!.received]));
  snapshot!.cuts.set(node, { row, balance: balances.get(node)!, received, isKnown });
  for (const to of others) channels.get(to)!.get(node)!.sent.push(SCRIPT_MARKER);
}

export function receiveScriptMessage(model: ScriptModel, node: string, from: string, row: number): void {
  const channel = model.channels.get(node)!.get(from)!;
  const message = channel.sent[channel.received];
  if (message !== SCRIPT_MARKER) model.balances.set(node, model.balances.get(node)! + message);
  else if (!model.snapshot!.cuts.has(node)) record(model, node, row, true);
  channel.received++;
}

/** Receives everything everywhere. Whoever has not recorded yet does so at a moment that nobody is told of. */
export function drainScriptChannels(model: ScriptModel, row: number): void {
  const { members = [], cuts } = model.snapshot ?? {};
  for (const node of members) if (!cuts!.has(node)) record(model, node, row, false);
  for (const [node, sources] of model.channels)
    for (const [from, channel] of sources)
      while (channel.received < channel.sent.length) receiveScriptMessage(model, node, from, row);
}

export function isScriptSnapshotComplete({ channels }: ScriptModel, { members, cuts }: ModelSnapshot): boolean {
  const hasMarker = (node: string, [from, start]: [string, number]) => {
    const { sent, received } = channels.get(node)!.get(from)!;
    return sent.slice(start, received).includes(SCRIPT_MARKER);
  };
  return members.every((node) => cuts.has(node) && [...cuts.get(node)!.received].every((one) => hasMarker(node, one)));
}

/** A node's part of a snapshot as it was told, its channels by source. */
export interface CollectedPart {
  balance: number;
  channels: ReadonlyMap<string, number>;
}

/** What is wrong with the told parts of a snapshot; the row is of the command at which it was decided. */
interface Mismatch {
  rule: 'script-state' | 'script-channel' | 'script-cut';
  node: string;
  why: string;
  row: number;
}

/**
 * Whether some order of the receipts that nobody was told of gives these parts. No search is needed. Until a node
 * records it takes a beginning of each channel, so a channel's told content is an end of what was coming, its state is
 * the sum of the beginnings, and its first marker came by a channel that it had taken whole, from a node that had recorded
 * before: reachability over such channels decides whether one order serves all.
 * K. M. Chandy, L. Lamport, "Distributed Snapshots" (1985), section 3.1, the marker rules.
 */
export function findSnapshotMismatches(
  model: ScriptModel,
  snapshot: ModelSnapshot,
  collected: ReadonlyMap<string, CollectedPart>,
): Mismatch[] {
  const { members, cuts } = snapshot;
  const mismatches = members.flatMap((node) => mismatchesAt(model, snapshot, node, collected.get(node)!));
  if (mismatches.length > 0) return mismatches;
  let unreached = members.filter((node) => !cuts.get(node)!.isKnown);
  const isUnreached = (node: string) =>
    !members.some((from) => collected.get(node)!.channels.get(from) === 0 && !unreached.includes(from));
  for (let before = Number.POSITIVE_INFINITY; unreached.length < before; ) {
    before = unreached.length;
    unreached = unreached.filter(isUnreached);
  }
  if (unreached.length === 0) return [];
  const why = `no channel can have brought ${unreached.join(' or ')} its first marker: each from a node that had recorded before is told to hold money`;
  return [{ rule: 'script-cut', node: unreached[0], why, row: cuts.get(unreached[0])!.row }];
}

function mismatchesAt(
  { channels }: ScriptModel,
  { cuts }: ModelSnapshot,
  node: string,
  collected: CollectedPart,
): Mismatch[] {
  const { row, balance, received, isKnown } = cuts.get(node)!;
  const mismatches: Mismatch[] = [];
  let held = balance;
  for (const [from, start] of received) {
    const { sent } = channels.get(node)!.get(from)!;
    const amounts = sent.slice(start, sent.indexOf(SCRIPT_MARKER, start));
    const claimed = collected.channels.get(from)!;
    const possible = isKnown ? [sum(amounts)] : [...amounts.keys(), amounts.length].map((k) => sum(amounts.slice(k)));
    if (possible.includes(claimed)) {
      held += possible[0] - claimed;
      continue;
    }
    const expected = [...new Set(possible)].join(' or ');
    const why = `the channel ${from} -> ${node} is told to hold ${claimed}; between the two cuts ${expected} came that way`;
    mismatches.push({ rule: 'script-channel', node, why, row });
  }
  if (collected.balance === held || (!isKnown && mismatches.length > 0)) return mismatches;
  const given = isKnown ? '' : 'with its channels as they are told ';
  const why = `${node} is told as ${collected.balance}, but ${given}it held ${held} when it recorded`;
  return [...mismatches, { rule: 'script-state', node, why, row }];
}
