import { summarizeExit } from '../../../checkers/more/protocol/exit-summary.js';
import { ASKED_MEMBER, HARNESS, harnessOf } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { traitsOf } from '../../history/traits.js';
import type { HostListener } from '../../hosts/host.js';
import { decodeMessage, type Envelope, payloadBytes, payloadSize } from '../../hosts/node-api/envelope.js';
import { scanPayload } from '../../hosts/payload.js';
import type { OrderClaims } from '../../hosts/publication.js';
import type { NodeAction } from '../../system/faults/fault.js';
import type { ClientProcess } from '../clients/client-process.js';
import type { FailureDetector } from '../failure-detector.js';
import type { FloodLimit } from '../flood/flood-limit.js';
import type { NodeSetup } from '../node-setup.js';
import type { Relay } from '../relay/relay.js';
import type { Supervisor } from '../supervisor.js';
import type { RunClients } from './clients.js';
import type { Participants } from './participants.js';
import type { RunContext } from './run-context.js';

/** Routes the host's notifications and the relay's deliveries and fault actions to the components that handle them. */

export interface RunComponents {
  readonly nodes: ReadonlySet<string>;
  readonly relay: Relay;
  readonly supervisor: Supervisor;
  readonly participants: Participants;
  readonly setup: NodeSetup;
  readonly floodLimit: FloodLimit;
  readonly clients: RunClients;
  /** The clients that run as the user's processes, by name. */
  readonly clientProcesses: ReadonlyMap<string, ClientProcess>;
  /** Undefined in a simulation, where waiting for a silent node costs no real time. */
  readonly detector: FailureDetector | undefined;
}

/** Returns a listener that handles the host's notifications. The host exists before the run does, hence the function. */
export function createHostListener(
  current: () => { run: RunContext; components: RunComponents },
): Omit<HostListener, 'broken'> {
  function misbehaved(node: string, incarnation: number, why: string): void {
    const { run, components } = current();
    if (!components.floodLimit.admitBrokerError(node, incarnation)) return;
    run.record({ v: 'run', k: 'misbehaved', node, life: incarnation, why });
  }

  return {
    started: (id, incarnation) => current().components.supervisor.started(id, incarnation),
    published(from, incarnation, to, payload, order) {
      const { run, components } = current();
      components.detector?.heardFrom(from);
      components.participants.beforePublication();
      if (!components.floodLimit.admitPublication(from, incarnation, payloadSize(payload), to)) return;
      if (!components.clientProcesses.has(from)) components.relay.publish(from, incarnation, to, payload, order);
      else handleClientPublication(run, components, { from, incarnation, to, payload, order });
    },
    reported(node, incarnation, payload, order) {
      const { clientProcesses, detector, floodLimit, relay } = current().components;
      if (order.oversized !== undefined) return floodLimit.onOversized(node, order.oversized);
      if (clientProcesses.has(node)) {
        const why = order.malformed && `published a malformed batch: ${order.malformed}`;
        return misbehaved(node, incarnation, why ?? 'reported a local event, which only nodes may do');
      }
      detector?.heardFrom(node);
      if (floodLimit.admitPublication(node, incarnation, payloadSize(payload)))
        relay.report(node, incarnation, payload, order);
    },
    exited(id, incarnation, status) {
      const { run, components } = current();
      const isUnexpected = components.supervisor.exited(id, incarnation, status);
      if (!isUnexpected || !components.nodes.has(id)) return;
      if (traitsOf(run.system.spec).recordsTestedProcesses)
        return isMonitored(run) ? components.detector?.died(id) : undefined;
      const why = [status.signal ?? `code ${status.code}`, status.stderrTail ?? []].flat().join(': ');
      run.abort(`the adapter of ${id} exited (${summarizeExit(why)})`);
    },
    misbehaved,
    disk(node, incarnation, k, fields) {
      current().run.record({ v: 'disk', k, node, life: incarnation, body: createLazyJson(fields) });
    },
    stalled(node, incarnation, stall) {
      const { run, components } = current();
      run.record({ v: 'run', k: 'stall', node, life: incarnation, body: JSON.stringify(stall) });
      components.relay.triggers.onStall(node);
    },
    traffic: (routes) => void current().run.record({ v: 'run', k: 'traffic', body: JSON.stringify({ routes }) }),
    diskCalled: (...call) => current().components.relay.triggers.onDiskCall(...call),
    printed(node, incarnation, text) {
      const { nodes, relay } = current().components;
      if (nodes.has(node)) relay.triggers.onPrint(node, incarnation, text);
    },
  };
}

