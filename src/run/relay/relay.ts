import type { ScopedRole } from '../../history/groups.js';
import type { LazyJson } from '../../history/json/lazy-json.js';
import { type SystemTraits, traitsOf } from '../../history/traits.js';
import { type Envelope, payloadSize } from '../../hosts/node-api/envelope.js';
import type { Timer } from '../../hosts/node-api/program.js';
import type { OrderClaims } from '../../hosts/publication.js';
import type { Episode, NodeAction, PlannedFault } from '../../system/faults/fault.js';
import type { BaselineNetwork } from './channel-conditions.js';
import type { Packet } from './channels.js';
import { type ConditionWatcher, createConditionWatcher } from './conditions.js';
import type { FaultFilter } from './fault-filter.js';
import { createFaultInjector, type FaultInjector, type FaultSurface, NO_FAULT_SURFACE } from './fault-injector.js';
import { createPublicationIntake } from './intake.js';
import { createReceivers, type ReceiverOptions, type Receivers } from './receivers.js';
import { createRoleTracker } from './roles.js';
import { createPacketRouter } from './router.js';
import { startService } from './services.js';

/** Is told of each publication once the relay has recorded it, and of the end of each fault. */
export interface TrafficObserver {
  onSend(packet: Pick<Packet, 'from' | 'to' | 'type' | 'isBackground' | 'payload'>): void;
  onReport(node: string, kind: string, bytes: number): void;
  onMalformed(from: string, bytes: number): void;
  /** `why` says which limit on one publication was exceeded. */
  onOversized(from: string, why: string): void;
  onFaultEnd(): void;
}

export interface RelayOptions extends Omit<ReceiverOptions, 'harness' | 'services' | 'onDelivered'> {
  seed: number;
  clients: readonly string[];
  network: BaselineNetwork;
  faults: readonly PlannedFault[];
  /** Must be true if `addFault` will be called. */
  mayAddFaults?: boolean;
  /** If true, no trigger counts and the network loses nothing before `startFaults`. */
  awaitsStart?: boolean;
  surface?: FaultSurface;
  /** Message types, such as heartbeats, that do not keep the system from settling. */
  background: readonly string[];
  traits?: SystemTraits;
  /** The message types that the system's spec defines. If absent, no type is unknown. */
  knownTypes?: ReadonlySet<string>;
  /** The roles that faults may name in place of a node. */
  roles?: Readonly<Record<string, ScopedRole>>;
  observer?: TrafficObserver;
  schedule(time: number, action: () => void): Timer;
  /**
   * Applies a fault's action to a node or client. `immediately` means at exactly this point in the node's execution, rather
   * than shortly after. `permanent` means that the fault has no duration and ends only when all faults heal.
   */
  applyFault(action: NodeAction, immediately: boolean, permanent: boolean): void;
}

/**
 * The harness's message router. On every host, each message passes through three stages:
 *
 *     intake.ts      validates and records it
 *     router.ts      applies network conditions and faults, and preserves each channel's order
 *     receivers.ts   delivers it, or holds or drops it if the receiver is not up
 *
 * The relay has no side effects of its own. The clock, seed, recorder and delivery are passed in, so it is deterministic.
 */
export interface Relay
  extends Pick<Receivers, 'started' | 'ready' | 'stopped'>,
    Pick<FaultInjector, 'step' | 'addFault' | 'whenSteady' | 'lastPlannedEnd' | 'triggers'>,
    Pick<ConditionWatcher, 'watch'> {
  /** Sends a message. */
  publish(from: string, incarnation: number, to: string, payload: Uint8Array | Envelope, order: OrderClaims): void;
  /** Records a local event, which may trigger faults. */
  report(node: string, incarnation: number, payload: Uint8Array | LazyJson, order: OrderClaims): void;
  /** Acts on a local event that is already recorded. */
  observe(node: string, kind: string): void;
  /** Takes all roles from a node, although its process keeps running. */
  dropRoles(node: string): void;
  /**
   * Members send their traffic directly, not through the relay. With these three, it gets the same faults (`filter`) and
   * network conditions (`network`), and can end a step that waits for a message (`watcher`).
   */
  readonly filter: FaultFilter;
  readonly network: BaselineNetwork;
  readonly watcher: Pick<ConditionWatcher, 'onSend'>;
  /** See FaultInjector.start. */
  startFaults(episode?: Episode): void;
  /** See FaultInjector.stop. */
  stopFaults(then: () => void): void;
  /** Ends all faults and prevents new ones. */
  heal(): void;
  /** Returns true if no fault is active and no message with a long delay is in flight. */
  isUndisturbed(): boolean;
  hasActiveFault(): boolean;
  /** Returns the number of messages in flight or held, excluding background messages on the channels. */
  inFlight(): number;
  /** Returns the number of messages on the channels, including background messages. */
  allInFlight(): number;
  /** Returns the latest arrival time of any message so far, in ns. */
  latestDue(): number;
  /** Returns when a message other than a background message was last sent or delivered, in ns. */
  lastActivity(): number;
  /** Returns how many such messages have been sent so far, excluding those from and to the harness. */
  activityCount(): number;
  /** Returns when a node last sent a message of an unknown type, in ns, or -1 if none has. */
  lastUnknownType(): number;
}

/** A message that is still this many ns from arriving may explain why a node does not respond. */
const LONG_DELAY = 1e9;

