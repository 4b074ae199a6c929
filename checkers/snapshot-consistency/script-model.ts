/**
 * What a correct bank does for each command of a snapshot script. A receipt is always the next message of its channel, so the
 * replay stops at any other. The reader of assignment outputs cannot use this model: to match later lines with their commands,
 * it must follow whatever the output claims, even the receipt of a message that nobody sent.
 */

import { sum } from '../../src/support/numbers.js';

/** A model of a bank with FIFO channels, driven by a script's commands. */
export interface ScriptModel {
  /** The balance of each participating node, in creation order. */
  balances: Map<string, number>;
  /** Channels by receiver, then by sender. */
  channels: Map<string, Map<string, ScriptChannel>>;
  /** The current or most recent snapshot. */
  snapshot: ModelSnapshot | undefined;
}

/** The amounts and markers sent on a channel, and how many of them have been received. */
export interface ScriptChannel {
  sent: number[];
  received: number;
}

export const SCRIPT_MARKER = -1;

interface ModelSnapshot {
  name: string;
  members: readonly string[];
  /**
   * Each node's balance and channel positions when it recorded. If the node recorded during a drain, the exact moment
   * is unknown: `isKnown` is false, and the values are those at the start of the drain.
   */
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

/** Receives all pending messages. Nodes that have not recorded yet do so at an unknown moment of the drain. */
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

/** A node's part of a snapshot as returned to the client, with its channel amounts by sender. */
export interface CollectedPart {
  balance: number;
  channels: ReadonlyMap<string, number>;
}

/** An error in the collected parts. `row` is the command at which the node recorded. */
interface Mismatch {
  rule: 'script-state' | 'script-channel' | 'script-cut';
  node: string;
  why: string;
  row: number;
}

/**
 * Checks whether some order of the receipts in a drain yields the collected parts. No search is needed:
 *
 * - Before a node records, it consumes a prefix of each channel. So a channel's collected amount must be the sum of a
 *   suffix, and the node's balance must include exactly the remaining prefixes.
 * - Its first marker must come through a channel that it had emptied, from a node that had already recorded. So one
 *   order fits all nodes exactly if every node is reachable through such channels.
 *
 * See the marker rules in section 3.1 of Chandy and Lamport, "Distributed Snapshots" (1985).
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
  for (let before = Number.POSITIVE_INFINITY; unreached.length < before;) {
    before = unreached.length;
    unreached = unreached.filter(isUnreached);
  }
  if (unreached.length === 0) return [];
  const why = `no channel can have delivered the first marker to ${unreached.join(' or ')}. That channel would be recorded as empty, but every channel from a node that had already recorded holds money.`;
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
    const why = `the snapshot has amount ${claimed} for the channel from ${from} to ${node}. The amount in flight across the cut was ${expected}.`;
    mismatches.push({ rule: 'script-channel', node, why, row });
  }
  if (collected.balance === held || (!isKnown && mismatches.length > 0)) return mismatches;
  const given = isKnown ? '' : ', given the amounts in its channels';
  const why = `the snapshot has balance ${collected.balance} for ${node}. Expected ${held}, its balance when it recorded its state${given}.`;
  return [...mismatches, { rule: 'script-state', node, why, row }];
}
