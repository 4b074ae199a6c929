/**
 * A stand-in for the connection of the packages `nats` (version 2) and `@nats-io/transport-node` (version 3). Everything
 * that needs no socket, such as headers, codecs and error classes, comes from the user's installed package.
 */
import { completeLater } from './event-loop.js';
import { incarnation, perIncarnation, refuse, refuseNatsService, sendFrame } from './incarnation.js';
import { createSubscription, type SimulatedSubscription } from './nats-subscription.js';
import type { Untyped } from './real.js';
import { refuseMethods } from './refusals.js';

export const NATS_PACKAGE = /^(nats|@nats-io\/(transport-node|nats-core(\/internal)?))$/;
export const JETSTREAM_PACKAGE = /^@nats-io\/(jetstream|kv|obj|services)(\/|$)/;

/** As on Touchstone's broker. */
const MAX_PAYLOAD_BYTES = 8 * 2 ** 20;
const FLUSH_THRESHOLD_BYTES = 32 * 1024;
const RESOLVED = Promise.resolve();
const SERVER_INFO = { server_name: 'simulator', version: '2.10.0', headers: true, max_payload: MAX_PAYLOAD_BYTES };

/** The subscriptions that match the node's input subject. */
const subscribers = perIncarnation(() => new Set<SimulatedSubscription>());

/** The two versions report the same failures with different errors. */
function errorsOf(client: Untyped) {
  const { NatsError, ErrorCode, errors } = client;
  const pick = (code: string, create: (detail?: string) => Error) => (detail?: string) =>
    NatsError === undefined ? create(detail) : NatsError.errorForCode(ErrorCode[code]);
  return {
    closed: pick('ConnectionClosed', () => new errors.ClosedConnectionError()),
    draining: pick('ConnectionDraining', () => new errors.DrainingConnectionError()),
    badSubject: pick('BadSubject', (subject) => new errors.InvalidSubjectError(subject)),
    badPayload: pick('BadPayload', () => new TypeError('payload types can be strings or Uint8Array')),
    tooLarge: pick('MaxPayloadExceeded', () =>
      errors.InvalidArgumentError.format('payload', 'max_payload size exceeded'),
    ),
    subscriptionClosed: pick('SubClosed', () => new errors.InvalidOperationError('subscription is already closed')),
    badIteration: pick('ApiError', (reason) => new errors.InvalidOperationError(reason)),
    timeout: pick('Timeout', () => new errors.TimeoutError()),
  };
}

export type NatsErrors = ReturnType<typeof errorsOf>;

function matchesSubject(pattern: string, subject: string): boolean {
  const wanted = pattern.split('.');
  const tokens = subject.split('.');
  const lengthFits = wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length;
  return lengthFits && wanted.every((token, index) => token === '*' || token === '>' || token === tokens[index]);
}

/** Header values and destinations come from the program, and must not break the frame. */
const toWord = (text: string | undefined) => (!text ? '-' : /^[!-~]+$/.test(text) ? text : encodeURIComponent(text));

const roundTrip = () => new Promise<void>((resolve) => completeLater(resolve));

