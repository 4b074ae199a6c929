/**
 * A stand-in for the connection of the packages `nats` (version 2) and `@nats-io/transport-node` (version 3). Everything
 * that needs no socket, such as headers, codecs and error classes, comes from the user's installed package. See
 * simulated-broker.ts for what it covers.
 */
import { payloadBytes } from '../../src/hosts/node-api/envelope.js';
import { completeLater } from './event-loop.js';
import { type Incarnation, incarnation, perIncarnation, refuse, sendFrame } from './incarnation.js';
import { createNatsMessage, type Delivery, respondTo } from './nats-message.js';
import {
  brokerAddress,
  isPlainName,
  PUBLISH_OPTIONS,
  requireUsualConnection,
  SUBSCRIBE_OPTIONS,
} from './nats-options.js';
import { createSubscription, type SimulatedSubscription } from './nats-subscription.js';
import type { Untyped } from './real.js';
import { refuseMethods } from './refusals.js';
import { defineStandIn, requireSupported } from './stand-in.js';

export const NATS_PACKAGE = /^(nats|@nats-io\/(transport-node|nats-core(\/internal)?))$/;

export const EXCEEDS_MAX_PAYLOAD = "publishes more than the broker's max_payload";

const FLUSH_THRESHOLD_BYTES = 32 * 1024;
const RESOLVED = Promise.resolve();

/** The subscriptions of all connections. */
const inbox = perIncarnation(() => ({
  subscribers: new Set<SimulatedSubscription>(),
  /** The listeners of `serve`, which needs no NATS message. */
  listeners: [] as DeliveryListener[],
  hasDelivered: false,
}));

type DeliveryListener = (delivery: Incarnation['deliveries'][number]) => void;

export function listenToDeliveries(listener: DeliveryListener): void {
  inbox().listeners.push(listener);
}

/** The two versions report the same failures with different errors. */
function errorsOf(client: Untyped) {
  const { NatsError, ErrorCode, errors } = client;
  const pick = (code: string, create: (detail?: string) => Error) => (detail?: string) =>
    NatsError === undefined ? create(detail) : NatsError.errorForCode(ErrorCode[code]);
  return {
    closed: pick('ConnectionClosed', () => new errors.ClosedConnectionError()),
    draining: pick('ConnectionDraining', () => new errors.DrainingConnectionError()),
    badPayload: pick('BadPayload', () => new TypeError('payload types can be strings or Uint8Array')),
    subscriptionClosed: pick('SubClosed', () => new errors.InvalidOperationError('subscription is already closed')),
    badIteration: pick('ApiError', (reason) => new errors.InvalidOperationError(reason)),
    timeout: pick('Timeout', () => new errors.TimeoutError()),
  };
}

type NatsErrors = ReturnType<typeof errorsOf>;

export const roundTrip = () => new Promise<void>((resolve) => completeLater(resolve));

/** Returns the words that begin a frame for this subject. */
function routeOf(subject: string): string {
  const { TOUCHSTONE_EVENTS: events, TOUCHSTONE_OUT: out } = incarnation.env;
  if (subject === events) return 'event';
  const dest = typeof subject === 'string' && subject.startsWith(`${out}.`) && subject.slice(out.length + 1);
  return isPlainName(dest)
    ? `send ${dest}`
    : refuse(`publishes to "${subject}", which is neither TOUCHSTONE_EVENTS nor <TOUCHSTONE_OUT>.<dest>,`);
}

/** An order header comes from the program, and must not break the frame. */
function formatClaim(headers: Untyped, name: string): string {
  const text = headers.get(name);
  if (/^\d{1,10}$/.test(text)) return text;
  return headers.has(name) ? 'invalid' : '-';
}

