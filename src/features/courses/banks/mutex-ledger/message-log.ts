import type { EventLine } from '../../../../history/event.js';

/** The assignment's message log: every message that a client sent or received, with the client's clock after it. */
export interface MessageLog {
  onEvent(event: EventLine): void;
  /** Returns a node's log lines so far. */
  lines(node: string): string[];
}

interface SentMessage {
  from: string;
  type: string;
  clock: number;
}

interface NodeLog {
  clock: number;
  lines: string[];
  /** All delivered messages, in order. */
  inbox: SentMessage[];
  /** The 1-based number of the first delivery that is not known to be consumed. */
  nextToConsume: number;
  /** The broadcast in progress: its type and the number of copies sent so far. */
  broadcast?: { type: string; copies: number };
}

/** Message types that are sent to all other nodes and logged as a single line. */
const BROADCAST_TYPES = ['REQUEST', 'BLOCK', 'RELEASE'];

/**
 * A receipt is logged just before the receiver's first event whose Ts-Seen header covers that delivery. A receipt advances
 * the clock to max + 1, as the protocol requires. A send shows the clock in the message.
 */
export function createMessageLog(nodes: readonly string[]): MessageLog {
  const logs = new Map<string, NodeLog>(
    nodes.map((node) => [node, { clock: 0, lines: [], inbox: [], nextToConsume: 1 } satisfies NodeLog]),
  );
  const sent = new Map<string, SentMessage>();
  const nameOf = (node: string) => `Client ${nodes.indexOf(node) + 1}`;

  function consume(log: NodeLog, upTo: number): void {
    for (; log.nextToConsume <= upTo && log.nextToConsume <= log.inbox.length; log.nextToConsume++) {
      const { from, type, clock } = log.inbox[log.nextToConsume - 1]!;
      if (Number.isNaN(clock)) continue;
      log.clock = Math.max(log.clock, clock) + 1;
      log.lines.push(formatLine(type, log.clock, `Received from ${nameOf(from)}`));
    }
  }

  function send(log: NodeLog, event: EventLine): void {
    const { node, life, seq, to, type, clock } = event;
    const message = { from: node!, type: type ?? '', clock: clock ?? Number.NaN };
    if (logs.has(to!)) sent.set(messageKey(node!, life!, seq!), message);
    if (clock === undefined) return;
    log.clock = clock;
    if (!BROADCAST_TYPES.includes(message.type)) {
      log.lines.push(formatLine(message.type, clock, `Sent to ${nameOf(to!)}`));
      return;
    }
    const copies = log.broadcast?.type === message.type ? log.broadcast.copies + 1 : 1;
    log.broadcast = { type: message.type, copies };
    if (copies < nodes.length - 1) return;
    log.broadcast = undefined;
    log.lines.push(formatLine(`Broadcast - ${message.type}`, clock, `Sent from ${nameOf(node!)}`));
  }

  return {
    onEvent(event) {
      const log = logs.get(event.node ?? '');
      if (log === undefined) return;
      if (event.v === 'relay' && event.k === 'deliver') {
        const message = sent.get(messageKey(event.from!, event.fromLife!, event.fromSeq!));
        log.inbox.push(message ?? { from: event.from!, type: '', clock: Number.NaN });
        return;
      }
      if (event.seen !== undefined) consume(log, event.seen);
      if (event.v === 'relay' && event.k === 'send') send(log, event);
      else if (event.v === 'node' && event.clock !== undefined) log.clock = event.clock;
    },
    lines(node) {
      const log = logs.get(node)!;
      consume(log, Number.POSITIVE_INFINITY);
      return [...log.lines];
    },
  };
}

function formatLine(event: string, clock: number, detail: string): string {
  return `[Event - ${event}] - [Clock - ${clock}] - [${detail}]`;
}

function messageKey(node: string, incarnation: number, seq: number): string {
  return `${node}/${incarnation}/${seq}`;
}
