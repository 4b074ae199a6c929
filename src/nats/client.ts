import type { Socket } from 'node:net';
import type { Msg, NatsConnection, NatsError, TlsOptions } from 'nats';

/** A minimal NATS client for runs. It hides the `nats` package from the rest of the harness. */

export interface NatsCredentials {
  user: string;
  /** If absent, `user` is a token. */
  password?: string;
}

/** A received message. `data` is a view that remains valid. Use `headerText` and `isNoResponders` for its headers. */
export type NatsMessage = Pick<Msg, 'subject' | 'reply' | 'data' | 'headers'>;

export interface NatsSubscription {
  unsubscribe(): void;
}

export interface NatsClient {
  publish(subject: string, data: Uint8Array | string, headers?: EncodedHeaders, reply?: string): void;
  /** The callbacks of all subscriptions run in the order in which the broker sent the messages. */
  subscribe(subject: string, callback: (message: NatsMessage) => void): NatsSubscription;
  /**
   * Resolves once the broker has processed all earlier publications, and all its earlier messages have been delivered.
   */
  flush(): Promise<void>;
  /** Returns the largest payload, including headers, that the broker accepts. */
  maxPayload(): number;
  /** Returns the version that the broker advertises. */
  version(): string;
  /** Calls the listener once when the connection ends, unless `close` was called first. `reason` is human-readable. */
  onEnd(listener: (reason: string) => void): void;
  /** Calls the listener for each broker error that leaves the connection open, such as a permission violation. */
  onServerError(listener: (error: string) => void): void;
  /** Flushes pending messages and closes the connection. */
  close(): Promise<void>;
}

/** Message headers in wire format. `encodeHeaders` creates them. */
export interface EncodedHeaders {
  readonly text: string;
  encode(): Uint8Array;
}

/** Encodes header lines, each preceded by CR LF: `\r\nTs-Seq: 1\r\nTs-Seen: 4`. Names and values must be ASCII. */
export function encodeHeaders(lines: string): EncodedHeaders {
  const text = `NATS/1.0${lines}\r\n\r\n`;
  return { text, encode: () => Buffer.from(text, 'latin1') };
}

/**
 * Connects to a broker. The client never reconnects. `credentials` is a separate argument because the `nats` package
 * ignores credentials in a URL. Rejects with an error that names the URL, which is a NoTlsError if TLS is required but
 * not offered.
 */
