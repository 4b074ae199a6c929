/**
 * A fault can fire and still test nothing, such as a partition during which no message crosses it. It has touched the system only
 * if it affected something. What shows that depends on what the history records:
 *
 *     between nodes     each message, so a drop, a hold or a matching send during the fault
 *     between members   only totals of their traffic for each period, or whether their host counted a hit (`hasMissed`)
 *     on a disk         an event of the disk during the fault
 *     on a process      nothing is needed, unless the nodes are only clients of an outside system
 *
 * A member is an unmodified server. `only` is the pattern with which a scenario limits a fault to some messages.
 */

import type { EventSourceName } from '../../../src/history/event.js';
import { findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { readTrafficRoutes, TRAFFIC_PERIOD } from '../../../src/history/traffic-events.js';
import { traitsOf } from '../../../src/history/traits.js';
import { findFirstIndex, firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';

/** One activation of a fault. `begin` and `end` are events, and are equal if it applied to a single message. */
export interface FaultInstance {
  fault: number;
  kind: string;
  /** The options as recorded, with roles replaced by nodes. */
  options: Record<string, unknown>;
  /** The fault's entry in the scenario. It is empty for a generated fault. */
  entry: Record<string, unknown>;
  begin: number;
  end: number;
  /** True if the fault was measured, at a proxy or in a cluster, and affected nothing. */
  hasMissed?: boolean;
}

/** Returns a test for whether a fault affected the system under test. One whose effect cannot be observed passes it. */
export function createTouchTest(history: History): (instance: FaultInstance) => boolean {
  function occurs(
    v: EventSourceName,
    k: string,
    { begin, end }: Pick<FaultInstance, 'begin' | 'end'>,
    matches: (row: number) => boolean,
  ) {
    const rows = rowsOfKind(history, v, k);
    for (let i = firstAbove(rows, begin); i < rows.length && rows[i] < end; i++) if (matches(rows[i])) return true;
    return false;
  }

  function hasStoppedMessage(instance: FaultInstance): boolean {
    const isOwn = (row: number) => history.why(row) === instance.kind;
    return occurs('relay', 'drop', instance, isOwn) || occurs('relay', 'hold', instance, isOwn);
  }

  /** Whether simulated members sent each other data in a period that overlaps the fault. */
  function hasAffectedPacket({ kind, begin, end, entry }: FaultInstance): boolean {
    const { time, header } = history;
    const only = (entry.only ?? {}) as Record<string, string | undefined>;
    if (![undefined, 'tcp', 'udp'].includes(only.message)) return false;
    // TCP hides duplicates and reordering from a program.
    const needsUdp = only.message === 'udp' || kind === 'duplicate' || kind === 'reorder';
    if (needsUdp && only.message === 'tcp') return false;
    const members = [...header.nodes, ...(header.spec.members?.others ?? [])];
    const isTarget = (name = '', named?: string) => mayName(named, name, members, header.clients);
    const lastEnd =
      end < history.length ? findFirstIndex(history.length, (row) => time[row] - TRAFFIC_PERIOD >= time[end]) : end;
    return occurs('run', 'traffic', { begin, end: lastEnd }, (row) =>
      readTrafficRoutes(history, row).some(
        ({ from, to, datagrams = 0 }) =>
          from !== to && (datagrams > 0 || !needsUdp) && isTarget(from, only.from) && isTarget(to, only.to),
      ),
    );
  }

  function hasAffectedMessage(instance: FaultInstance): boolean {
    const { kind, begin, end, entry } = instance;
    if (hasStoppedMessage(instance)) return true;
    // A fault that drops messages has no other effect.
    if (findFaultKind(kind)?.losesRequests) return false;
    // A message in flight when a partition begins is held without a `hold` event, and is delivered after the end.
    if (kind === 'partition')
      return earliestSendsOf(history)[firstAbove(rowsOfKind(history, 'relay', 'deliver'), end)] < begin;
    // The message that triggers a fault is recorded before the fault begins.
    if (isSendTrigger(entry.when)) return true;
    const only = entry.only as MessagePattern | undefined;
    return occurs('relay', 'send', instance, (row) =>
      kind === 'duplicate' ? arrivalsOf(history)[row] > 1 : isMessageTargeted(history, row, only),
    );
  }

  return (instance) => {
    const { kind, options, begin, end, hasMissed } = instance;
    if (begin === end) return true;
    const { target, diskEvent, memberMiss } = findFaultKind(kind) ?? {};
    // A history does not have the messages and disk events of members, so their host counts the hits. That leaves out the
    // clients, which are cut off in the relay.
    if (traitsOf(history.header.spec).recordsFaultMisses && (memberMiss ?? diskEvent) !== undefined)
      return hasMissed !== true || (kind === 'partition' && hasStoppedMessage(instance));
    switch (target) {
      case 'message':
        // Only their number is recorded of the decoded requests that a fault has hit.
        if (end < history.length && Number(history.body(end).hits) > 0) return true;
        return hasAffectedMessage(instance) || hasAffectedPacket(instance);
      case 'process':
        return !areNodesAdapters(history);
      case 'disk':
        return occurs('disk', diskEvent!, instance, (row) => [options.nodes].flat().includes(nodeAt(history, row)));
      default:
        return hasMissed !== true;
    }
  };
}

type MessagePattern = Partial<Record<'message' | 'from' | 'to', unknown>>;

/** A fault applies to a client's messages only if its pattern names that client or the type of the message. */
export function isMessageTargeted(history: History, send: number, { message, from, to }: MessagePattern = {}): boolean {
  const { nodes, clients } = history.header;
  const matches = (name: string, named: unknown) =>
    named === name ||
    mayName(named, name, nodes, clients) ||
    (named === undefined && message !== undefined && clients.includes(name));
  return (
    (message === undefined || message === history.types[history.type[send]]) &&
    matches(nodeAt(history, send), from) &&
    matches(history.participants[history.to[send]], to)
  );
}

/** Whether one end of a pattern can stand for this node. It may be an alias, which the history does not resolve. */
function mayName(named: unknown, node: string, nodes: readonly string[], clients: readonly string[]): boolean {
  return (
    nodes.includes(node) && (named === node || !(nodes.includes(named as string) || clients.includes(named as string)))
  );
}

/** For each delivery: the earliest `send` of it and all later deliveries. */
const earliestSendsOf = oncePerHistory((history) => {
  const sends = rowsOfKind(history, 'relay', 'deliver').map((row) => history.ref[row]);
  for (let i = sends.length - 2; i >= 0; i--) sends[i] = Math.min(sends[i], sends[i + 1]);
  return sends;
});

/** For each `send`: how many copies of the message were delivered or dropped. */
const arrivalsOf = oncePerHistory((history) => {
  const arrivals = new Uint8Array(history.length);
  for (const k of ['deliver', 'drop']) for (const row of rowsOfKind(history, 'relay', k)) arrivals[history.ref[row]]++;
  return arrivals;
});

/** Nodes that stand in front of an outside system and send each other nothing are only its clients. */
const areNodesAdapters = oncePerHistory((history) => {
  const { scenario, nodes } = history.header;
  if ((scenario as { outside?: unknown } | null)?.outside === undefined) return false;
  return !rowsOfKind(history, 'relay', 'send').some(
    (row) => nodes.includes(nodeAt(history, row)) && nodes.includes(history.participants[history.to[row]]),
  );
});

/** Returns whether a fault's `when` fires as a message or a packet is sent. */
export function isSendTrigger(when: unknown): boolean {
  const otherKeys = ['event', 'disk', 'prints', 'stall', 'arrived'];
  return Object(when) === when && !otherKeys.some((key) => (when as Record<string, unknown>)[key]);
}

export function hasMessageBetweenNodes(history: History): boolean {
  const { header, process, processes, participants, to } = history;
  return rowsOfKind(history, 'relay', 'send').some((row) => {
    const sender = processes[process[row]!]!;
    const receiver = participants[to[row]!]!;
    return sender.role === 'node' && receiver !== sender.participant && header.nodes.includes(receiver);
  });
}
