/** The client protocol of NATS. A message is one exchange, and a request includes the first reply to its inbox. */

import { type Parsing, UndecodableError } from '../byte-stream.js';
import {
  type ConnectionSide,
  enqueueRequest,
  type OpenExchange,
  type ProtocolDecoder,
  rememberLatest,
} from '../decoder.js';
import { type NatsWireMessage, readNatsMessage } from './message.js';
import { describeNatsDelivery, describeNatsPublication, describeNatsReply, type NatsRequest } from './text.js';

const TLS_HANDSHAKE = 0x16;

export const decodeNats: ProtocolDecoder = (client, server) => {
  /** Both are keyed by the subject of the awaited reply. */
  const requests = new Map<string, { exchange: OpenExchange; readReply: NatsRequest['readReply'] }>();
  const deliveries = new Map<string, { exchange: OpenExchange; subject: string }>();
  const pings = new Map<ConnectionSide, OpenExchange[]>([
    [client, []],
    [server, []],
  ]);

  function publish(nats: NatsWireMessage): void {
    const { subject, replyTo } = nats;
    const answered = deliveries.get(subject);
    const { readReply, isPull, ...decoded } = describeNatsPublication(nats, answered?.subject);
    // This only asks JetStream for more time.
    if (nats.payload.toString('latin1', 0, 4) !== '+WPI' && deliveries.delete(subject)) answered!.exchange.beginReply();
    if (replyTo === undefined || isPull) client.announce({ ...decoded, nats });
    else rememberLatest(requests, replyTo, { exchange: client.request({ ...decoded, nats }), readReply });
  }

  function deliver(nats: NatsWireMessage): void {
    const { subject, replyTo } = nats;
    const request = requests.get(subject);
    if (request === undefined) {
      const exchange = server.announce({ ...describeNatsDelivery(nats), nats });
      if (replyTo !== undefined && nats.status === '') rememberLatest(deliveries, replyTo, { exchange, subject });
      return;
    }
    requests.delete(subject);
    const { isError, ...reply } = describeNatsReply(nats, request.readReply);
    request.exchange.answer({ ...reply, nats }, isError ? 'error' : 'ok');
  }

  function* parseOperation(side: ConnectionSide, other: ConnectionSide): Parsing {
    if ((yield* side.peek()) === TLS_HANDSHAKE) side.handOver('tls');
    const line = yield* side.line();
    const [word = '', ...words] = line.trim().split(/[ \t]+/);
    const verb = word.toUpperCase();
    if (side === client && /^H?PUB$/.test(verb)) publish(yield* readNatsMessage(side, verb, words));
    // The second word is the ID of the subscription.
    else if (side === server && /^H?MSG$/.test(verb))
      deliver(yield* readNatsMessage(side, verb, words.toSpliced(1, 1)));
    else if (verb === 'PING') enqueueRequest(pings.get(side)!, side.request({ text: verb, role: 'housekeeping' }));
    else if (verb === 'PONG') pings.get(other)!.shift()?.answer({ text: verb });
    // CONNECT has the credentials.
    else if (verb === 'CONNECT' || verb === 'INFO') side.announce({ text: verb, role: 'housekeeping' });
    else if (verb === 'SUB' || verb === 'UNSUB') side.announce({ text: line, role: 'housekeeping' });
    else if (verb === '-ERR') side.announce({ text: line });
    else if (verb !== '+OK' && verb !== '') throw new UndecodableError();
  }

  return { client: () => parseOperation(client, server), server: () => parseOperation(server, client) };
};