export async function connectNats(
  url: string,
  credentials: NatsCredentials | undefined,
  name: string,
  requireTls = url.startsWith('tls:'),
): Promise<NatsClient> {
  // Loading the package takes 0.1 s, which a simulation should not pay.
  const { connect: dial, ErrorCode, Events } = await import('nats');
  let connection: NatsConnection;
  try {
    connection = await dial({
      servers: url,
      name,
      reconnect: false,
      timeout: 10_000,
      // Give up on an unresponsive broker after about 30 seconds.
      pingInterval: 10_000,
      maxPingOut: 2,
      // Without this option, the package would accept a server without TLS and send it the password in cleartext.
      ...(requireTls && { tls: tlsOptionsFor(url) }),
      ...loginOptionsOf(credentials),
    });
  } catch (error) {
    const message = `cannot connect to the NATS broker at ${url}: ${describeConnectionError(error)}`;
    if (/AUTHORIZATION/i.test((error as Error).message)) throw new LoginRejectedError(message);
    throw (error as NatsError).code === ErrorCode.ServerOptionNotAvailable
      ? new NoTlsError(message)
      : new Error(message);
  }
  // The connection that the portable simulator gives a node has only the public API, and refuses to read anything else.
  const protocol = 'protocol' in connection ? (connection as ConnectionInternals).protocol : undefined;
  if (protocol !== undefined) parseOnArrival(protocol);
  const endListeners: ((reason: string) => void)[] = [];
  const errorListeners: ((error: string) => void)[] = [];
  let closing = false;
  let ended: string | undefined;

  function end(reason: string): void {
    if (ended !== undefined || closing) return;
    ended = reason;
    for (const listener of endListeners) listener(reason);
  }

  /** Rejects when the connection closes, so that callers waiting for the broker do not hang. */
  const closed = connection.closed().then(() => {
    throw new Error(`the connection to ${url} is closed`);
  });
  closed.catch(() => {});
  connection.closed().then((error) => end(error ? describeConnectionError(error) : 'the connection was closed'));
  (async () => {
    // The simulator's connection reports no errors, and refuses `status` because it cannot report pings.
    if (protocol === undefined) return;
    for await (const status of connection.status()) {
      if (status.type !== Events.Error) continue;
      const { operation, subject } = status.permissionContext ?? { operation: '', subject: '' };
      const description = operation === '' ? String(status.data) : `${operation} to "${subject}" is not permitted`;
      for (const listener of errorListeners) listener(description);
    }
  })();

  return {
    publish(subject, data, headers, reply) {
      const serverInfo = connection.isClosed() || connection.isDraining() ? undefined : connection.info;
      if (protocol !== undefined && reply === undefined && serverInfo?.headers === true) {
        const frame = encodePublication(subject, headers?.text, data);
        if (frame.length <= serverInfo.max_payload) return protocol.sendCommand(frame);
      }
      connection.publish(subject, data, { headers: headers as never, reply });
    },
    subscribe(subject, callback) {
      return connection.subscribe(subject, {
        callback(error, message) {
          // A rejected subscription is also reported through `onServerError`.
          if (error) return;
          try {
            callback(message);
          } catch (thrown) {
            // Rethrow outside the package, which would log the exception and stop delivering messages.
            setImmediate(() => {
              throw thrown;
            });
          }
        },
      });
    },
    flush: () => Promise.race([connection.flush(), closed]),
    maxPayload: () => connection.info?.max_payload ?? 0,
    version: () => connection.info?.version ?? 'unknown version',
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

export class LoginRejectedError extends Error {}

/** The server does not offer TLS. No credentials were sent to it. */
export class NoTlsError extends Error {}

/**
 * The package passes these options on to `tls.connect`. It names no server for an IP address, so without `host` Node.js
 * would check the certificate against "localhost".
 */
function tlsOptionsFor(url: string): TlsOptions & { host: string } {
  return { host: new URL(url).hostname.replace(/^\[|\]$/g, '') };
}

export function loginOptionsOf(credentials: NatsCredentials | undefined): {
  user?: string;
  pass?: string;
  token?: string;
} {
  if (credentials === undefined) return {};
  const { user, password } = credentials;
  return password === undefined ? { token: user } : { user, pass: password };
}

/** Private API of the package, whose version is pinned. */
type ConnectionInternals = NatsConnection & { protocol?: ProtocolInternals };

interface ProtocolInternals {
  /** Sends a whole frame. The package's own `publish` builds up to four buffers and concatenates them. */
  sendCommand(frame: Uint8Array): void;
  parser: { parse(chunk: Uint8Array): void };
  transport: { socket: Socket };
}

/**
 * Feeds the socket's data straight to the package's parser. The package passes each chunk through an emulated async
 * generator, which costs more than parsing it. Chunks that are already on that path are parsed in microtasks, and
 * therefore before the next one arrives.
 */
function parseOnArrival({ parser, transport }: ProtocolInternals): void {
  const { socket } = transport;
  const [queueChunk] = socket.listeners('data') as [(chunk: Buffer) => void];
  socket.on('data', (chunk: Buffer) => {
    try {
      parser.parse(chunk);
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
  socket.off('data', queueChunk);
}

/** Encodes a publication as a PUB frame, or as an HPUB frame if it has headers. */
function encodePublication(subject: string, headers: string | undefined, data: Uint8Array | string): Buffer {
  const length = typeof data === 'string' ? Buffer.byteLength(data) : data.length;
  const start =
    headers === undefined
      ? `PUB ${subject} ${length}\r\n`
      : `HPUB ${subject} ${headers.length} ${headers.length + length}\r\n${headers}`;
  const frame = Buffer.allocUnsafe(start.length + length + 2);
  frame.write(start, 'latin1');
  if (typeof data === 'string') frame.write(data, start.length);
  else frame.set(data, start.length);
  frame[frame.length - 2] = 13;
  frame[frame.length - 1] = 10;
  return frame;
}

/** Private fields of the package's messages. Building its header map costs more than the rest of a delivery. */
interface MessageInternals {
  _rdata?: Uint8Array;
  _msg?: { hdr?: number };
}

/** Returns a message's raw headers, such as `NATS/1.0\r\nTs-Seq: 1\r\n\r\n`, or '' if it has none. */
export function headerText(message: NatsMessage): string {
  const { _rdata: bytes, _msg: frame }: MessageInternals = '_rdata' in message ? (message as MessageInternals) : {};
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

/** Whether a message is the broker's "no responders" status, sent when a request has no subscribers. */
export function isNoResponders(message: NatsMessage): boolean {
  return message.data.length === 0 && message.headers?.code === 503;
}

export function describeConnectionError(error: unknown): string {
  const { name, code, message } = error as NatsError;
  const text = name === 'NatsError' ? `${code} ${message}` : message;
  if (/CONNECTION_REFUSED/.test(text)) return 'connection refused; is the server running?';
  if (/SERVER_OPT_NA/.test(text)) return 'the server does not support TLS, which tls:// requires';
  if (/AUTHORIZATION/i.test(text)) return 'the server rejected the user name or password';
  return text;
}
