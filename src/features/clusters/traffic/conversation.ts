import type { TrafficExchange, TrafficProtocol } from '../../../history/exchange.js';
import type { WireMessage } from '../../simulators/network/wire.js';
import { createByteStream, type Parsing, UndecodableError } from './byte-stream.js';
import {
  type ConnectionSide,
  type DecodedMessage,
  formatByteCount,
  joinPresent,
  type OpenExchange,
  type RequestFields,
  rememberLatest,
  type TextClipper,
} from './decoder.js';
import type { NatsWireMessage } from './nats/message.js';
import { RECOGNIZED_BYTES, recognizeProtocol, serverKindOf } from './protocols.js';
import type { RedisWireCall } from './redis/call.js';

/** Turns the bytes of one connection into exchanges. `isClient` always names the sender of the bytes. */
export interface Conversation {
  send(isClient: boolean, bytes: Buffer, time: number): void;
  arrive(isClient: boolean, size: number, time: number): void;
  /** The side will send nothing more. */
  end(isClient: boolean): void;
}

export interface ConversationOptions {
  connection: number;
  client: string;
  server: string;
  clip: TextClipper;
  /** Receives an exchange when its request is known. The object changes until both sides have ended and all has arrived. */
  onExchange?(exchange: TrafficExchange, request: DecodedMessage): void;
  /** Receives a decoded message during the `send` that completes it. */
  onMessage?(message: DecodedWireMessage): void;
}

/** A decoded message, with the contents that the supervisor reads of brokers' traffic. These are not masked. */
export interface DecodedWireMessage extends WireMessage {
  /** Set once for each publication and delivery of NATS. */
  nats?: NatsWireMessage | undefined;
  /** Set for each reply of Redis. */
  redis?: RedisWireCall | undefined;
}

const MAX_LINE_LENGTH = 400;
/** Of the request and of the reply, each. */
const MAX_DETAILS_LENGTH = 2000;
/** An ORM names every column with its table, so its statements need more. */
const MAX_STATEMENT_LENGTH = 2900;
/** In a stream that is not decoded, a pause of this many ns ends a turn. */
const TURN_PAUSE = 50e6;

/** Decoding begins after RECOGNIZED_BYTES, after a line of a known protocol, or when the other side answers. */
export function createConversation(options: ConversationOptions): Conversation {
  let conversation: Conversation | undefined;
  let first: { isClient: boolean; start: string } | undefined;
  const postponed: ((conversation: Conversation) => void)[] = [];

  function call(action: (conversation: Conversation) => void, isDecisive: boolean): void {
    postponed.push(action);
    if (isDecisive) conversation ??= decodeConversation(first?.start ?? '', first?.isClient ?? true, options);
    if (conversation !== undefined) for (const earlier of postponed.splice(0)) earlier(conversation);
  }

  return {
    send(isClient, bytes, time) {
      if (bytes.length === 0) return;
      if (conversation !== undefined) return conversation.send(isClient, bytes, time);
      first ??= { isClient, start: '' };
      if (first.isClient === isClient)
        first.start += bytes.toString('latin1', 0, RECOGNIZED_BYTES - first.start.length);
      const hasKnownLine = first.start.includes('\n') && recognizeProtocol(first.start, first.isClient).name !== 'tcp';
      const isDecisive = hasKnownLine || first.isClient !== isClient || first.start.length === RECOGNIZED_BYTES;
      call((one) => one.send(isClient, bytes, time), isDecisive);
    },
    arrive: (isClient, size, time) => call((one) => one.arrive(isClient, size, time), false),
    end: (isClient) => call((one) => one.end(isClient), first !== undefined),
  };
}

/** One direction of the connection. */
interface Direction {
  machine: string;
  stream: ReturnType<typeof createByteStream>;
  parser?: Parsing | undefined;
  sent: number;
  sentAt: number;
  /** Where and when the message began that is being parsed. */
  message?: { offset: number; time: number } | undefined;
  arrivals: ReturnType<typeof createArrivalWatch>;
}

