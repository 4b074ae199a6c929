/** The adapter's ends of TCP connections, as a kernel keeps them. See "Network frames" in links/native/README.md. */
import { incarnation, perIncarnation, sendFrame } from '../incarnation.js';

/** A connection has at most this many bytes in the network, and its receiver returns credit in quarters of that. */
const WINDOW_BYTES = 2 ** 20;
const MAX_READ_BYTES = 2 ** 16;
const PORTS = { first: 32768, count: 28232 };
const RESET_ERRORS: Record<string, string> = { timeout: 'ETIMEDOUT', unreachable: 'EHOSTUNREACH' };

export interface Endpoint {
  address: string;
  port: number;
}

/** An error is the name of an errno. No callback runs during a call to this module. */
type Done = (error?: string) => void;

export interface TcpConnection {
  readonly id: number;
  readonly local: Endpoint;
  readonly peer: Endpoint;
  /** Whether the network knows this end. */
  isOpen: boolean;
  onConnected: Done | undefined;
  /** Called when `readFromConnection` may have something new. */
  onReadable(): void;
  readonly unread: Uint8Array[];
  /** What follows the unread bytes: 'EOF' or an error. */
  end: string | undefined;
  /** The number of bytes that were read since the last `credit`. */
  consumed: number;
  /** Negative if the peer has reduced its receive buffer since. */
  credit: number;
  /** A stream has one write at a time. */
  unsent: { bytes: Uint8Array; done: Done } | undefined;
  hasSentFin: boolean;
}

const kernel = perIncarnation(() => ({ count: 0, connections: new Map<number, TcpConnection>() }));

const callLater = (done: Done | undefined, error?: string) => done && incarnation.completions.push(() => done(error));

export function openConnection(peer: Endpoint, onConnected: Done, onReadable: () => void): TcpConnection {
  const { name, addresses } = incarnation.machine!;
  const count = ++kernel().count;
  const address = peer.address.startsWith('127.') ? '127.0.0.1' : addresses[name];
  const connection: TcpConnection = {
    id: 2 * count,
    local: { address, port: PORTS.first + (count % PORTS.count) },
    peer,
    isOpen: true,
    onConnected,
    onReadable,
    unread: [],
    end: undefined,
    consumed: 0,
    credit: WINDOW_BYTES,
    unsent: undefined,
    hasSentFin: false,
  };
  kernel().connections.set(connection.id, connection);
  sendFrame(`connect ${connection.id} ${address} ${connection.local.port} ${peer.address} ${peer.port}`);
  return connection;
}

/** Calls `done` only if it leaves bytes in `unsent`. Returns an error if the connection cannot be written. */
export function writeToConnection(connection: TcpConnection, bytes: Uint8Array, done: Done): string | undefined {
  if (!connection.isOpen || connection.hasSentFin) return writeErrorOf(connection);
  const rest = sendWithinWindow(connection, bytes);
  if (rest.length > 0) connection.unsent = { bytes: rest, done };
  return undefined;
}

/** After a FIN, Linux reports a reset as a broken pipe. */
const writeErrorOf = ({ end = 'EOF' }: TcpConnection) => (end === 'EOF' ? 'EPIPE' : end);

function sendWithinWindow(connection: TcpConnection, bytes: Uint8Array): Uint8Array {
  const size = Math.max(0, Math.min(bytes.length, connection.credit));
  connection.credit -= size;
  if (size > 0) sendFrame(`data ${connection.id}`, bytes.subarray(0, size));
  return bytes.subarray(size);
}

/** Returns a copy of the next bytes, or else the connection's `end`. */
export function readFromConnection(connection: TcpConnection): Uint8Array | string | undefined {
  const { unread } = connection;
  if (unread.length === 0) return connection.end;
  const available = unread.reduce((sum, { length }) => sum + length, 0);
  const bytes = new Uint8Array(Math.min(available, MAX_READ_BYTES));
  for (let at = 0; at < bytes.length;) {
    const part = unread[0].subarray(0, bytes.length - at);
    bytes.set(part, at);
    at += part.length;
    if (part.length === unread[0].length) unread.shift();
    else unread[0] = unread[0].subarray(part.length);
  }
  connection.consumed += bytes.length;
  if (connection.consumed >= WINDOW_BYTES / 4 && connection.isOpen) {
    sendFrame(`credit ${connection.id} ${connection.consumed}`);
    connection.consumed = 0;
  }
  return bytes;
}

/** Uses the probes that libuv sets. It rejects an idle time of 0, which leaves the defaults of Linux. */
export function setConnectionKeepAlive({ id, isOpen }: TcpConnection, isOn: boolean, idleSeconds: number): void {
  if (isOpen) sendFrame(`timeouts ${id} ${!isOn ? '0 1 10' : idleSeconds > 0 ? `${idleSeconds} 1 10` : '7200 75 9'} 0`);
}

export function shutDownConnection(connection: TcpConnection): void {
  if (!connection.isOpen || connection.hasSentFin) return;
  connection.hasSentFin = true;
  sendFrame(`fin ${connection.id}`);
  if (connection.end !== undefined) forget(connection);
}

/** As with Linux, closing a connection with unread bytes resets it. */
export function closeConnection(connection: TcpConnection, resets: boolean): void {
  const isAbrupt = resets || connection.onConnected !== undefined || connection.unread.length > 0;
  if (connection.isOpen && isAbrupt) sendFrame(`reset ${connection.id}`);
  else shutDownConnection(connection);
  forget(connection);
  failPendingCalls(connection, 'ECANCELED');
}

function forget(connection: TcpConnection): void {
  connection.isOpen = false;
  kernel().connections.delete(connection.id);
}

function failPendingCalls(connection: TcpConnection, error: string): void {
  callLater(connection.onConnected, error);
  callLater(connection.unsent?.done, error);
  connection.onConnected = connection.unsent = undefined;
}

/** Applies the frames in the payload of `packets`. */
export function receivePackets(payload: Buffer): void {
  for (let at = 0; at < payload.length;) {
    const start = payload.indexOf('\n', at) + 1;
    const [word, id, ...rest] = payload.toString('latin1', at, start - 1).split(' ');
    at = start + Number(rest.pop());
    const connection = kernel().connections.get(Number(id));
    if (connection !== undefined) receive(connection, word, rest[0], payload.subarray(start, at));
    else if (word === 'incoming' || word === 'data') sendFrame(`reset ${id}`);
  }
}

function receive(connection: TcpConnection, word: string, argument: string, bytes: Uint8Array): void {
  if (word === 'accepted') {
    callLater(connection.onConnected);
    connection.onConnected = undefined;
  } else if (word === 'data') {
    connection.unread.push(bytes);
  } else if (word === 'fin') {
    connection.end = 'EOF';
    if (connection.hasSentFin) forget(connection);
  } else if (word === 'credit') {
    connection.credit += Number(argument);
    resumeWrite(connection);
  } else {
    connection.end ??= RESET_ERRORS[argument] ?? (connection.onConnected ? 'ECONNREFUSED' : 'ECONNRESET');
    forget(connection);
    failPendingCalls(connection, writeErrorOf(connection));
  }
  connection.onReadable();
}

function resumeWrite(connection: TcpConnection): void {
  const { unsent } = connection;
  if (unsent === undefined) return;
  unsent.bytes = sendWithinWindow(connection, unsent.bytes);
  if (unsent.bytes.length > 0) return;
  callLater(unsent.done);
  connection.unsent = undefined;
}
