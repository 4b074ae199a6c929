import type { Envelope } from '../../hosts/node-api/envelope.js';
import type { Timer } from '../../hosts/node-api/program.js';

/** A message in flight. */
export interface Packet {
  from: string;
  fromIncarnation: number;
  fromSeq: number;
  to: string;
  type: string;
  /** The body's `in_reply_to`. */
  inReplyTo: number | undefined;
  /** Background messages, such as heartbeats, do not keep the system from settling. */
  isBackground: boolean;
  /** Position on its channel, from 1. The router assigns it. */
  nth: number;
  /** 0 for the original, and 1 or more for duplicates. */
  copy: number;
  /** Earliest arrival time, in ns. */
  due: number;
  /** Whether the packet is exempt from its channel's FIFO order. */
  overtakes: boolean;
  payload: Uint8Array | Envelope;
}

export type GateDecision = 'pass' | 'hold' | 'drop';

export interface ChannelPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Called when a packet is due. A held packet is offered again on `resume`. */
  gate(packet: Packet): GateDecision;
  arrive(packet: Packet): void;
}

export interface Channels {
  /** Creates a channel. */
  open(): ChannelQueue;
  send(packet: Packet, channel: ChannelQueue): void;
  /** Offers all held packets to the gate again. */
  resume(): void;
  /** Returns the number of packets in flight, excluding background messages. */
  count(): number;
  /** The same, including them. */
  countAll(): number;
}

/**
 * The channels between participants. Each is a FIFO queue, so a delayed or held packet blocks those sent after it. A packet
 * marked `overtakes` bypasses the queue.
 */
export function createChannels(ports: ChannelPorts): Channels {
  const queues: ChannelQueue[] = [];
  const unordered = new Set<Packet>();
  let inFlight = 0;
  let background = 0;

  function tally({ isBackground }: Packet, change: number): void {
    if (isBackground) background += change;
    else inFlight += change;
  }

  /** Hands over all packets that are due. `arrive` may reenter, so the queue advances before each call. */
  function pump(queue: ChannelQueue): void {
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
      if (decision === 'hold') return;
      queue.next++;
      if (queue.next === queue.packets.length) {
        queue.packets = [];
        queue.next = 0;
      } else if (queue.next === COMPACT_THRESHOLD) queue.next -= queue.packets.splice(0, COMPACT_THRESHOLD).length;
      tally(head, -1);
      if (decision === 'pass') ports.arrive(head);
    }
  }

  function tryUnordered(packet: Packet): void {
    if (!unordered.has(packet)) return;
    const decision = ports.gate(packet);
    if (decision === 'hold') return;
    unordered.delete(packet);
    tally(packet, -1);
    if (decision === 'pass') ports.arrive(packet);
  }

  return {
    open() {
      const queue: ChannelQueue = { packets: [], next: 0, timer: undefined };
      queues.push(queue);
      return queue;
    },
    send(packet, queue) {
      tally(packet, 1);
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
    countAll: () => inFlight + background,
  };
}

/** Packets that have left a queue are removed from its array in batches of this size. */
const COMPACT_THRESHOLD = 1024;

/** The packets in flight on one channel. */
export interface ChannelQueue {
  packets: Packet[];
  /** Index of the head of the queue. Earlier packets have already left. */
  next: number;
  timer: Timer | undefined;
}
