import { connect as dial, type ErrorCode, Events, type Msg, type NatsConnection, NatsError } from 'nats';

/** The one place that knows the `nats` package: what this project needs of a NATS client, and nothing else. */

export interface NatsCredentials {
  user: string;
  /** Absent: the user is a token. */
  password?: string;
}

/** A message as it came. `data` is a view that stays valid. `headerText` and `isNoResponders` read its headers. */
export type NatsMessage = Pick<Msg, 'subject' | 'reply' | 'data' | 'headers'>;

export interface NatsSubscription {
  unsubscribe(): void;
}

export interface NatsClient {
  publish(subject: string, data: Uint8Array | string, headers?: EncodedHeaders, reply?: string): void;
  /** Callbacks of all subscriptions come in the order in which the broker sent the messages. */
  subscribe(subject: string, callback: (message: NatsMessage) => void): NatsSubscription;
  /** Resolves when the broker has handled all that was published before, and all it sent before has been handed over. */
  flush(): Promise<void>;
  /** Largest payload, with headers, that the broker takes. */
  maxPayload(): number;
  /** What version the broker says it is. */
  version(): string;
  /** Called once when the connection is over, unless `close` was called before; `why` is for people. */
  onEnd(listener: (reason: string) => void): void;
  /** Called for each complaint of the broker that leaves the connection open: refused permissions. */
  onServerError(listener: (error: string) => void): void;
  /** Sends what is pending and closes. */
  close(): Promise<void>;
}

/** Headers as they travel, made by `headerBytes`. */
export interface EncodedHeaders {
  readonly text: string;
  encode(): Uint8Array;
}

/** Headers from their lines, each behind a CR LF: `\r\nTs-Seq: 1\r\nTs-Seen: 4`. Names and values are ASCII. */
export function encodeHeaders(lines: string): EncodedHeaders {
  const text = `NATS/1.0${lines}\r\n\r\n`;
  return { text, encode: () => Buffer.from(text, 'latin1') };
}

/**
 * Connects once and never again: a connection that breaks has ended. `credentials` are handed over separately, since
 * the package takes none from a URL. Rejects with one sentence that names the URL.
 */
export async function connectNats(
  url: string,
  credentials: NatsCredentials | undefined,
  name: string,
): Promise<NatsClient> {
  let connection: NatsConnection;
  try {
    connection = await dial({
      servers: url,
      name,
      reconnect: false,
      timeout: 10_000,
      // A broker that has hung is given up after half a minute.
      pingInterval: 10_000,
      maxPingOut: 2,
      // The package takes a server without TLS otherwise, and tells it the password in clear.
      ...(url.startsWith('tls:') && { tls: {} }),
      ...loginOf(credentials),
    });
  } catch (error) {
    throw new Error(`cannot connect to the NATS broker at ${url}: ${describeError(error)}`);
  }
  const endListeners: ((reason: string) => void)[] = [];
  const errorListeners: ((error: string) => void)[] = [];
  let closing = false;
  let ended: string | undefined;

  function end(reason: string): void {
    if (ended !== undefined || closing) return;
    ended = reason;
    for (const listener of endListeners) listener(reason);
  }

  /** Rejects when the connection is over, for those who wait for an answer. */
  const closed = connection.closed().then(() => {
    throw new Error(`the connection to ${url} is closed`);
  });
  closed.catch(() => {});
  connection.closed().then((error) => end(error ? describeError(error) : 'the connection was closed'));
  (async () => {
    for await (const status of connection.status()) {
      if (status.type !== Events.Error) continue;
      const { operation, subject } = status.permissionContext ?? { operation: '', subject: '' };
      const description =
        operation === '' ? String(status.data as ErrorCode) : `${operation} to "${subject}" is not permitted`;
      for (const listener of errorListeners) listener(description);
    }
  })();

  return {
    publish(subject, data, headers, reply) {
      const serverInfo = connection.isClosed() || connection.isDraining() ? undefined : connection.info;
      if (headers !== undefined && reply === undefined && serverInfo?.headers === true) {
        const frame = encodeHpub(subject, headers.text, data);
        if (frame.length <= serverInfo.max_payload)
          return (connection as ConnectionInternals).protocol.sendCommand(frame);
      }
      connection.publish(subject, data, { headers: headers as never, reply });
    },
    subscribe(subject, callback) {
      return connection.subscribe(subject, {
        callback(error, message) {
          // A refused subscription is reported as a complaint too.
          if (error) return;
          try {
            callback(message);
          } catch (thrown) {
            // The package would print it, and go deaf.
            setImmediate(() => {
              throw thrown;
            });
          }
        },
      });
    },
    flush: () => Promise.race([connection.flush(), closed]),
    maxPayload: () => connection.info?.max_payload ?? 0,
    version: () => connection.info?.version ?? 'of an unknown version',
    onEnd(listener) {
      if (ended !== undefined) setImmediate(listener, ended);
      else endListeners.push(listener);
    },
    onServerError: (listener) => void errorListeners.push(listener),
    async close() {
      closing = true;
      if (ended === undefined) await Promise.race([connection.flush(), closed]).catch(() => undefined);
      await Promise.race([connection.close(), closed]).catch(() => undefined);
    },
  };
}

