import type { NodeAction, PlannedFault } from '../faults/fault.js';
import { HARNESS, ID_PATTERN, type NewEvent } from '../history/event.js';
import type { ScopedRole } from '../history/groups.js';
import type { LazyJson } from '../history/json/lazy-json.js';
import { type DurationDistribution, sampleDuration } from '../node-api/duration.js';
import { type Envelope, payloadBytes } from '../node-api/envelope.js';
import type { Timer } from '../node-api/program.js';
import { type KeyedRandom, keyedRandom } from '../node-api/random.js';
import { type AttributedDecision, createFaultInjector } from './fault-injector.js';
import { createLinks, type LinkQueue, type Packet } from './links.js';
import { combineDecisions, type MessageOutcome } from './message-outcome.js';
import { scanPayload } from './payload.js';
import { scanFields } from './payload-fast-path.js';
import {
  claimedSeqOf,
  findPublicationProblem,
  malformedPayloadEvent,
  type OrderClaims,
  readdress,
  seenOf,
} from './publication.js';
import { createRoleTracker } from './roles.js';

export interface RelayOptions {
  seed: number;
  nodes: readonly string[];
  clients: readonly string[];
  /** Clients that are processes, and have to get ready as nodes have. */
  processClients?: readonly string[];
  network: { delay: DurationDistribution; order: 'fifo' | 'any'; loss: number; duplicate: number };
  faults: readonly PlannedFault[];
  /** Message types that are no news when the system settles. */
  background: readonly string[];
  /** What nodes may be called in faults besides; absent: nothing. */
  roles?: Readonly<Record<string, ScopedRole>>;
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): void;
  /**
   * Does to a node or a client what a fault asks for. `exactly`: at this very point of what a node is doing; `forGood`:
   * the fault has no end of its own.
   */
  applyFault(action: NodeAction, immediately: boolean, permanent: boolean): void;
  /** An earlier life of a client that waits for the answer to this message of its own; absent, or none: the latest gets it. */
  requestingIncarnation?(client: string, inReplyTo: number): number | undefined;
  /** Hands a payload over to a life of a participant: that is "delivered". */
  deliver(to: string, incarnation: number, delivery: number, payload: Uint8Array | Envelope, from: string): void;
}

/**
 * Everything that happens to a message between a publication and its delivery, the same in every host: it is
 * checked, recorded, disturbed, kept in order, and handed over. No effects of its own: time, chance, recording and
 * delivery are handed in, so the same calls give the same answers.
 */
export interface Relay {
  /** A new life may be spoken to; until it is ready it gets only what the harness sends. */
  started(participant: string, incarnation: number): void;
  ready(participant: string): void;
  /** The life is over: what arrives now is lost. */
  stopped(participant: string): void;
  publish(from: string, incarnation: number, to: string, payload: Uint8Array | Envelope, order: OrderClaims): void;
  report(node: string, incarnation: number, payload: Uint8Array | LazyJson, order: OrderClaims): void;
  startFaults(): void;
  heal(): void;
  /** Begins or ends a fault that waits for a step of the scenario, by its number. */
  step(what: 'begin' | 'end', fault: number): void;
  /** Whether no fault is in force, and nobody can be waiting for a message that takes long. */
  isUndisturbed(): boolean;
  /** Messages that are on their way or held, without the background. */
  inFlight(): number;
  /** When the last message that is news was sent or delivered, in ns. */
  lastActivity(): number;
}