/** Returns the frame's words for the order headers. Refuses headers that the broker may reject or act on. */
function formatOrder(client: Untyped, headers: Untyped, size: number): string {
  if (headers && !(headers instanceof client.MsgHdrsImpl)) refuse('publishes headers that headers() has not created');
  const seq = headers ? formatClaim(headers, 'Ts-Seq') : '-';
  const seen = headers ? formatClaim(headers, 'Ts-Seen') : '-';
  let spareBytes = incarnation.broker!.info.max_payload - size;
  // This is slow, and the order headers alone are short.
  if (headers && (headers.size() > Number(seq !== '-') + Number(seen !== '-') || spareBytes < FLUSH_THRESHOLD_BYTES)) {
    for (const name of headers.keys()) if (/^nats-/i.test(name)) refuse(`publishes the header ${name}`);
    spareBytes -= headers.encode().length;
  }
  if (spareBytes < 0) refuse(EXCEEDS_MAX_PAYLOAD);
  return `${seq} ${seen}`;
}

/**
 * Like the real clients, a connection buffers publications until the next microtask. A message therefore leaves after a
 * synchronous write that follows it in the same handler, and never if the handler exits the process.
 */
function createOutbound() {
  const frames: { header: string; payload: string | Uint8Array }[] = [];
  let bytes = 0;

  function send(): void {
    for (const { header, payload } of frames) sendFrame(header, payload);
    frames.length = bytes = 0;
  }

  function add(header: string, payload: string | Uint8Array, size: number): void {
    bytes += size;
    if (frames.push({ header, payload }) === 1) RESOLVED.then(send);
    else if (bytes >= FLUSH_THRESHOLD_BYTES) send();
  }

  return { add, send };
}

/** Runs a subscription's callback. An exception in it never ends the process. */
function runCallback({ UnhandledCallbackError }: Untyped, call: () => Untyped, stopReading: () => void): void {
  const report = (error: unknown) => console.error(new UnhandledCallbackError('subscription callback', error));
  try {
    const result = call();
    if (UnhandledCallbackError !== undefined && typeof result?.then === 'function') result.then(undefined, report);
  } catch (error) {
    if (UnhandledCallbackError !== undefined) return report(error);
    // In the versions without that class, the exception ends the loop that reads the socket.
    console.log('reader closed', error);
    stopReading();
  }
}

const createStandIn = defineStandIn('a NATS connection');

