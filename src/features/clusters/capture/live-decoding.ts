import type { TrafficExchange } from '../../../history/exchange.js';
import { truncateText } from '../../../support/text/format-text.js';
import type { LiveDecoder, WireMessage, WireProtocols } from '../../simulators/network/wire.js';
import { createConversation } from '../traffic/conversation.js';
import { matchesExchange } from '../traffic/protocols.js';
import { createTurnReader } from '../traffic/turns.js';

export const KNOWN_PROTOCOLS: WireProtocols = {
  createDecoders: createLiveDecoders,
  createTurnReader,
  matches: matchesExchange,
};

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
