/** The client protocol of NATS. A message is one exchange, and a request includes the first reply to its inbox. */

import { type ByteStream, type Parsing, UndecodableError } from './byte-stream.js';
import {
  type ConnectionSide,
  type DecodedMessage,
  enqueueRequest,
  formatPayload,
  joinPresent,
  type OpenExchange,
  type ProtocolDecoder,
  rememberLatest,
} from './decoder.js';
import type { TrafficExchange } from './exchange.js';
import { maskHeaderLine } from './masking.js';

interface NatsMessage {
  subject: string;
  replyTo: string | undefined;
  /** Such as `503` or `404 No Messages`. */
  status: string;
  headers: string[];
  payload: string;
}

const TLS_HANDSHAKE = 0x16;
const PULL_SUBJECT = /^\$JS\.(?:[^.]+\.)?API\.CONSUMER\.MSG\.NEXT\./;
const ACK_NAMES: Readonly<Record<string, string>> = {
  '': 'ACK',
  '+ACK': 'ACK',
  '-NAK': 'NAK',
  '+WPI': 'IN-PROGRESS',
  '+TERM': 'TERM',
  '+NXT': 'ACK',
};

export const NATS_DECODER: ProtocolDecoder = {
  protocol: 'nats',
  recognizes: (start, isClient) => start.startsWith(isClient ? 'CONNECT {' : 'INFO {'),
  open(client, server) {
    const requests = new Map<string, OpenExchange>();
    const pings = new Map<ConnectionSide, OpenExchange[]>([
      [client, []],
      [server, []],
    ]);

    function publish(message: NatsMessage): void {
      const { subject, replyTo } = message;
      const decoded = describeAck(message) ?? {
        ...describeMessage(`PUB ${subject}`, message),
        role: roleOfSubject(subject),
      };
      // The messages that a pull fetches have their own subjects.
      if (replyTo === undefined || PULL_SUBJECT.test(subject)) client.announce(decoded);
      else rememberLatest(requests, replyTo, client.request(decoded));
    }

    function deliver(message: NatsMessage): void {
      const { subject, replyTo, status, payload } = message;
      const request = requests.get(subject);
      if (request === undefined) {
        const delivery = parseAckSubject(replyTo ?? '');
        const title = joinPresent(['MSG', subject, delivery && `(${delivery})`]);
        server.announce({ ...describeMessage(title, message), role: status === '' ? 'read' : 'housekeeping' });
        return;
      }
      requests.delete(subject);
      const { text, details } = describeMessage('', message);
      const isError = /^[45]/.test(status) || /^\{(?:"type":"[\w.]+",)?"error":/.test(payload);
      request.answer({ text: text === '503' ? '503 no responders' : text || 'ok', details }, isError ? 'error' : 'ok');
    }

    function* parseOperation(side: ConnectionSide, other: ConnectionSide): Parsing {
      if ((yield* side.peek()) === TLS_HANDSHAKE) side.handOver('tls');
      const line = yield* side.line();
      const [word = '', ...words] = line.trim().split(/[ \t]+/);
      const verb = word.toUpperCase();
      if (side === client && /^H?PUB$/.test(verb)) publish(yield* readMessage(side, verb, words));
      // The second word is the ID of the subscription.
      else if (side === server && /^H?MSG$/.test(verb)) deliver(yield* readMessage(side, verb, words.toSpliced(1, 1)));
      else if (verb === 'PING') enqueueRequest(pings.get(side)!, side.request({ text: verb, role: 'housekeeping' }));
      else if (verb === 'PONG') pings.get(other)!.shift()?.answer({ text: verb });
      // CONNECT has the credentials.
      else if (verb === 'CONNECT' || verb === 'INFO') side.announce({ text: verb, role: 'housekeeping' });
      else if (verb === 'SUB' || verb === 'UNSUB') side.announce({ text: line, role: 'housekeeping' });
      else if (verb === '-ERR') side.announce({ text: line });
      else if (verb !== '+OK' && verb !== '') throw new UndecodableError();
    }

    return { client: () => parseOperation(client, server), server: () => parseOperation(server, client) };
  },
};

/** `words` are the subject, perhaps that of the reply, the size of the headers if `verb` has them, and the whole size. */
function* readMessage(stream: ByteStream, verb: string, words: readonly string[]): Parsing<NatsMessage> {
  const sizes = words.slice(verb.startsWith('H') ? -2 : -1);
  const [subject, replyTo, excess] = words.slice(0, -sizes.length);
  if (subject === undefined || excess !== undefined || !sizes.every((size) => /^\d{1,15}$/.test(size)))
    throw new UndecodableError();
  const headerSize = sizes.length === 2 ? Number(sizes[0]) : 0;
  const payloadSize = Number(sizes.at(-1)) - headerSize;
  const [first = '', ...headers] = (yield* stream.take(headerSize)).toString().split('\r\n').filter(Boolean);
  const payload = formatPayload(yield* stream.take(payloadSize), payloadSize);
  if ((yield* stream.line()) !== '') throw new UndecodableError();
  return {
    subject,
    replyTo,
    status: first.slice('NATS/1.0'.length).trim(),
    headers: headers.map(maskHeaderLine),
    payload,
  };
}

function describeMessage(title: string, { status, headers, payload }: NatsMessage): DecodedMessage {
  // JetStream discards duplicates by the ID, and refuses a message whose expectation is wrong.
  const decisive = headers.filter((line) => /^(?:Nats-Msg-Id|Nats-Expected-[\w-]+|KV-Operation):/i.test(line));
  return {
    text: joinPresent([title, status, decisive.length > 0 && `(${decisive.join(', ')})`, payload]),
    details: joinPresent([headers.join('\n'), payload], '\n\n'),
  };
}

function describeAck({ subject, payload }: NatsMessage): DecodedMessage | undefined {
  const delivery = parseAckSubject(subject);
  const word = payload.split(' ', 1)[0]!;
  if (delivery === undefined || !Object.hasOwn(ACK_NAMES, word)) return undefined;
  return { text: `${ACK_NAMES[word]} ${delivery}${payload.slice(word.length)}`, details: subject, role: 'write' };
}

/** Names the delivery that a subject of JetStream acknowledges. A longer form begins with a domain and an account. */
function parseAckSubject(subject: string): string | undefined {
  const tokens = subject.split('.');
  if (!subject.startsWith('$JS.ACK.') || tokens.length < 9) return undefined;
  const [stream, consumer, deliveries, sequence] = tokens.slice(tokens.length < 11 ? 2 : 4);
  return `${stream} #${sequence} for ${consumer}${deliveries === '1' ? '' : `, delivery ${deliveries}`}`;
}

function roleOfSubject(subject: string): TrafficExchange['role'] {
  if (!/^\$(?:JS|SYS)\./.test(subject) || /\.STREAM\.(?:PURGE|DELETE|MSG\.DELETE)\./.test(subject)) return 'write';
  return /\.(?:DIRECT|MSG)\.GET\./.test(subject) ? 'read' : 'housekeeping';
}