export function createRelay(options: RelayOptions): Relay {
  const { seed, nodes, clients, now, schedule, record, observer, traits = traitsOf(undefined) } = options;
  // A service is a participant that the harness plays itself, such as one of Maelstrom's key-value stores.
  const { harness, services } = traits;
  const { surface = NO_FAULT_SURFACE } = options;
  const participants = [...nodes, ...clients, ...services, harness];
  const targetNodes = [...nodes, ...surface.otherNodes];
  const roles = createRoleTracker(options.roles ?? {}, targetNodes);
  const isNode = new Set(nodes);
  const injector = createFaultInjector(options.faults, seed, {
    services,
    now,
    schedule,
    record,
    targets: {
      nodes: targetNodes,
      clients,
      outside: surface.outside,
      traits,
      partitionsDrop: traits.partitionsDrop,
    },
    surface,
    roles,
    onFaultEnd() {
      observer?.onFaultEnd();
      router.resume();
    },
    apply: options.applyFault,
  });
  // Until `startFaults`, the injector is stopped, and the network neither loses nor duplicates messages.
  let isAwaitingStart = options.awaitsStart === true;
  if (isAwaitingStart) injector.stop(() => {});
  const network = { ...options.network, ...(isAwaitingStart && { isSpared: () => isAwaitingStart }) };
  const watcher = createConditionWatcher(roles);
  const intake = createPublicationIntake({
    participants,
    nodes,
    background: options.background,
    traits,
    now,
    record,
    onOversized: (from, why) => observer?.onOversized(from, why),
  });
  const serviceHandlers = new Map(
    services.map((name) => [name, startService(name, seed, (to, reply) => relay.publish(name, 1, to, reply, {}))]),
  );
  const hasFaults = options.faults.length > 0 || options.mayAddFaults;
  const receivers = createReceivers(participants, {
    nodes,
    harness,
    services,
    processClients: options.processClients,
    now,
    record,
    requestingIncarnation: options.requestingIncarnation,
    deliver(to, incarnation, delivery, payload, from) {
      if (isNode.has(from) && isNode.has(to)) roles.onDelivery(from, to);
      const service = serviceHandlers.get(to);
      if (service === undefined) options.deliver(to, incarnation, delivery, payload, from);
      else service(payload);
    },
    onDelivered: hasFaults ? injector.triggers.onDelivery : undefined,
  });
  for (const name of services) receivers.started(name, 1);
  const router = createPacketRouter({
    seed,
    nodes,
    harness,
    services,
    participants,
    network,
    injector: hasFaults ? injector : undefined,
    receivers,
    now,
    schedule,
  });
  /** The time of the last publication that counts as activity. */
  let lastPublication = 0;
  let activityCount = 0;
  let lastUnknownType = -1;

  const relay: Relay = {
    started: receivers.started,
    ready: receivers.ready,
    stopped(participant) {
      roles.nodeStopped(participant);
      receivers.stopped(participant);
    },
    publish(from, incarnation, to, payload, order) {
      const packet = intake.acceptMessage(from, incarnation, to, payload, order);
      if (packet === undefined) return observer?.onMalformed(from, payloadSize(payload));
      observer?.onSend(packet);
      // The router has not added any delay yet.
      const sentAt = packet.due;
      // Retries to a participant that is down may continue forever, so they do not count as activity.
      if (!packet.isBackground && !receivers.isDown(to)) {
        lastPublication = sentAt;
        if (from !== harness && to !== harness) activityCount++;
      }
      if (options.knownTypes?.has(packet.type) === false && nodes.includes(from)) lastUnknownType = sentAt;
      // A node may need the reply of a service or a peer before it can answer `init`.
      if (services.length > 0 && to !== harness) receivers.admitServers(from);
      router.route(packet);
      watcher.onSend(packet);
    },
    report(node, incarnation, payload, order) {
      const kind = intake.acceptEvent(node, incarnation, payload, order);
      if (kind === undefined) return observer?.onMalformed(node, payloadSize(payload));
      observer?.onReport(node, kind, payloadSize(payload));
      relay.observe(node, kind);
    },
    dropRoles: roles.nodeStopped,
    observe(node, kind) {
      // A new leader has recovery work to do, and in a one-node cluster no message would reveal that.
      const hasGainedRole = roles.beforeEvent(node, kind);
      if (hasGainedRole) lastPublication = now();
      injector.onReport(node, kind);
      roles.afterEvent(node, kind);
      watcher.onReport(node, kind);
    },
    filter: injector,
    network,
    watcher,
    startFaults(episode) {
      isAwaitingStart = false;
      injector.start(episode);
    },
    stopFaults: injector.stop,
    heal: injector.heal,
    step: injector.step,
    lastPlannedEnd: injector.lastPlannedEnd,
    whenSteady: injector.whenSteady,
    addFault: injector.addFault,
    triggers: injector.triggers,
    watch: watcher.watch,
    hasActiveFault: () => injector.isAnyActive({ orChanging: false }),
    isUndisturbed: () => !injector.isAnyActive() && router.latestDue() < now() + LONG_DELAY,
    latestDue: router.latestDue,
    inFlight: () => router.inFlight() + receivers.heldCount(),
    allInFlight: router.allInFlight,
    lastActivity: () => Math.max(lastPublication, receivers.lastDelivery()),
    activityCount: () => activityCount,
    lastUnknownType: () => lastUnknownType,
  };
  return relay;
}