function createConnection(client: Untyped, errors: NatsErrors, options: object) {
  const { TOUCHSTONE_IN: inbox, TOUCHSTONE_EVENTS: events, TOUCHSTONE_OUT: out } = incarnation.env;
  const outPrefix = `${out}.`;
  const subscriptions: SimulatedSubscription[] = [];
  const stats = { inBytes: 0, outBytes: 0, inMsgs: 0, outMsgs: 0 };
  const closed = client.deferred();
  let state: 'open' | 'draining' | 'flushing' | 'closed' = 'open';
  /**
   * Like the real clients, the connection buffers publications until the next microtask. A message therefore leaves after
   * a synchronous write that follows it in the same handler, and never if the handler exits the process.
   */
  const outbound: { header: string; payload: string | Uint8Array }[] = [];
  let outboundBytes = 0;

  function sendOutbound(): void {
    for (const { header, payload } of outbound) sendFrame(header, payload);
    outbound.length = outboundBytes = 0;
  }

  function check(subject: string, isDraining: boolean): void {
    if (state === 'closed') throw errors.closed();
    if (isDraining) throw errors.draining();
    if (!subject) throw errors.badSubject('');
  }

  function publish(subject: string, payload: string | Uint8Array = '', settings?: Untyped): void {
    const headers = settings?.headers;
    check(subject, state === 'flushing');
    if (typeof payload !== 'string' && !(payload instanceof Uint8Array)) throw errors.badPayload();
    const size = Buffer.byteLength(payload);
    if (size > MAX_PAYLOAD_BYTES) throw errors.tooLarge();
    const order = `${toWord(headers?.get('Ts-Seq'))} ${toWord(headers?.get('Ts-Seen'))}`;
    if (subject !== events && !subject.startsWith(outPrefix))
      refuseNatsService(`publishes to "${subject}", which is neither TOUCHSTONE_EVENTS nor below TOUCHSTONE_OUT,`);
    const word = subject === events ? 'event' : `send ${toWord(subject.slice(outPrefix.length))}`;
    const isFirst = outbound.push({ header: `${word} ${order}`, payload }) === 1;
    outboundBytes += size;
    if (isFirst) RESOLVED.then(sendOutbound);
    else if (outboundBytes >= FLUSH_THRESHOLD_BYTES) sendOutbound();
    stats.outMsgs++;
    stats.outBytes += size;
  }

  function createMessage(sid: number, delivery: string, data: Buffer) {
    stats.inMsgs++;
    stats.inBytes += data.length;
    const headers = client.headers();
    headers.append('Ts-Delivery', delivery);
    return {
      subject: inbox,
      sid,
      reply: '',
      headers,
      // The real clients promise only a Uint8Array, but usually pass part of the socket's Buffer, and programs rely on it.
      data,
      string: () => data.toString(),
      json: (reviver?: Untyped) => JSON.parse(data.toString(), reviver),
      respond: () => false,
    };
  }

  async function close(): Promise<void> {
    if (state === 'closed') return;
    state = 'closed';
    incarnation.connections--;
    for (const subscription of subscriptions) subscription.close();
    closed.resolve();
  }

  async function flush(): Promise<void> {
    if (state === 'closed') throw errors.closed();
    await roundTrip();
  }

  async function drain(): Promise<void> {
    check(inbox, state !== 'open');
    state = 'draining';
    await Promise.allSettled(subscriptions.map((subscription) => subscription.api.drain()));
    if (state === 'draining') state = 'flushing';
    await roundTrip();
    await close();
  }

  const connection = {
    options,
    info: SERVER_INFO,
    publish,
    publishMessage: (message: Untyped) => publish(message.subject, message.data, message),
    respondMessage: () => false,
    subscribe(subject: string, settings: Untyped = {}) {
      check(subject, state !== 'open');
      const sid = subscriptions.length + 1;
      const subscription = createSubscription(sid, subject, settings, {
        errors,
        roundTrip,
        createMessage,
        onUnsubscribe: () => subscribers().delete(subscription),
      });
      subscriptions.push(subscription);
      if (matchesSubject(subject, inbox)) subscribers().add(subscription);
      return subscription.api;
    },
    flush,
    drain,
    close,
    closed: () => closed,
    isClosed: () => state === 'closed',
    isDraining: () => state === 'draining' || state === 'flushing',
    getServer: () => 'simulator:4222',
    stats: () => ({ ...stats }),
    rtt: () => flush().then(() => 0),
    // biome-ignore lint/correctness/useYield: the simulated connection has no status changes before it closes.
    async *status() {
      await closed;
    },
    [Symbol.asyncDispose]: () => (state === 'open' ? drain() : closed),
    get services() {
      return refuseNatsService('uses NATS services');
    },
    request: () => refuseNatsService('uses NATS request/reply'),
    requestMany: () => refuseNatsService('uses NATS request/reply'),
    jetstream: () => refuseNatsService('uses JetStream'),
    jetstreamManager: () => refuseNatsService('uses JetStream'),
    reconnect: () => refuse('reconnects to the broker'),
  };
  incarnation.connections++;
  return connection;
}

/** Passes the oldest delivery to the subscriptions. Returns false if there are none yet. */
export function deliverToSubscriptions(): boolean {
  if (subscribers().size === 0) return false;
  const { number, data } = incarnation.deliveries.shift()!;
  for (const subscription of [...subscribers()]) subscription.receive(String(number), data);
  return true;
}

/** Returns the exports of a NATS package, with its connection replaced. */
export function createNatsStandIn(client: Untyped): Untyped {
  const errors = errorsOf(client);
  const standIn = Object.defineProperty({ ...client }, '__esModule', { value: true });
  if ('connect' in client) {
    standIn.connect = (options = {}) => {
      incarnation.usesNats = true;
      return new Promise((resolve) =>
        incarnation.completions.push(() => resolve(createConnection(client, errors, options))),
      );
    };
  }
  refuseMethods(standIn, 'wsconnect', 'connects to the broker through a WebSocket');
  return standIn;
}
