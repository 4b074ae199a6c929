import type { TrafficExchange, TrafficProtocol } from '../../../history/exchange.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { type ByteStream, type Parsing, UndecodableError } from './byte-stream.js';
import type { NatsWireMessage } from './nats/message.js';
import type { RedisWireCall } from './redis/call.js';

/**
 * Returns for each side the parser of one message, which is called whenever another one begins. It sees the bytes when they are
 * sent, so a request always precedes its reply.
 */
export type ProtocolDecoder = (
  client: ConnectionSide,
  server: ConnectionSide,
  clip: TextClipper,
) => Record<'client' | 'server', () => Parsing>;

/** Masks the secrets in a text, and then shortens it. A decoder must not cut a value in any other way. */
export type TextClipper = (text: string, limit: number) => string;

/** What one side sends. The texts that a decoder passes are masked and shortened for it. */
export interface ConnectionSide extends ByteStream {
  /** Records a request that ends at the current offset. It is `unanswered` until it gets a reply. */
  request(message: DecodedMessage): OpenExchange;
  /** Records a message that expects no reply. */
  announce(message: DecodedMessage): OpenExchange;
  /** Ends the decoding at the current offset, because the connection continues in another protocol. */
  handOver(protocol: TrafficProtocol): never;
}

export type RequestFields = Pick<
  TrafficExchange,
  'message' | 'label' | 'topic' | 'resources' | 'transaction' | 'content' | 'deliveries' | 'isCounter'
>;

export interface DecodedMessage {
  text: string;
  details?: string | undefined;
  role?: TrafficExchange['role'] | undefined;
  /** The fields that describe a request. */
  fields?: RequestFields | undefined;
  /** Set if the receiver cannot act on the request before `complete` is called. */
  isPartial?: boolean;
  /** Set in a reply that makes a part of the request's text irrelevant. It replaces that text. */
  request?: string;
  /** Set in a reply that shows what the request did to the transaction. It replaces what the request suggested. */
  transaction?: TrafficExchange['transaction'] | 'none';
  changedRows?: number | undefined;
  nats?: NatsWireMessage;
  redis?: RedisWireCall;
}

/** A later call replaces what an earlier one has set. */
export interface OpenExchange {
  /** Extends the request to the current offset of its side. */
  extend(message: DecodedMessage): void;
  /** Ends a partial request at the current offset of its side. */
  complete(): void;
  /** Notes that the other side has begun to answer, which `answer` implies. */
  beginReply(): void;
  /** Sets the reply, which ends at the current offset of the other side. An `incomplete` one does not count as an answer. */
  answer(message: DecodedMessage, outcome?: 'ok' | 'error' | 'incomplete'): void;
}

const MAX_PENDING_REQUESTS = 10_000;

/** Adds to a queue of requests that await their replies, and gives up on a connection that has too many. */
export function enqueueRequest<Request>(queue: Request[], request: Request): void {
  if (queue.push(request) > MAX_PENDING_REQUESTS) throw new UndecodableError();
}

/** Sets an entry, and forgets the oldest one if there are too many. */
export function rememberLatest<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  limit = MAX_PENDING_REQUESTS,
): void {
  map.delete(key);
  if (map.set(key, value).size > limit) map.delete(map.keys().next().value!);
}

export function formatByteCount(size: number): string {
  return pluralize(size, 'byte');
}

/** Returns the text that the bytes hold, or undefined if they are binary. The last character may have been cut. */
export function decodeIfText(bytes: Buffer): string | undefined {
  const text = bytes.toString();
  return /[^\P{Cc}\t\r\n]|\uFFFD./su.test(text) || text === '\uFFFD' ? undefined : text;
}

/** Returns a payload as text, or else its size. `bytes` may be only its start. */
export function formatPayload(bytes: Buffer, size: number): string {
  return decodeIfText(bytes) ?? `(${formatByteCount(size)})`;
}

/** Joins the parts that are not empty. */
export function joinPresent(parts: readonly (string | undefined | false)[], separator = ' '): string {
  return parts.filter(Boolean).join(separator);
}
