import { BATCH_DEST, EVENT_DEST, parseBatch } from '../../../hosts/process/batch.js';
import { deliveryHeader, parseOrderHeaders } from '../../../hosts/process/order-headers.js';
import type { OrderClaims } from '../../../hosts/publication.js';
import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import { describeClientError } from '../../../hosts/stdio/transport-hints.js';
import { incarnationPermissions, incarnationUser } from '../../../nats/broker.js';
import { DEFAULT_BROKER_OPTIONS } from '../../../nats/embedded-broker/options.js';
import { type BrokerRouter, createBrokerRouter } from '../../../nats/embedded-broker/router.js';
import { formatServerInfo } from '../../../nats/embedded-broker/server-info.js';
import { openBrokerSession } from '../../../nats/embedded-broker/session.js';
import type { BrokerSession, PublishedMessage } from '../../../nats/embedded-broker/session-interface.js';
import { eventSubject, inSubject, nodeSubjectPatterns, outSubject, parseNodeSubject } from '../../../nats/subjects.js';
import type { SocketInput, SocketOutput } from '../network/packets.js';
import { BROKER_FACTS, SIMULATED_BROKER_PORT, SIMULATED_PASSWORD, SIMULATED_RUN } from '../simulated-broker.js';
import { acceptBrokerSocket, type SimulatedBrokerSocket } from './broker-socket.js';

/**
 * The embedded broker, as one incarnation's NATS client sees it. Nodes share no subject, so each has its own. Its streams
 * have no latency or faults, because the relay applies those to the messages.
 */
export interface NodeBroker {
  /** The node protocol's variables. */
  variables: Record<string, string>;
  /** Returns false if the output is not for the broker. */
  accept(output: SocketOutput): boolean;
  /** Deliveries wait until the node has subscribed. */
  deliver(delivery: number, payload: Uint8Array): void;
  hasSubscribed(): boolean;
  hasRefusedLogin(): boolean;
}

const ADDRESS = { host: '127.0.0.1', port: SIMULATED_BROKER_PORT };
const LINE_END = Buffer.from('\r\n');

export function createNodeBroker(context: IncarnationContext, receive: (input: SocketInput) => void): NodeBroker {
  const { node, incarnation } = context;
  let hasRefusedLogin = false;
  const router = createNodeRouter(context, () => (hasRefusedLogin = true));
  const harness = subscribeHarness(router, onPublished);
  const subject = inSubject(SIMULATED_RUN, node, incarnation);
  const sockets = new Map<number, SimulatedBrokerSocket>();
  const waiting: PublishedMessage[] = [];
  let hasSubscribed = false;

  function onPublished({ subject, chunk, start, headerSize, size }: PublishedMessage): void {
    const source = parseNodeSubject(SIMULATED_RUN, subject)!;
    const payload = Buffer.from(chunk.subarray(start + headerSize, start + size));
    const order = parseOrderHeaders(chunk.toString('latin1', start, start + headerSize));
    if (source.kind === 'ev') context.report(payload, order);
    else if (source.to === BATCH_DEST) parseBatch(payload, onBatchLine);
    else context.publish(source.to, payload, order);
  }

  function onBatchLine(dest: string, payload: Uint8Array, order: OrderClaims): void {
    if (dest === EVENT_DEST) context.report(payload, order);
    else context.publish(dest, payload, order);
  }

  function deliverWaiting(): void {
    while (waiting.length > 0) {
      if (!router.publish(harness, waiting[0]!) && !hasSubscribed) return;
      hasSubscribed = true;
      waiting.shift();
    }
  }

  function connect(id: number): void {
    const socket = acceptBrokerSocket((segment) => context.after(0, () => receive({ id, ...segment })));
    sockets.set(id, socket);
    const info = { serverId: SIMULATED_RUN, port: ADDRESS.port, clientId: sockets.size, clientHost: ADDRESS.host };
    openBrokerSession(socket, router, formatServerInfo(router, info));
  }

  return {
    variables: {
      TOUCHSTONE_NATS_URL: `nats://${ADDRESS.host}:${ADDRESS.port}`,
      TOUCHSTONE_NATS_USER: incarnationUser(node, incarnation),
      TOUCHSTONE_NATS_PASSWORD: SIMULATED_PASSWORD,
      TOUCHSTONE_IN: subject,
      TOUCHSTONE_OUT: outSubject(SIMULATED_RUN, node, incarnation),
      TOUCHSTONE_EVENTS: eventSubject(SIMULATED_RUN, node, incarnation),
    },
    accept(output) {
      if (output.kind === 'connect' && output.to.host === ADDRESS.host && output.to.port === ADDRESS.port)
        connect(output.id);
      const socket = 'id' in output ? sockets.get(output.id) : undefined;
      if (socket === undefined) return false;
      socket.receive(output);
      deliverWaiting();
      return true;
    },
    deliver(delivery, payload) {
      const header = deliveryHeader(delivery).encode();
      const chunk = Buffer.concat([header, payload, LINE_END]);
      waiting.push({
        subject,
        reply: hasSubscribed || waiting.length > 0 ? '' : BROKER_FACTS.firstReply,
        chunk,
        start: 0,
        headerSize: header.length,
        size: header.length + payload.length,
      });
      deliverWaiting();
    },
    hasSubscribed: () => hasSubscribed,
    hasRefusedLogin: () => hasRefusedLogin,
  };
}

function createNodeRouter(
  { node, incarnation, after, misbehaved }: IncarnationContext,
  onRefusedLogin: () => void,
): BrokerRouter {
  const { publish, subscribe } = incarnationPermissions(SIMULATED_RUN, node, incarnation);
  const user = incarnationUser(node, incarnation);
  const users = [{ user, password: SIMULATED_PASSWORD, publish: { allow: publish }, subscribe: { allow: subscribe } }];
  return createBrokerRouter(
    { ...DEFAULT_BROKER_OPTIONS, ...ADDRESS, users },
    (error) => {
      if (error.kind === 'login-refused') onRefusedLogin();
      else if (error.user === user) misbehaved(describeClientError(error));
    },
    // The broker's timeouts would only punish a node for a pause or a stall.
    { soon: (action) => after(0, action), timeout: () => () => {} },
  );
}

/** The harness needs no connection, so its session only receives. */
function subscribeHarness(router: BrokerRouter, onMessage: (message: PublishedMessage) => void): BrokerSession {
  const session: BrokerSession = {
    user: undefined,
    echoes: false,
    wantsNoResponders: false,
    send: (_from, _to, message) => onMessage(message),
    unsubscribe() {},
    flush() {},
    ping() {},
    end() {},
    pauseReading() {},
    resumeReading() {},
  };
  for (const subject of nodeSubjectPatterns(SIMULATED_RUN))
    router.subscribe({
      session,
      subject,
      queue: '',
      sid: subject,
      max: 0,
      delivered: 0,
      closed: false,
      filtered: false,
    });
  return session;
}