function decodeConversation(start: string, beginsAtClient: boolean, options: ConversationOptions): Conversation {
  const { connection, clip } = options;
  const { name, decode: decoder } = recognizeProtocol(start, beginsAtClient);
  let protocol: TrafficProtocol = decoder !== undefined || name === 'tls' ? name : 'tcp';
  const [client, server] = [options.client, options.server].map(
    (machine): Direction => ({
      machine,
      stream: createByteStream(),
      sent: 0,
      sentAt: 0,
      arrivals: createArrivalWatch(),
    }),
  ) as [Direction, Direction];
  /** The client's requests that a decoder has yet to answer. */
  const unanswered = new Map<TrafficExchange, OpenExchange>();
  /** The latest turn of a stream that is not decoded. */
  let turn: { side: Direction; size: number; time: number; exchange: OpenExchange; isReply: boolean } | undefined;

  const offsetOf = ({ parser, stream, sent }: Direction) => (parser === undefined ? sent : stream.offset());
  // A secret may have several lines, so it is masked before they are joined.
  const toLine = (text: string) =>
    clip(
      clip(text, MAX_DETAILS_LENGTH)
        .replace(/[\r\n\t]\s*/g, ' ')
        .trim(),
      MAX_LINE_LENGTH,
    );

  function openExchange(side: Direction, message: DecodedMessage, outcome: 'sent' | 'unanswered'): OpenExchange {
    const other = side === client ? server : client;
    const time = side.message?.time ?? side.sentAt;
    const ends = { from: side.machine, to: other.machine };
    const exchange: TrafficExchange = { protocol, connection, ...ends, start: time, request: '', outcome };
    const details = ['', ''];
    const versions = [0, 0];
    const isReported = [false, false];
    Object.assign(exchange, clipFields(message.fields, clip));

    function report(part: 0 | 1, { nats, redis }: Partial<DecodedMessage> = {}): void {
      if (isReported[part] || side.parser === undefined) return;
      isReported[part] = true;
      const [sender, receiver] = part === 0 ? [side, other] : [other, side];
      const from = sender.machine;
      const to = receiver.machine;
      const offset = offsetOf(sender);
      const isFromClient = sender === client;
      options.onMessage?.({ from, to, connection, offset, exchange, isReply: part === 1, isFromClient, nats, redis });
    }

    /** Records the request (0) or the reply (1), and calls `onArrival` unless it has been replaced by then. */
    function record(part: 0 | 1, { role, details: text }: DecodedMessage, onArrival: (time: number) => void): void {
      if (role !== undefined) exchange.role = role;
      details[part] =
        part === 0 && serverKindOf(protocol) === 'database'
          ? clipStatement(text ?? '', clip)
          : clip(text ?? '', MAX_DETAILS_LENGTH);
      if (details.some(Boolean)) exchange.details = joinPresent(details, '\n\n');
      const sender = part === 0 ? side : other;
      const version = ++versions[part]!;
      sender.arrivals.watch(offsetOf(sender), (arrival) => versions[part] === version && onArrival(arrival));
    }

    const open: OpenExchange = {
      extend(request) {
        exchange.request = toLine(request.text);
        delete exchange.arrival;
        record(0, request, (arrival) => (exchange.arrival = arrival));
      },
      complete: () => report(0, message),
      beginReply: () => report(1),
      answer(reply, result = 'ok') {
        report(1, reply);
        unanswered.delete(exchange);
        if (reply.request !== undefined) exchange.request = toLine(reply.request);
        exchange.reply = toLine(reply.text);
        if (reply.changedRows !== undefined) exchange.changedRows = reply.changedRows;
        if (reply.transaction === 'none') delete exchange.transaction;
        else if (reply.transaction !== undefined) exchange.transaction = reply.transaction;
        if (result === 'incomplete') return record(1, reply, () => {});
        exchange.replied = other.sentAt;
        exchange.outcome = 'reply-lost';
        delete exchange.end;
        record(1, reply, (end) => Object.assign(exchange, { end, outcome: result }));
      },
    };
    open.extend(message);
    if (outcome === 'unanswered' && side === client) rememberLatest(unanswered, exchange, open);
    options.onExchange?.(exchange, message);
    if (!message.isPartial) open.complete();
    return open;
  }

  function countTurn(side: Direction, size: number): void {
    const time = side.sentAt;
    if (turn?.side === side && time - turn.time <= TURN_PAUSE) turn = { ...turn, size: turn.size + size, time };
    else if (turn?.side === client && side === server) turn = { ...turn, side, size, time, isReply: true };
    else turn = { side, size, time, exchange: openExchange(side, { text: '' }, 'sent'), isReply: false };
    turn.exchange[turn.isReply ? 'answer' : 'extend']({ text: formatByteCount(turn.size) });
  }

  /** Shows the messages that were being parsed, and all later ones, as sizes. */
  function stopDecoding(failed: Direction, error: UndecodableError): void {
    protocol = error.protocol;
    for (const side of [client, server]) side.parser = undefined;
    const [oldest] = unanswered.values();
    // Their replies can no longer be matched with them.
    for (const exchange of unanswered.keys()) exchange.outcome = 'sent';
    unanswered.clear();
    if (oldest !== undefined) turn = { side: client, size: 0, time: -Infinity, exchange: oldest, isReply: false };
    for (const side of failed === client ? [server, client] : [client, server]) {
      if (side.message !== undefined && side.sent > side.message.offset)
        countTurn(side, side.sent - side.message.offset);
      side.message = undefined;
    }
  }

  function* parseMessages(side: Direction, parseMessage: () => Parsing): Parsing {
    while ((yield* side.stream.peek()) !== undefined) {
      side.message = { offset: side.stream.offset(), time: side.sentAt };
      yield* parseMessage();
      side.message = undefined;
    }
  }

  function resume(side: Direction, bytes?: Buffer): void {
    side.stream.supply(bytes);
    try {
      side.parser?.next();
    } catch (error) {
      if (!(error instanceof UndecodableError)) throw error;
      // A message that the end of the connection has cut off leaves the other direction as it is.
      if (bytes !== undefined) stopDecoding(side, error);
      else if (side === client)
        openExchange(side, { text: `${formatByteCount(side.sent - side.message!.offset)} (incomplete)` }, 'sent');
    }
  }

  if (decoder !== undefined) {
    const [clientSide, serverSide] = [client, server].map(
      (side): ConnectionSide => ({
        ...side.stream,
        request: (message) => openExchange(side, message, 'unanswered'),
        announce: (message) => openExchange(side, message, 'sent'),
        handOver(next) {
          side.message = { offset: side.stream.offset(), time: side.sentAt };
          throw new UndecodableError(next);
        },
      }),
    );
    const parsers = decoder(clientSide!, serverSide!, clip);
    client.parser = parseMessages(client, parsers.client);
    server.parser = parseMessages(server, parsers.server);
  }

  return {
    send(isClient, bytes, time) {
      const side = isClient ? client : server;
      side.sent += bytes.length;
      side.sentAt = time;
      if (side.parser === undefined) countTurn(side, bytes.length);
      else resume(side, bytes);
    },
    arrive: (isClient, size, time) => (isClient ? client : server).arrivals.add(size, time),
    end: (isClient) => resume(isClient ? client : server),
  };
}

