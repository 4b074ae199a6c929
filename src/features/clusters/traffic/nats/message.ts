import { type ByteStream, type Parsing, UndecodableError } from '../byte-stream.js';

/** A publication or a delivery, as it is on the wire. */
export interface NatsWireMessage {
  isDelivery: boolean;
  subject: string;
  replyTo: string | undefined;
  /** Such as `503` or `404 No Messages`. */
  status: string;
  /** Each is `Name: value`. */
  headers: string[];
  /** At most MAX_KEPT_BYTES of the payload's `size`. */
  payload: Buffer;
  size: number;
}

/** `words` are the subject, perhaps that of the reply, the size of the headers if `verb` has them, and the whole size. */
export function* readNatsMessage(stream: ByteStream, verb: string, words: readonly string[]): Parsing<NatsWireMessage> {
  const sizes = words.slice(verb.startsWith('H') ? -2 : -1);
  const [subject, replyTo, excess] = words.slice(0, -sizes.length);
  if (subject === undefined || excess !== undefined || !sizes.every((size) => /^\d{1,15}$/.test(size)))
    throw new UndecodableError();
  const headerSize = sizes.length === 2 ? Number(sizes[0]) : 0;
  const size = Number(sizes.at(-1)) - headerSize;
  const head = parseNatsHead(yield* stream.take(headerSize));
  const payload = yield* stream.take(size);
  if ((yield* stream.line()) !== '') throw new UndecodableError();
  return { isDelivery: verb.endsWith('MSG'), subject, replyTo, ...head, payload, size };
}

export function parseNatsHead(bytes: Buffer): Pick<NatsWireMessage, 'status' | 'headers'> {
  const [first = '', ...headers] = bytes.toString().split('\r\n').filter(Boolean);
  return { status: first.slice('NATS/1.0'.length).trim(), headers };
}

export function readNatsHeader({ headers }: Pick<NatsWireMessage, 'headers'>, name: string): string | undefined {
  const prefix = `${name.toLowerCase()}:`;
  return headers
    .findLast((line) => line.toLowerCase().startsWith(prefix))
    ?.slice(prefix.length)
    .trim();
}

/** One delivery of a stream's message to a consumer. */
export interface StreamDelivery {
  stream: string;
  consumer: string;
  /** 1 unless it is a redelivery. */
  deliveries: number;
  /** The message's position in the stream. */
  sequence: number;
}

/** Returns the delivery that a subject of JetStream acknowledges. A longer form begins with a domain and an account. */
export function parseAckSubject(subject = ''): StreamDelivery | undefined {
  const tokens = subject.split('.');
  if (!subject.startsWith('$JS.ACK.') || tokens.length < 9) return undefined;
  const [stream, consumer, deliveries, sequence] = tokens.slice(tokens.length < 11 ? 2 : 4);
  if (![deliveries, sequence].every((number) => /^\d{1,15}$/.test(number!))) return undefined;
  return { stream: stream!, consumer: consumer!, deliveries: Number(deliveries), sequence: Number(sequence) };
}
