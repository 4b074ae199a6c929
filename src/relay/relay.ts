import type { NodeAction, PlannedFault } from '../faults/fault.js';
import { HARNESS, ID_PATTERN, type NewEvent } from '../history/event.js';
import type { Role } from '../history/groups.js';
import type { Spelt } from '../history/spelt.js';
import { type Chance, chanceOf } from '../node/chance.js';
import { bytesOf, type Letter } from '../node/letter.js';
import type { Timer } from '../node/program.js';
import { drawSpan, type Span } from '../node/span.js';
import { claimsOf } from './claims-of.js';
import { createDisturbances, type Disturbance } from './disturbances.js';
import { combine, type Fate } from './fate.js';
import { createLinks, type Parcel, type Queue } from './links.js';
import { readPayload } from './payload.js';
import { createRoles } from './roles.js';
import { claimedSeqOf, complaintOf, garbledLine, readdress, type SentOrder, seenOf } from './said.js';

export interface RelayOptions {
  seed: number;
  nodes: readonly string[];
  clients: readonly string[];
  /** Clients that are processes, and have to get ready as nodes have. */
  programs?: readonly string[];
  network: { delay: Span; order: 'fifo' | 'any'; loss: number; duplicate: number };
  faults: readonly PlannedFault[];
  /** Message types that are no news when the system settles. */
  background: readonly string[];
  /** What nodes may be called in faults besides; absent: nothing. */
  roles?: Readonly<Record<string, Role>>;
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): void;
  /**
   * Does to a node or a client what a fault asks for. `exactly`: at this very point of what a node is doing; `forGood`:
   * the fault has no end of its own.
   */
  act(action: NodeAction, exactly: boolean, forGood: boolean): void;
  /** An earlier life of a client that waits for the answer to this message of its own; absent, or none: the latest gets it. */
  asker?(client: string, inReplyTo: number): number | undefined;
  /** Hands a payload over to a life of a participant: that is "delivered". */
  deliver(to: string, life: number, delivery: number, payload: Uint8Array | Letter, from: string): void;
}

/**
 * Everything that happens to a message between a publication and its delivery, the same in every host: it is
 * checked, recorded, disturbed, kept in order, and handed over. No effects of its own: time, chance, recording and
 * delivery are handed in, so the same calls give the same answers.
 */
export interface Relay {
  /** A new life may be spoken to; until it is ready it gets only what the harness sends. */
  begins(participant: string, life: number): void;
  ready(participant: string): void;
  /** The life is over: what arrives now is lost. */
  ends(participant: string): void;
  publish(from: string, life: number, to: string, payload: Uint8Array | Letter, order: SentOrder): void;
  report(node: string, life: number, payload: Uint8Array | Spelt, order: SentOrder): void;
  startFaults(): void;
  heal(): void;
  /** Begins or ends a fault that waits for a step of the scenario, by its number. */
  step(what: 'begin' | 'end', fault: number): void;
  /** Whether no fault is in force, and nobody can be waiting for a message that takes long. */
  isCalm(): boolean;
  /** Messages that are on their way or held, without the background. */
  inFlight(): number;
  /** When the last message that is news was sent or delivered, in ns. */
  lastNews(): number;
}