/** Hands a message that the relay has delivered to its receiver: a node, a client or the harness. */
export function deliverMessage(
  run: RunContext,
  { nodes, floodLimit, detector, clientProcesses, clients, supervisor, setup }: RunComponents,
  to: string,
  incarnation: number,
  delivery: number,
  payload: Uint8Array | Envelope,
  from: string,
): void {
  if (nodes.has(to)) {
    floodLimit.onDelivery(from, to, incarnation, payload);
    const isFromClient = !nodes.has(from) && run.header.services?.includes(from) !== true;
    if (detector !== undefined && isFromClient && isMonitored(run)) detector.requestDelivered(to);
    return run.host.deliver(to, incarnation, delivery, payload);
  }
  const clientProcess = clientProcesses.get(to);
  if (clientProcess !== undefined) {
    const { inReplyTo, type } = scanPayload(payloadBytes(payload), 'message');
    clientProcess.replyDelivered(inReplyTo, type);
    return run.host.deliver(to, incarnation, delivery, payload);
  }
  const message = decodeMessage(payload);
  // The history has this field, but it is no part of the result.
  if (traitsOf(run.system.spec).redirectsRequests) Reflect.deleteProperty(message.body, ASKED_MEMBER);
  if (to !== harnessOf(run.header)) clients.sessions.get(to)?.receive(message);
  else if (message.body.type === 'init_ok') {
    const { src, body } = message;
    setup.begin(src, supervisor.incarnationOf(src), () => supervisor.initialized(src, body.features));
  } else if (!setup.receive(message)) clients.harness.receive(message);
}

/** Applies a fault's action to a node, a client or another participant. See RelayOptions.applyFault. */
export function applyFaultAction(
  { clients, supervisor, participants }: RunComponents,
  action: NodeAction,
  immediately: boolean,
  permanent: boolean,
): void {
  if (participants.applyFault(action)) return;
  const client = 'node' in action ? clients.sessions.get(action.node) : undefined;
  if (client === undefined) supervisor.applyFault(action, immediately);
  else if (action.do === 'kill') client.crash(permanent);
  else client.restart();
}

/** The failure detector takes over once the run has started. Until then, the supervisor's start timeout applies. */
function isMonitored(run: RunContext): boolean {
  return run.phase() !== 'starting';
}

interface ClientPublication {
  from: string;
  incarnation: number;
  to: string;
  payload: Uint8Array | Envelope;
  order: OrderClaims;
}

/**
 * Handles a message from a client process. A message to the harness completes an operation and is not itself recorded.
 * Requests and results from an incarnation that has already ended are ignored.
 */
function handleClientPublication(
  run: RunContext,
  { clientProcesses, floodLimit, relay, supervisor }: RunComponents,
  { from, incarnation, to, payload, order }: ClientPublication,
): void {
  const client = clientProcesses.get(from)!;
  const { malformed, isOversized, msgId } = scanPayload(payloadBytes(payload), 'message');
  if (to !== HARNESS) {
    if (!client.isCurrent(incarnation)) return;
    client.requestSent(msgId, to);
    relay.publish(from, incarnation, to, payload, { seen: order.seen });
    return;
  }
  if (isOversized) return floodLimit.onOversized(from, malformed!);
  if (malformed !== undefined) {
    const why = `sent the harness a malformed message: ${malformed}`;
    run.record({ v: 'run', k: 'misbehaved', node: from, life: incarnation, why });
    return;
  }
  const message = decodeMessage(payload);
  if (message.body.type === 'init_ok') supervisor.initialized(from, message.body.features);
  else if (client.isCurrent(incarnation)) client.receive(message);
}
