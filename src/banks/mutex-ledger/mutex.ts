import type { Body, EventFields, Message } from '../../hosts/node-api/message.js';
import type { NodeContext } from '../../hosts/node-api/program.js';

/** One node's view of the critical section that all nodes share. */
export interface LamportMutex {
  /**
   * Requests the critical section and calls `onEnter` once when the node enters. A node may have only one request at a
   * time.
   */
  request(details: { tx: string }, onEnter: () => void): void;
  /** Leaves the critical section. */
  release(): void;
  /** Returns the number of the current request. Each incarnation counts from 1. */
  currentRequest(): number;
  /** Sends a message with this node's clock to every other node. */
  broadcast(type: string, fields: EventFields): void;
  /**
   * Advances the clock for a message from another node. Returns false for a duplicate, which must have no other effect.
   */
  receive(message: Message): boolean;
  onRequest(message: Message): void;
  onReply(message: Message): void;
  onRelease(message: Message): void;
}

/** A request in a node's queue. */
interface QueuedRequest {
  stamp: number;
  node: string;
}

/**
 * The mutual exclusion algorithm of L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978).
 * It requires reliable FIFO links. A node enters when its request is first in its queue, which is ordered by (stamp, node),
 * and every other node has replied to that request.
 */
export function createLamportMutex(node: NodeContext): LamportMutex {
  let clock = 0;
  let queue: QueuedRequest[] = [];
  let own: QueuedRequest | undefined;
  let requestNumber = 0;
  let pendingEnter: (() => void) | undefined;
  let replies = 0;
  const requestMsgIds = new Set<number>();
  const lastMsgIds = new Map<string, number>();

  function tick(): number {
    clock += 1;
    return clock;
  }

  function enqueue(entry: QueuedRequest): void {
    const index = queue.findIndex((other) => isBefore(entry, other));
    queue.splice(index === -1 ? queue.length : index, 0, entry);
  }

  function tryEnter(): void {
    if (pendingEnter === undefined || queue[0] !== own || replies < node.peers.length) return;
    const onEnter = pendingEnter;
    pendingEnter = undefined;
    node.record('enter', { request: requestNumber, clock: tick() });
    onEnter();
  }

  function broadcast(type: string, fields: EventFields): void {
    for (const peer of node.peers) node.send(peer, { type, ...fields, clock: tick() });
  }

  return {
    currentRequest: () => requestNumber,
    broadcast,
    request(details, onEnter) {
      const stamp = tick();
      own = { stamp, node: node.id };
      enqueue(own);
      pendingEnter = onEnter;
      requestNumber += 1;
      replies = 0;
      requestMsgIds.clear();
      node.record('request', { request: requestNumber, clock, tx: details.tx });
      for (const peer of node.peers) {
        requestMsgIds.add(node.send(peer, { type: 'REQUEST', request: requestNumber, stamp, clock: tick() }));
      }
      tryEnter();
    },
    release() {
      node.record('leave', { request: requestNumber, clock: tick() });
      queue = queue.filter((entry) => entry !== own);
      broadcast('RELEASE', { request: requestNumber });
    },
    receive({ src, body }) {
      clock = Math.max(clock, clockOf(body)) + 1;
      if (body.msg_id! <= (lastMsgIds.get(src) ?? 0)) return false;
      lastMsgIds.set(src, body.msg_id!);
      return true;
    },
    onRequest(message) {
      enqueue({ stamp: message.body.stamp as number, node: message.src });
      node.reply(message, { type: 'REPLY', clock: tick() });
    },
    onReply({ body }) {
      if (requestMsgIds.has(body.in_reply_to!)) replies += 1;
      tryEnter();
    },
    onRelease({ src }) {
      const released = queue.find((entry) => entry.node === src);
      queue = queue.filter((entry) => entry !== released);
      tryEnter();
    },
  };
}

/** The order in which requests enter. The node ID breaks ties between equal stamps. */
function isBefore(a: QueuedRequest, b: QueuedRequest): boolean {
  return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node);
}

/**
 * Returns a message's clock. Falls back to a REQUEST's stamp, so that this node's later requests sort after that
 * request.
 */
function clockOf({ clock, stamp }: Body): number {
  const value = clock ?? stamp;
  return Number.isSafeInteger(value) ? (value as number) : 0;
}
