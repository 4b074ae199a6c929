import { HARNESS, type NewEvent } from '../../history/event.js';
import type { Envelope } from '../../hosts/node-api/envelope.js';
import type { Packet } from './channels.js';

/** The relay's last stage. It tracks which participants are up, and delivers, holds or drops each arriving packet. */
export interface Receivers {
  /** A new incarnation has started. Until it is ready, it receives messages only from the harness. */
  started(participant: string, incarnation: number): void;
  /** The participant has replied to `init`. The messages that were held for it are delivered. */
  ready(participant: string): void;
  /**
   * The node has sent a request to a node or service. If it is not ready yet, it may need the reply to become so. From now
   * on, only messages from clients are held for it.
   */
  admitServers(node: string): void;
  /** The incarnation has ended. Messages to the participant are dropped until the next one starts. */
  stopped(participant: string): void;
  /** Returns false for a name that is not a participant. */
  isDown(participant: string): boolean;
  arrive(packet: Packet): void;
  recordDrop(packet: Packet, why: string): void;
  recordHold(packet: Packet, why: string): void;
  /** Returns the number of packets that are held because their receiver is not ready. */
  heldCount(): number;
  /** Returns the time of the last delivery that was not a background message, in ns. */
  lastDelivery(): number;
}

export interface ReceiverOptions {
  nodes: readonly string[];
  /** The name of the harness's own client. The default is `harness`. */
  harness?: string | undefined;
  /** The services, which are always up and which no fault affects. */
  services?: readonly string[] | undefined;
  /** The clients that run as processes. Like nodes, they must reply to `init` before they receive other messages. */
  processClients?: readonly string[] | undefined;
  now(): number;
  record(event: NewEvent): void;
  /** Returns the earlier incarnation of a client that waits for this reply. By default, the latest one receives it. */
  requestingIncarnation?: ((client: string, inReplyTo: number) => number | undefined) | undefined;
  /** Hands a payload to an incarnation. This is the moment that the history records as `deliver`. */
  deliver(to: string, incarnation: number, delivery: number, payload: Uint8Array | Envelope, from: string): void;
  /** Called after `deliver`. */
  onDelivered?: ((packet: Packet, incarnation: number, delivery: number) => void) | undefined;
}

interface ReceiverState {
  /** 0 before the first start. */
  incarnation: number;
  alive: boolean;
  ready: boolean;
  /** See Receivers.admitServers. */
  admitsServers?: boolean;
  /** The number of deliveries, by incarnation. */
  deliveries: Map<number, number>;
  /** Packets that arrived before the participant was ready. */
  held: Packet[];
}

export function createReceivers(participants: readonly string[], options: ReceiverOptions): Receivers {
  const { now, record, harness = HARNESS, services = [] } = options;
  const nodes = new Set(options.nodes);
  const processes = new Set([...options.nodes, ...(options.processClients ?? [])]);
  const states = new Map<string, ReceiverState>(
    participants.map((id) => [id, { incarnation: 0, alive: false, ready: false, deliveries: new Map(), held: [] }]),
  );
  let heldCount = 0;
  let lastDelivery = 0;

  function arrive(packet: Packet): void {
    const state = states.get(packet.to)!;
    if (!state.alive) return recordUndelivered('drop', packet, 'down');
    if (!state.ready && !isAdmittedEarly(state, packet)) {
      recordUndelivered('hold', packet, 'starting');
      heldCount++;
      state.held.push(packet);
      return;
    }
    const { to, from, fromIncarnation: fromLife, fromSeq, copy, inReplyTo } = packet;
    const requester =
      inReplyTo === undefined || nodes.has(to) ? undefined : options.requestingIncarnation?.(to, inReplyTo);
    const incarnation = requester ?? state.incarnation;
    const delivery = (state.deliveries.get(incarnation) ?? 0) + 1;
    state.deliveries.set(incarnation, delivery);
    record({ v: 'relay', k: 'deliver', node: to, life: incarnation, delivery, from, fromLife, fromSeq, copy });
    if (!packet.isBackground) lastDelivery = now();
    options.deliver(to, incarnation, delivery, packet.payload, from);
    if (from !== harness && to !== harness) options.onDelivered?.(packet, incarnation, delivery);
  }

  function isAdmittedEarly({ admitsServers }: ReceiverState, { from }: Packet): boolean {
    return from === harness || (admitsServers === true && (nodes.has(from) || services.includes(from)));
  }

  function recordUndelivered(k: 'drop' | 'hold', packet: Packet, why: string): void {
    const { to, from, fromIncarnation: fromLife, fromSeq, copy } = packet;
    const incarnation = states.get(to)?.incarnation;
    const life = incarnation === 0 ? undefined : incarnation;
    record({ v: 'relay', k, node: to, life, from, fromLife, fromSeq, copy, why });
  }

  return {
    started(participant, incarnation) {
      const ready = !processes.has(participant);
      Object.assign(states.get(participant)!, { incarnation, alive: true, ready, admitsServers: false });
    },
    ready(participant) {
      const state = states.get(participant)!;
      state.ready = true;
      for (const packet of state.held.splice(0)) {
        heldCount--;
        arrive(packet);
      }
    },
    admitServers(node) {
      const state = states.get(node)!;
      if (state.ready || state.admitsServers) return;
      state.admitsServers = true;
      const admitted = state.held.filter((packet) => isAdmittedEarly(state, packet));
      state.held = state.held.filter((packet) => !isAdmittedEarly(state, packet));
      heldCount -= admitted.length;
      for (const packet of admitted) arrive(packet);
    },
    stopped(participant) {
      const state = states.get(participant)!;
      state.alive = false;
      for (const packet of state.held.splice(0)) {
        heldCount--;
        recordUndelivered('drop', packet, 'down');
      }
    },
    isDown: (participant) => states.get(participant)?.alive === false,
    arrive,
    recordDrop: (packet, why) => recordUndelivered('drop', packet, why),
    recordHold: (packet, why) => recordUndelivered('hold', packet, why),
    heldCount: () => heldCount,
    lastDelivery: () => lastDelivery,
  };
}
