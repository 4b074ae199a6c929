import type { Envelope } from '../node-api/envelope.js';
import type { Timer } from '../node-api/program.js';

/** A message on its way. */
export interface Packet {
  from: string;
  fromIncarnation: number;
  fromSeq: number;
  to: string;
  type: string;
  /** The message that it says it answers. */
  inReplyTo: number | undefined;
  /** Nobody waits until it has arrived. */
  isBackground: boolean;
  /** Ordinal on its link, from 1. */
  nth: number;
  copy: number;
  /** When it may arrive, in ns. */
  due: number;
  overtakes: boolean;
  payload: Uint8Array | Envelope;
}

export interface LinkPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Asked when a parcel is due: it goes on, waits until `resume`, or is gone. */
  gate(packet: Packet): 'go' | 'wait' | 'gone';
  arrive(packet: Packet): void;
}

export interface Links {
  /** A new link. */
  open(): LinkQueue;
  send(packet: Packet, link: LinkQueue): void;
  /** Asks the gate again for everything that waits. */
  resume(): void;
  /** Parcels that have not arrived, without the background. */
  count(): number;
}

/**
 * Links between participants. A link is a FIFO queue: what is delayed or held keeps back what was sent after it. A
 * parcel that overtakes travels on its own, past the queue.
 */
export function createLinks(ports: LinkPorts): Links {
  const queues: LinkQueue[] = [];
  const unordered = new Set<Packet>();
  let inFlight = 0;

  /** May be called again from inside `arrive`: the queue has moved on before a parcel is handed over. */
  function pump(queue: LinkQueue): void {
    while (queue.next < queue.packets.length) {
      const head = queue.packets[queue.next]!;
      if (head.due > ports.now()) {
        queue.timer ??= ports.schedule(head.due, () => {
          queue.timer = undefined;
          pump(queue);
        });
        return;
      }
      const decision = ports.gate(head);
      if (decision === 'wait') return;
      queue.next++;
      if (queue.next === queue.packets.length) {
        queue.packets = [];
        queue.next = 0;
      } else if (queue.next === COMPACT_THRESHOLD) queue.next -= queue.packets.splice(0, COMPACT_THRESHOLD).length;
      if (!head.isBackground) inFlight--;
      if (decision === 'go') ports.arrive(head);
    }
  }

  function tryUnordered(packet: Packet): void {
    if (!unordered.has(packet)) return;
    const decision = ports.gate(packet);
    if (decision === 'wait') return;
    unordered.delete(packet);
    if (!packet.isBackground) inFlight--;
    if (decision === 'go') ports.arrive(packet);
  }

  return {
    open() {
      const queue: LinkQueue = { packets: [], next: 0, timer: undefined };
      queues.push(queue);
      return queue;
    },
    send(packet, queue) {
      if (!packet.isBackground) inFlight++;
      if (packet.overtakes) {
        unordered.add(packet);
        ports.schedule(packet.due, () => tryUnordered(packet));
        return;
      }
      queue.packets.push(packet);
      if (queue.packets.length - queue.next === 1) pump(queue);
    },
    resume() {
      for (const queue of queues) pump(queue);
      for (const packet of [...unordered]) if (packet.due <= ports.now()) tryUnordered(packet);
    },
    count: () => inFlight,
  };
}

/** So many that have left are forgotten together. */
const COMPACT_THRESHOLD = 1024;

/** What is on its way on one link. */
export interface LinkQueue {
  packets: Packet[];
  /** Everything before it has left. */
  next: number;
  timer: Timer | undefined;
}