function clipFields(fields: RequestFields | undefined, clip: TextClipper): RequestFields {
  const clipped = { ...fields };
  for (const key of ['message', 'label', 'topic', 'content'] as const)
    if (clipped[key] !== undefined)
      clipped[key] = clip(clipped[key], key === 'topic' ? MAX_DETAILS_LENGTH : MAX_LINE_LENGTH);
  if (clipped.resources) clipped.resources = clipped.resources.map((name) => clip(name, MAX_LINE_LENGTH));
  return clipped;
}

/** Reports when a stream has arrived up to an offset. The offsets must not decrease. */
function createArrivalWatch() {
  let waiting: { offset: number; onArrival(time: number): void }[] = [];
  let next = 0;
  let arrived = 0;
  let arrivedAt = 0;
  return {
    watch(offset: number, onArrival: (time: number) => void): void {
      if (offset <= arrived) onArrival(arrivedAt);
      else waiting.push({ offset, onArrival });
    },
    add(size: number, time: number): void {
      arrived += size;
      arrivedAt = time;
      while (next < waiting.length && waiting[next]!.offset <= arrived) waiting[next++]!.onArrival(time);
      if (2 * next >= waiting.length) [waiting, next] = [waiting.slice(next), 0];
    },
  };
}

/** A statement begins with its columns, and ends with its tables, its condition and its lock. So a long one loses a part of its first half. */
function clipStatement(text: string, clip: TextClipper): string {
  // The whole text is masked first, because the cut could separate a secret from its name.
  const masked = clip(text, Infinity);
  if (masked.length <= MAX_STATEMENT_LENGTH) return masked;
  const third = Math.floor(MAX_STATEMENT_LENGTH / 3);
  const head = masked.slice(0, third).replace(/,[^,]{0,200}$/, ',');
  const tail = masked.slice(3 - 2 * third).replace(/^[^,]{0,200}(?=,)/, '');
  // A slice would keep the whole text in memory.
  return Buffer.from(`${head} …${tail}`).toString();
}
