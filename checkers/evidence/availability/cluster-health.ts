import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { incarnationEndKindsOf, nodeAt } from '../events/incarnations.js';

// A node is healthy if it is running and no fault acts on its process or its disk. The state of a link is derived from its
// messages, so that partitions, loss and a slow network need no rules of their own: it is down from a message that is lost or late
// until the next one of that type arrives in time. Occasional loss thus leaves a link up most of the time, but dropping every vote
// does not.

/** Follows the nodes of one cluster and the links between them. `onEvent` must be called for each event in order. */
export interface ClusterHealth {
  onEvent(row: number): void;
  /** Whether the message that this event sends is delivered soon enough for a round trip within the timeout. */
  arrivesInTime(send: number): boolean;
  /** Whether the node is not paused, and its latest messages to a majority have arrived. */
  reachesMajority(node: string): boolean;
  /** Whether some healthy node can exchange messages with a healthy majority. */
  hasHealthyMajority(): boolean;
  /**
   * Lets only the latest message of each link count, because a lost type that is no longer sent would keep it down
   * forever.
   */
  forgetLostTypes(): void;
}

interface Link {
  isLatestLost: boolean;
  lostTypes: Set<number>;
}

/** `timeout` is the election timeout in ns. */
export function createClusterHealth(history: History, nodes: readonly string[], timeout: number): ClusterHealth {
  const { time } = history;
  const deliveries = firstDeliveriesOf(history);
  const send = history.kindOf('relay', 'send');
  const ready = history.kindOf('run', 'ready');
  const begin = history.kindOf('fault', 'begin');
  const end = history.kindOf('fault', 'end');
  const ending = incarnationEndKindsOf(history);
  const running = new Set<string>();
  /** The active faults that act on nodes, by their numbers. */
  const faults = new Map<number, { targets: readonly unknown[]; pauses: boolean }>();
  /** By sender and receiver. A link without an entry is up. */
  const links = new Map<string, Map<string, Link>>();

  const arrivesInTime = (row: number) => deliveries[row] >= 0 && time[deliveries[row]] - time[row] <= timeout / 2;
  const isMajority = (isCounted: (node: string) => boolean) => 2 * nodes.filter(isCounted).length > nodes.length;
  const isPaused = (node: string) =>
    [...faults.values()].some(({ targets, pauses }) => pauses && targets.includes(node));
  const isHealthy = (node: string) =>
    running.has(node) && [...faults.values()].every(({ targets }) => !targets.includes(node));

  function isUp(from: string, to: string): boolean {
    const link = links.get(from)?.get(to);
    return link === undefined || (!link.isLatestLost && link.lostTypes.size === 0);
  }

  function onSend(row: number): void {
    const from = nodeAt(history, row);
    const to = history.participants[history.to[row]];
    // A message to a node that is down says nothing about the link.
    if (from === to || !running.has(from) || !running.has(to)) return;
    const outgoing = links.getOrInsertComputed(from, () => new Map<string, Link>());
    const link = outgoing.getOrInsertComputed(to, () => ({ isLatestLost: false, lostTypes: new Set<number>() }));
    link.isLatestLost = !arrivesInTime(row);
    if (link.isLatestLost) link.lostTypes.add(history.type[row]);
    else link.lostTypes.delete(history.type[row]);
  }

  function onFaultBegin(row: number): void {
    const { name = '', options } = history.body(row) as { name?: string; options?: { nodes?: unknown } };
    const kind = findFaultKind(name);
    if (kind?.target === 'message') return;
    const targets = isFaultGenerator(name) ? [] : [options?.nodes ?? nodes].flat();
    faults.set(history.seq[row], { targets, pauses: kind?.stops === 'pause' });
  }

  function onFaultEnd(row: number): void {
    const wasOnMessages = !faults.delete(history.seq[row]);
    if (wasOnMessages) links.clear();
  }

  return {
    arrivesInTime,
    onEvent(row) {
      const kind = history.kind[row];
      if (kind === send) onSend(row);
      else if (kind === begin) onFaultBegin(row);
      else if (kind === end) onFaultEnd(row);
      else if (kind === ready && nodes.includes(nodeAt(history, row))) running.add(nodeAt(history, row));
      else if (ending.has(kind) && history.process[row] >= 0) running.delete(nodeAt(history, row));
    },
    reachesMajority: (node) => !isPaused(node) && isMajority((other) => !links.get(node)?.get(other)?.isLatestLost),
    hasHealthyMajority: () =>
      nodes.some(
        (node) => isHealthy(node) && isMajority((other) => isHealthy(other) && isUp(node, other) && isUp(other, node)),
      ),
    forgetLostTypes() {
      for (const outgoing of links.values()) for (const link of outgoing.values()) link.lostTypes.clear();
    },
  };
}

/** For each send event: the first delivery of its message, or -1. */
const firstDeliveriesOf = oncePerHistory((history) => {
  const deliveries = new Int32Array(history.length).fill(-1);
  for (const row of rowsOfKind(history, 'relay', 'deliver').toReversed())
    if (history.ref[row] >= 0) deliveries[history.ref[row]] = row;
  return deliveries;
});