export function createRelay(options: RelayOptions): Relay {
  const { now, schedule, record } = options;
  const nodes = new Set(options.nodes);
  const processes = new Set([...options.nodes, ...(options.processClients ?? [])]);
  const background = new Set(options.background);
  const ends = new Map([...options.nodes, ...options.clients, HARNESS].map((id) => [id, newEnd()]));
  const hasFaults = options.faults.length > 0;
  let waiting = 0;
  let news = 0;
  /** When the last message that was sent is due. */
  let latest = 0;

  const roles = createRoleTracker(options.roles ?? {});
  const links = createLinks({ now, schedule, gate, arrive });
  const injector = createFaultInjector(options.faults, options.seed, {
    now,
    schedule,
    record,
    targets: { nodes: options.nodes, clients: options.clients },
    roles,
    onFaultEnd: () => links.resume(),
    apply: options.applyFault,
  });

  function publish(
    from: string,
    incarnation: number,
    to: string,
    payload: Uint8Array | Envelope,
    order: OrderClaims,
  ): void {
    const seq = nextSeq(from, incarnation);
    const letter = payload instanceof Uint8Array ? undefined : payload;
    const own = letter && scanFields(letter.body, 'message');
    const claims = own ?? scanPayload(payloadBytes(payload), 'message');
    if (claims.malformed !== undefined) {
      record({ ...malformedPayloadEvent(claims, payloadBytes(payload)), node: from, life: incarnation, seq, to });
      return;
    }
    const type = claims.type!;
    record({
      v: 'relay',
      k: 'send',
      node: from,
      life: incarnation,
      seq,
      to,
      type,
      msgId: claims.msgId,
      inReplyTo: claims.inReplyTo,
      clock: claims.clock,
      tx: claims.tx,
      claimedSeq: claimedSeqOf(order, seq),
      seen: seenOf(order),
      why: findPublicationProblem(claims, order, from, to),
      body: letter?.body ?? claims.body,
    });
    const isBackground = background.has(type);
    // Whoever is down may be sent the same thing again and again.
    if (!isBackground && ends.get(to)?.alive !== false) news = now();
    const isAddressed = letter !== undefined || (claims.src === from && claims.dest === to);
    const road = roadOf(from, to);
    forward(road, {
      from,
      fromIncarnation: incarnation,
      fromSeq: seq,
      to,
      type,
      inReplyTo: claims.inReplyTo,
      isBackground,
      nth: ++road.sent,
      copy: 0,
      due: now(),
      overtakes: false,
      payload: isAddressed ? payload : readdress(from, to, claims.body),
    });
  }

  function forward(road: Road, packet: Packet): void {
    const { from, to, nth } = packet;
    if (!ends.has(to)) return lose(packet, 'nobody');
    if (from === HARNESS || to === HARNESS) return links.send(packet, road.queue);

    const fate = combineDecisions(hasFaults ? injector.onSend(packet) : NONE);
    if (road.hasWeather) addWeather(fate, road, nth);
    if (fate.dropped !== undefined) return lose(packet, fate.dropped);
    if (fate.held !== undefined) hold(packet, fate.held);
    packet.due += fate.delay;
    latest = Math.max(latest, packet.due);
    packet.overtakes = fate.overtake;
    links.send(packet, road.queue);
    for (let copy = 1; copy <= fate.copies; copy++) links.send({ ...packet, copy }, road.queue);
  }

  function gate(packet: Packet): 'go' | 'wait' | 'gone' {
    if (!hasFaults || packet.from === HARNESS || packet.to === HARNESS) return 'go';
    const fate = combineDecisions(injector.onArrival(packet));
    if (fate.dropped !== undefined) {
      lose(packet, fate.dropped);
      return 'gone';
    }
    return fate.held === undefined ? 'go' : 'wait';
  }

  function arrive(packet: Packet): void {
    const end = ends.get(packet.to)!;
    if (!end.alive) return lose(packet, 'down');
    if (!end.ready && packet.from !== HARNESS) {
      hold(packet, 'starting');
      waiting++;
      end.early.push(packet);
      return;
    }
    const { to, from, fromIncarnation: fromLife, fromSeq, copy, inReplyTo } = packet;
    const asker = inReplyTo === undefined || nodes.has(to) ? undefined : options.requestingIncarnation?.(to, inReplyTo);
    const incarnation = asker ?? end.life;
    const delivery = (end.deliveries.get(incarnation) ?? 0) + 1;
    end.deliveries.set(incarnation, delivery);
    record({ v: 'relay', k: 'deliver', node: to, life: incarnation, delivery, from, fromLife, fromSeq, copy });
    if (!packet.isBackground) news = now();
    options.deliver(to, incarnation, delivery, packet.payload, from);
  }

  function report(node: string, incarnation: number, payload: Uint8Array | LazyJson, order: OrderClaims): void {
    const seq = nextSeq(node, incarnation);
    const said = payload instanceof Uint8Array ? undefined : payload;
    const claims = (said && scanFields(said, 'event')) ?? scanPayload(payloadBytes(payload), 'event');
    if (claims.malformed === undefined && !ID_PATTERN.test(claims.kind!)) claims.malformed = 'its kind is no id';
    if (claims.malformed !== undefined) {
      record({ ...malformedPayloadEvent(claims, payloadBytes(payload)), node, life: incarnation, seq });
      return;
    }
    record({
      v: 'node',
      k: claims.kind!,
      node,
      life: incarnation,
      seq,
      clock: claims.clock,
      tx: claims.tx,
      delivery: claims.kind === 'recv' ? claims.delivery : undefined,
      claimedSeq: claimedSeqOf(order, seq),
      seen: seenOf(order),
      why: findPublicationProblem(claims, order),
      body: said ?? claims.body,
    });
    // Who comes to lead its group has things to take up, and has told nobody if it is alone there.
    if (roles.beforeEvent(node, claims.kind!)) news = now();
    injector.onReport(node, claims.kind!);
    roles.afterEvent(node, claims.kind!);
  }

  function lose(packet: Packet, why: string): void {
    record({ v: 'relay', k: 'drop', ...receiver(packet), copy: packet.copy, why });
  }

  function hold(packet: Packet, why: string): void {
    record({ v: 'relay', k: 'hold', ...receiver(packet), copy: packet.copy, why });
  }

  function receiver({ to, from, fromIncarnation: fromLife, fromSeq }: Packet): Partial<NewEvent> {
    const incarnation = ends.get(to)?.life;
    return { node: to, life: incarnation === 0 ? undefined : incarnation, from, fromLife, fromSeq };
  }

  function roadOf(from: string, to: string): Road {
    const { roads } = ends.get(from)!;
    let road = roads.get(to);
    if (road === undefined) {
      const draw = (purpose: string) => keyedRandom(options.seed, `network ${purpose}`, `${from}->${to}`);
      const hasWeather = !isIdeal(options.network) && nodes.has(from) && nodes.has(to);
      const queue = links.open();
      road = { queue, sent: 0, hasWeather, delay: draw('delay'), loss: draw('loss'), duplicate: draw('duplicate') };
      roads.set(to, road);
    }
    return road;
  }

  /** The network's own weather, between nodes only. */
  function addWeather(fate: MessageOutcome, road: Road, nth: number): void {
    const { delay, order, loss, duplicate } = options.network;
    fate.delay += sampleDuration(delay, () => road.delay(nth));
    if (order === 'any') fate.overtake = true;
    if (loss > 0 && road.loss(nth) < loss) fate.dropped ??= 'loss';
    if (duplicate > 0 && road.duplicate(nth) < duplicate) fate.copies++;
  }

  function nextSeq(who: string, incarnation: number): number {
    const end = ends.get(who)!;
    const seq = (end.seqs.get(incarnation) ?? 0) + 1;
    end.seqs.set(incarnation, seq);
    return seq;
  }

  return {
    started(participant, incarnation) {
      Object.assign(ends.get(participant)!, { life: incarnation, alive: true, ready: !processes.has(participant) });
    },
    ready(participant) {
      const end = ends.get(participant)!;
      end.ready = true;
      for (const packet of end.early.splice(0)) {
        waiting--;
        arrive(packet);
      }
    },
    stopped(participant) {
      const end = ends.get(participant)!;
      end.alive = false;
      roles.nodeStopped(participant);
      for (const packet of end.early.splice(0)) {
        waiting--;
        lose(packet, 'down');
      }
    },
    publish,
    report,
    startFaults: () => injector.start(),
    heal: () => injector.heal(),
    step: (what, fault) => injector.step(what, fault),
    isUndisturbed: () => !injector.isAnyActive() && latest < now() + LONG_WAY,
    inFlight: () => links.count() + waiting,
    lastActivity: () => news,
  };
}

/** ns that a message may take at most to be no reason for a silence. */
const LONG_WAY = 1e9;

/** One participant, as the relay keeps it. */
interface End {
  life: number;
  alive: boolean;
  ready: boolean;
  /** Deliveries and publications by life. */
  deliveries: Map<number, number>;
  seqs: Map<number, number>;
  /** By receiver. */
  roads: Map<string, Road>;
  /** What came before it was ready. */
  early: Packet[];
}

/** A link, as the relay keeps it. */
interface Road {
  sent: number;
  /** Whether the network itself does anything to messages here. */
  hasWeather: boolean;
  queue: LinkQueue;
  delay: KeyedRandom;
  loss: KeyedRandom;
  duplicate: KeyedRandom;
}

const NONE: readonly AttributedDecision[] = [];

function isIdeal({ delay, order, loss, duplicate }: RelayOptions['network']): boolean {
  return 'constant' in delay && delay.constant === 0 && order === 'fifo' && loss === 0 && duplicate === 0;
}

function newEnd(): End {
  return { life: 0, alive: false, ready: false, deliveries: new Map(), seqs: new Map(), roads: new Map(), early: [] };
}
