import type { TrafficExchange } from '../../../history/exchange.js';
import type { MessageOutcome } from '../../../run/relay/message-outcome.js';
import { truncateText } from '../../../support/format-text.js';
import { createConversation, type WireMessage } from '../traffic/conversation.js';

/**
 * Receives a decoded message when it is sent, and again when it has arrived. Returns what faults do to one that is being sent.
 * One that they hold waits for a call of `release`.
 */
export type WireListener = (
  message: WireMessage,
  hasArrived: boolean,
  release?: () => void,
) => MessageOutcome | undefined;

export interface WrittenMessage {
  message: WireMessage;
  /** The position in the write at which it ends. */
  end: number;
}

/** Decodes one direction of a connection during the run. */
export interface LiveDecoder {
  /** Returns the messages that this write completes. */
  write(bytes: Uint8Array): WrittenMessage[];
  /** Returns the messages whose last byte is among the next `size` to arrive. */
  arrive(size: number): WireMessage[];
  /** Returns the request that the sender has begun but not completed, if its receiver could act on that part. */
  findPartialRequest(): TrafficExchange | undefined;
}

/** Returns the client's decoder and the server's. They do not mask the environment's secrets, which must not change a run. */
export function createLiveDecoders(
  connection: number,
  client: string,
  server: string,
  { now }: { now(): number },
): LiveDecoder[] {
  const decoded: WireMessage[] = [];
  let partial: TrafficExchange | undefined;
  const conversation = createConversation({
    connection,
    client,
    server,
    clip: truncateText,
    onExchange(exchange, request) {
      if (request.isPartial) partial = exchange;
    },
    onMessage(message) {
      if (!message.isReply && message.exchange === partial) partial = undefined;
      decoded.push(message);
    },
  });
  return [client, server].map((sender) => {
    const inFlight: WireMessage[] = [];
    let sent = 0;
    let arrived = 0;
    return {
      write({ buffer, byteOffset, length }) {
        const start = sent;
        sent += length;
        conversation.send(sender === client, Buffer.from(buffer, byteOffset, length), now());
        // A short greeting is decoded only when it is answered.
        const messages = decoded.splice(0).filter(({ from }) => from === sender);
        for (const message of messages) inFlight.push(message);
        return messages.map((message) => ({ message, end: Math.max(0, message.offset - start) }));
      },
      arrive(size) {
        arrived += size;
        conversation.arrive(sender === client, size, now());
        const count = inFlight.findIndex(({ offset }) => offset > arrived);
        return inFlight.splice(0, count < 0 ? inFlight.length : count);
      },
      findPartialRequest: () => (partial?.from === sender ? partial : undefined),
    };
  });
}

/** Returns the requests whose replies begin in a write. */
export function listAnsweredRequests(written: readonly WrittenMessage[]): TrafficExchange[] {
  return written.flatMap(({ message }) => (message.isReply ? message.exchange : []));
}

/**
 * Passes the messages of one write to the faults, and yields what they do to each. `cutAt` is set if the rest of the write is never
 * sent: from a message that is dropped, or after one that has triggered a crash of its sender.
 */
export function* decideWrite(
  written: readonly WrittenMessage[],
  decide: (message: WireMessage) => MessageOutcome | undefined,
  hasCrashed: () => boolean,
): Generator<Partial<MessageOutcome> & { cutAt: number | undefined }> {
  let previousEnd = 0;
  for (const { message, end } of written) {
    if (hasCrashed()) return;
    const outcome = decide(message);
    yield { cutAt: outcome?.dropped ? previousEnd : hasCrashed() ? end : undefined, ...outcome };
    // An answer to a NATS delivery is also a publication.
    if (!message.isReply) previousEnd = end;
  }
}