export function createRelay(options: RelayOptions): Relay {
  const { now, schedule, record } = options;
  const nodes = new Set(options.nodes);
  const processes = new Set([...options.nodes, ...(options.programs ?? [])]);
  const background = new Set(options.background);
  const ends = new Map([...options.nodes, ...options.clients, HARNESS].map((id) => [id, newEnd()]));
  const hasFaults = options.faults.length > 0;
  let waiting = 0;
  let news = 0;
  /** When the last message that was sent is due. */
  let latest = 0;

  const roles = createRoles(options.roles ?? {});
  const links = createLinks({ now, schedule, gate, arrive });
  const disturbances = createDisturbances(options.faults, options.seed, {
    now,
    schedule,
    record,
    world: { nodes: options.nodes, clients: options.clients },
    roles,
    ended: () => links.resume(),
    act: options.act,
  });

  function publish(from: string, life: number, to: string, payload: Uint8Array | Letter, order: SentOrder): void {
    const seq = nextSeq(from, life);
    const letter = payload instanceof Uint8Array ? undefined : payload;
    const own = letter && claimsOf(letter.body, 'message');
    const claims = own ?? readPayload(bytesOf(payload), 'message');
    if (claims.garbled !== undefined) {
      record({ ...garbledLine(claims, bytesOf(payload)), node: from, life, seq, to });
      return;
    }
    const type = claims.type!;
    record({
      v: 'relay',
      k: 'send',
      node: from,
      life,
      seq,
      to,
      type,
      msgId: claims.msgId,
      inReplyTo: claims.inReplyTo,
      clock: claims.clock,
      tx: claims.tx,
      claimedSeq: claimedSeqOf(order, seq),
      seen: seenOf(order),
      why: complaintOf(claims, order, from, to),
      body: letter?.body ?? claims.body,
    });
    const isBackground = background.has(type);
    // Whoever is down may be sent the same thing again and again.
    if (!isBackground && ends.get(to)?.alive !== false) news = now();
    const isAddressed = letter !== undefined || (claims.src === from && claims.dest === to);
    const road = roadOf(from, to);
    forward(road, {
      from,
      fromLife: life,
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

  function forward(road: Road, parcel: Parcel): void {
    const { from, to, nth } = parcel;
    if (!ends.has(to)) return lose(parcel, 'nobody');
    if (from === HARNESS || to === HARNESS) return links.send(parcel, road.queue);

    const fate = combine(hasFaults ? disturbances.onSend(parcel) : NONE);
    if (road.hasWeather) addWeather(fate, road, nth);
    if (fate.dropped !== undefined) return lose(parcel, fate.dropped);
    if (fate.held !== undefined) hold(parcel, fate.held);
    parcel.due += fate.delay;
    latest = Math.max(latest, parcel.due);
    parcel.overtakes = fate.overtake;
    links.send(parcel, road.queue);
    for (let copy = 1; copy <= fate.copies; copy++) links.send({ ...parcel, copy }, road.queue);
  }

  function gate(parcel: Parcel): 'go' | 'wait' | 'gone' {
    if (!hasFaults || parcel.from === HARNESS || parcel.to === HARNESS) return 'go';
    const fate = combine(disturbances.onArrival(parcel));
    if (fate.dropped !== undefined) {
      lose(parcel, fate.dropped);
      return 'gone';
    }
    return fate.held === undefined ? 'go' : 'wait';
  }

  function arrive(parcel: Parcel): void {
    const end = ends.get(parcel.to)!;
    if (!end.alive) return lose(parcel, 'down');
    if (!end.ready && parcel.from !== HARNESS) {
      hold(parcel, 'starting');
      waiting++;
      end.early.push(parcel);
      return;
    }
    const { to, from, fromLife, fromSeq, copy, inReplyTo } = parcel;
    const asker = inReplyTo === undefined || nodes.has(to) ? undefined : options.asker?.(to, inReplyTo);
    const life = asker ?? end.life;
    const delivery = (end.deliveries.get(life) ?? 0) + 1;
    end.deliveries.set(life, delivery);
    record({ v: 'relay', k: 'deliver', node: to, life, delivery, from, fromLife, fromSeq, copy });
    if (!parcel.isBackground) news = now();
    options.deliver(to, life, delivery, parcel.payload, from);
  }

  function report(node: string, life: number, payload: Uint8Array | Spelt, order: SentOrder): void {
    const seq = nextSeq(node, life);
    const said = payload instanceof Uint8Array ? undefined : payload;
    const claims = (said && claimsOf(said, 'event')) ?? readPayload(bytesOf(payload), 'event');
    if (claims.garbled === undefined && !ID_PATTERN.test(claims.kind!)) claims.garbled = 'its kind is no id';
    if (claims.garbled !== undefined) {
      record({ ...garbledLine(claims, bytesOf(payload)), node, life, seq });
      return;
    }
    record({
      v: 'node',
      k: claims.kind!,
      node,
      life,
      seq,
      clock: claims.clock,
      tx: claims.tx,
      delivery: claims.kind === 'recv' ? claims.delivery : undefined,
      claimedSeq: claimedSeqOf(order, seq),
      seen: seenOf(order),
      why: complaintOf(claims, order),
      body: said ?? claims.body,
    });
    // Who comes to lead its group has things to take up, and has told nobody if it is alone there.
    if (roles.reports(node, claims.kind!)) news = now();
    disturbances.onReport(node, claims.kind!);
    roles.reported(node, claims.kind!);
  }

  function lose(parcel: Parcel, why: string): void {
    record({ v: 'relay', k: 'drop', ...receiver(parcel), copy: parcel.copy, why });
  }

  function hold(parcel: Parcel, why: string): void {
    record({ v: 'relay', k: 'hold', ...receiver(parcel), copy: parcel.copy, why });
  }

  function receiver({ to, from, fromLife, fromSeq }: Parcel): Partial<NewEvent> {
    const life = ends.get(to)?.life;
    return { node: to, life: life === 0 ? undefined : life, from, fromLife, fromSeq };
  }

  function roadOf(from: string, to: string): Road {
    const { roads } = ends.get(from)!;
    let road = roads.get(to);
    if (road === undefined) {
      const draw = (purpose: string) => chanceOf(options.seed, `network ${purpose}`, `${from}->${to}`);
      const hasWeather = !isIdeal(options.network) && nodes.has(from) && nodes.has(to);
      const queue = links.open();
      road = { queue, sent: 0, hasWeather, delay: draw('delay'), loss: draw('loss'), duplicate: draw('duplicate') };
      roads.set(to, road);
    }
    return road;
  }

  /** The network's own weather, between nodes only. */
  function addWeather(fate: Fate, road: Road, nth: number): void {
    const { delay, order, loss, duplicate } = options.network;
    fate.delay += drawSpan(delay, () => road.delay(nth));
    if (order === 'any') fate.overtake = true;
    if (loss > 0 && road.loss(nth) < loss) fate.dropped ??= 'loss';
    if (duplicate > 0 && road.duplicate(nth) < duplicate) fate.copies++;
  }

  function nextSeq(who: string, life: number): number {
    const end = ends.get(who)!;
    const seq = (end.seqs.get(life) ?? 0) + 1;
    end.seqs.set(life, seq);
    return seq;
  }

  return {
    begins(participant, life) {
      Object.assign(ends.get(participant)!, { life, alive: true, ready: !processes.has(participant) });
    },
    ready(participant) {
      const end = ends.get(participant)!;
      end.ready = true;
      for (const parcel of end.early.splice(0)) {
        waiting--;
        arrive(parcel);
      }
    },
    ends(participant) {
      const end = ends.get(participant)!;
      end.alive = false;
      roles.ends(participant);
      for (const parcel of end.early.splice(0)) {
        waiting--;
        lose(parcel, 'down');
      }
    },
    publish,
    report,
    startFaults: () => disturbances.start(),
    heal: () => disturbances.heal(),
    step: (what, fault) => disturbances.step(what, fault),
    isCalm: () => !disturbances.inForce() && latest < now() + LONG_WAY,
    inFlight: () => links.count() + waiting,
    lastNews: () => news,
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
  early: Parcel[];
}

/** A link, as the relay keeps it. */
interface Road {
  sent: number;
  /** Whether the network itself does anything to messages here. */
  hasWeather: boolean;
  queue: Queue;
  delay: Chance;
  loss: Chance;
  duplicate: Chance;
}

const NONE: readonly Disturbance[] = [];

function isIdeal({ delay, order, loss, duplicate }: RelayOptions['network']): boolean {
  return 'constant' in delay && delay.constant === 0 && order === 'fifo' && loss === 0 && duplicate === 0;
}

function newEnd(): End {
  return { life: 0, alive: false, ready: false, deliveries: new Map(), seqs: new Map(), roads: new Map(), early: [] };
}