function createConnection(client: Untyped, errors: NatsErrors, options: Untyped) {
  const { info, maxSubscriptions } = incarnation.broker!;
  const subscriptions = new Set<SimulatedSubscription>();
  const routes = new Map<string, string>();
  const outbound = createOutbound();
  const stats = { inBytes: 0, outBytes: 0, inMsgs: 0, outMsgs: 0 };
  const closed = client.deferred();
  let state: 'open' | 'draining' | 'flushing' | 'closed' = 'open';
  let lastSid = 0;

  function check(isDraining: boolean): void {
    if (state === 'closed') throw errors.closed();
    if (isDraining) throw errors.draining();
  }

  function publish(subject: string, payload: string | Uint8Array = '', settings?: Untyped): void {
    check(state === 'flushing');
    if (typeof payload !== 'string' && !(payload instanceof Uint8Array)) throw errors.badPayload();
    requireSupported('publish', settings, PUBLISH_OPTIONS);
    if (!routes.has(subject)) routes.set(subject, routeOf(subject));
    const size = Buffer.byteLength(payload);
    outbound.add(`${routes.get(subject)} ${formatOrder(client, settings?.headers, size)}`, payload, size);
    stats.outMsgs++;
    stats.outBytes += size;
  }

  function subscribe(subject: string, settings: Untyped = {}) {
    check(state !== 'open');
    const { subscribers } = inbox();
    if (subject !== incarnation.env.TOUCHSTONE_IN) refuse(`subscribes to "${subject}", which is not TOUCHSTONE_IN,`);
    requireSupported('subscribe', settings, SUBSCRIBE_OPTIONS);
    if (subscriptions.size >= maxSubscriptions) refuse(`has more than ${maxSubscriptions} subscriptions`);
    if (settings.queue && subscribers.values().some(({ group }) => group === settings.queue))
      refuse('shares its deliveries within a queue group');
    const subscription = createSubscription(++lastSid, subject, settings, {
      errors,
      isClosed: () => state === 'closed',
      roundTrip,
      createMessage(sid: number, delivery: Delivery) {
        stats.inMsgs++;
        stats.inBytes += delivery.data.length;
        return createNatsMessage(client, sid, delivery);
      },
      runCallback: (call) =>
        runCallback(client, call, () => subscriptions.forEach((each) => void subscribers.delete(each))),
      onUnsubscribe() {
        subscriptions.delete(subscription);
        subscribers.delete(subscription);
      },
    });
    subscriptions.add(subscription);
    subscribers.add(subscription);
    return subscription.api;
  }

  async function close(): Promise<void> {
    if (state === 'closed') return;
    state = 'closed';
    incarnation.connections--;
    for (const subscription of subscriptions) subscription.close();
    closed.resolve();
  }

  async function flush(): Promise<void> {
    check(false);
    outbound.send();
    await roundTrip();
  }

  async function drain(): Promise<void> {
    check(state !== 'open');
    state = 'draining';
    await Promise.allSettled([...subscriptions].map((subscription) => subscription.api.drain()));
    if (state === 'draining') state = 'flushing';
    await roundTrip();
    await close();
  }

  incarnation.connections++;
  return createStandIn({
    get info() {
      return state === 'closed' ? undefined : info;
    },
    publish,
    publishMessage: ({ subject, data, reply, headers }: Untyped) => publish(subject, data, { reply, headers }),
    respondMessage: respondTo,
    subscribe,
    flush,
    drain,
    close,
    closed: () => closed,
    isClosed: () => state === 'closed',
    isDraining: () => state === 'draining' || state === 'flushing',
    getServer: brokerAddress,
    stats: () => ({ ...stats }),
    rtt: () => flush().then(() => 0),
    status() {
      // The real client reports each ping there.
      if (options.pingInterval !== undefined) refuse('reads status() of a connection with the option pingInterval');
      return iterateStatus(client, closed);
    },
    [Symbol.asyncDispose]: () => (state === 'open' ? drain() : closed),
  });
}

/** The connection never fails, so its only change is to close. Version 2 neither reports that nor ends the iteration. */
async function* iterateStatus({ NatsError }: Untyped, closed: Promise<void>) {
  await (NatsError === undefined ? closed : new Promise(() => {}));
  yield { type: 'close' };
}

/**
 * Passes the oldest delivery to the subscriptions. Returns false if the first must wait for one, as the harness resends it
 * until then. A later delivery that finds no subscription is lost, as on a broker.
 */
export function deliverToSubscriptions(): boolean {
  const state = inbox();
  if (state.subscribers.size + state.listeners.length === 0 && !state.hasDelivered) return false;
  const next = incarnation.deliveries.shift()!;
  const reply = state.hasDelivered ? '' : incarnation.broker!.firstReply;
  state.hasDelivered = true;
  for (const listener of state.listeners) listener(next);
  if (state.subscribers.size === 0) return true;
  const delivery = { number: next.number, data: payloadBytes(next.envelope ?? next.data) as Buffer, reply };
  for (const subscription of [...state.subscribers])
    if (state.subscribers.has(subscription)) subscription.receive(delivery);
  return true;
}

/** Returns the exports of a NATS package, with its connection replaced. */
export function createNatsStandIn(client: Untyped): Untyped {
  const errors = errorsOf(client);
  const standIn = Object.defineProperty({ ...client }, '__esModule', { value: true });
  if ('connect' in client) {
    standIn.connect = (options: unknown) => {
      incarnation.usesNats = true;
      requireUsualConnection(options);
      return new Promise((resolve) =>
        incarnation.completions.push(() => resolve(createConnection(client, errors, options))),
      );
    };
  }
  refuseMethods(standIn, 'wsconnect', 'connects to the broker through a WebSocket');
  return standIn;
}