function loginOf(credentials: NatsCredentials | undefined): { user?: string; pass?: string; token?: string } {
  if (credentials === undefined) return {};
  const { user, password } = credentials;
  return password === undefined ? { token: user } : { user, pass: password };
}

/** What the package has inside: it makes four pieces of each message, and joins them again. */
type ConnectionInternals = NatsConnection & { protocol: { sendCommand(frame: Uint8Array): void } };

/** A publication with headers, as it travels. */
function encodeHpub(subject: string, headers: string, data: Uint8Array | string): Buffer {
  const length = typeof data === 'string' ? Buffer.byteLength(data) : data.length;
  const start = `HPUB ${subject} ${headers.length} ${headers.length + length}\r\n${headers}`;
  const frame = Buffer.allocUnsafe(start.length + length + 2);
  frame.write(start, 'latin1');
  if (typeof data === 'string') frame.write(data, start.length);
  else frame.set(data, start.length);
  frame[frame.length - 2] = 13;
  frame[frame.length - 1] = 10;
  return frame;
}

/** What the package keeps of a message. Its own map of headers costs more to make than all the rest of a delivery. */
interface MessageInternals {
  _rdata?: Uint8Array;
  _msg?: { hdr?: number };
}

/** The headers of a message as one text, each behind a CR LF: `NATS/1.0\r\nTs-Seq: 1\r\n\r\n`; '' without headers. */
export function headerText(message: NatsMessage): string {
  const { _rdata: bytes, _msg: frame } = message as MessageInternals;
  if (bytes !== undefined && typeof frame?.hdr === 'number') {
    return frame.hdr <= 0 ? '' : Buffer.from(bytes.buffer, bytes.byteOffset, frame.hdr).toString('latin1');
  }
  const { headers } = message;
  if (headers === undefined) return '';
  return `NATS/1.0\r\n${headers
    .keys()
    .map((name) => `${name}: ${headers.get(name)}\r\n`)
    .join('')}\r\n`;
}

/** Whether it is the broker's answer that nobody listens to what was published. */
export function isNoResponders(message: NatsMessage): boolean {
  return message.data.length === 0 && message.headers?.code === 503;
}

function describeError(error: unknown): string {
  const text = error instanceof NatsError ? `${error.code} ${error.message}` : (error as Error).message;
  if (/CONNECTION_REFUSED/.test(text)) return 'nothing answers there; is the server running?';
  if (/SERVER_OPT_NA/.test(text)) return 'it offers no TLS, which tls:// asks for';
  if (/AUTHORIZATION/i.test(text)) return 'it refused the user name or password';
  return text;
}
