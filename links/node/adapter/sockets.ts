/**
 * Puts `net.Socket` on the simulated network. It replaces the methods of the native handle behind each socket, so Node.js's own
 * code still decides which events and errors a program sees, and no module can get past it to a real socket.
 */
import dns from 'node:dns';
import net from 'node:net';
import { promisify } from 'node:util';
import { bindContext, completeLater } from '../event-loop.js';
import { incarnation, perIncarnation, refuse } from '../incarnation.js';
import { realBinding, replaceProperties, type Untyped } from '../real.js';
import { refuseMethods, restrictBuiltin } from '../refusals.js';
import {
  closeConnection,
  type Endpoint,
  openConnection,
  readFromConnection,
  setConnectionKeepAlive,
  shutDownConnection,
  type TcpConnection,
  writeToConnection,
} from './connections.js';

const { TCP } = realBinding('tcp_wrap');
const { streamBaseState, kReadBytesOrError, kArrayBufferOffset, kBytesWritten, kLastWriteErr } =
  realBinding('stream_wrap');
const errnoByName = new Map<string, number>(
  Array.from(realBinding('uv').getErrorMap(), ([errno, [name]]: Untyped) => [name, errno]),
);
const statusOf = (error: string | undefined) => (error === undefined ? 0 : errnoByName.get(error)!);
const closeRealHandle = TCP.prototype.close;

interface HandleState {
  connection?: TcpConnection;
  /** Runs in the asynchronous context of `connect`. */
  read?: () => void;
  isReading: boolean;
  isReadDue: boolean;
  bytesRead: number;
  bytesWritten: number;
}

/** The handles that have not been closed. */
const handles = perIncarnation(() => {
  const open = new Set<object>();
  incarnation.cleanups.push(() => {
    for (const handle of open) closeRealHandle.call(handle);
  });
  return open;
});

const STATE = Symbol('state');

function stateOf(handle: Untyped): HandleState {
  if (handle[STATE] !== undefined) return handle[STATE];
  handles().add(handle);
  return (handle[STATE] = { isReading: false, isReadDue: false, bytesRead: 0, bytesWritten: 0 });
}

function scheduleRead(state: HandleState): void {
  const { connection, isReading, isReadDue } = state;
  if (!isReading || isReadDue || (connection?.unread[0] ?? connection?.end) === undefined) return;
  state.isReadDue = true;
  incarnation.completions.push(state.read!);
}

function read(handle: Untyped, state: HandleState): void {
  state.isReadDue = false;
  if (!state.isReading) return;
  const input = readFromConnection(state.connection!)!;
  const hasEnded = typeof input === 'string';
  if (hasEnded) state.isReading = false;
  else state.bytesRead += input.length;
  scheduleRead(state);
  streamBaseState[kReadBytesOrError] = hasEnded ? statusOf(input) : input.length;
  streamBaseState[kArrayBufferOffset] = 0;
  handle.onread(hasEnded ? undefined : input.buffer);
}

/** Returns the status of a write that has ended, or else a request, on which Node.js then sets `oncomplete`. */
function write(handle: Untyped, bytes: Uint8Array): number | object {
  const state = stateOf(handle);
  const { connection } = state;
  const request: Untyped = { writeStatus: null };
  const done = bindContext((error?: string) => request.oncomplete(statusOf(error)));
  const error = connection === undefined ? 'EBADF' : writeToConnection(connection, bytes, done);
  state.bytesWritten += bytes.length;
  streamBaseState[kBytesWritten] = bytes.length;
  streamBaseState[kLastWriteErr] = 0;
  return error === undefined && connection?.unsent !== undefined ? request : statusOf(error);
}

const writeText = (encoding: BufferEncoding) =>
  function (this: Untyped, _request: null, text: string) {
    return write(this, Buffer.from(text, encoding));
  };

function close(handle: Untyped, resets: boolean, onClosed?: () => void): number {
  const state = stateOf(handle);
  if (!handles().delete(handle)) return 0;
  state.isReading = false;
  closeRealHandle.call(handle);
  if (state.connection !== undefined) closeConnection(state.connection, resets);
  if (onClosed !== undefined) incarnation.completions.push(bindContext(onClosed));
  return 0;
}

function describeEndpoint(endpoint: Endpoint | undefined, into: object): number {
  if (endpoint === undefined) return statusOf('ENOTCONN');
  Object.assign(into, { address: endpoint.address, family: 'IPv4', port: endpoint.port });
  return 0;
}

const HANDLE_METHODS: Untyped = {
  connect(request: Untyped, address: string, port: number) {
    // The first releases of Node.js 26 have another protocol for writes.
    if (kLastWriteErr === undefined) refuse(`opens a socket on Node.js ${process.versions.node}`);
    if (address === '0.0.0.0') refuse(`connects to ${address}`);
    const state = stateOf(this);
    state.read = bindContext(() => read(this, state));
    const done = bindContext((error?: string) => request.oncomplete(statusOf(error), this, request, !error, !error));
    state.connection = openConnection({ address, port }, done, () => scheduleRead(state));
    return 0;
  },
  readStart() {
    stateOf(this).isReading = true;
    scheduleRead(stateOf(this));
    return 0;
  },
  readStop() {
    stateOf(this).isReading = false;
    return 0;
  },
  writeBuffer(_request: null, bytes: Uint8Array) {
    return write(this, bytes);
  },
  writeAsciiString: writeText('ascii'),
  writeLatin1String: writeText('latin1'),
  writeUcs2String: writeText('ucs2'),
  writeUtf8String: writeText('utf8'),
  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(_request: null, chunks: Untyped[], areBuffers: boolean) {
    const encode = (chunk: Untyped, i: number) =>
      i % 2 === 1 ? [] : [typeof chunk === 'string' ? Buffer.from(chunk, chunks[i + 1]) : chunk];
    return write(this, Buffer.concat(areBuffers ? chunks : chunks.flatMap(encode)));
  },
  shutdown(request: Untyped) {
    const { connection } = stateOf(this);
    if (connection === undefined) return statusOf('ENOTCONN');
    shutDownConnection(connection);
    incarnation.completions.push(bindContext(() => request.oncomplete(0)));
    return 0;
  },
  close(onClosed?: () => void) {
    close(this, false, onClosed);
  },
  reset(onClosed?: () => void) {
    return close(this, true, onClosed);
  },
  setNoDelay: () => 0,
  setTypeOfService: () => 0,
  getTypeOfService: () => 0,
  setKeepAlive(isOn: boolean, idleSeconds: number) {
    const { connection } = stateOf(this);
    if (connection !== undefined) setConnectionKeepAlive(connection, isOn, idleSeconds);
    return 0;
  },
  getsockname(into: object) {
    return describeEndpoint(stateOf(this).connection?.local, into);
  },
  getpeername(into: object) {
    return describeEndpoint(stateOf(this).connection?.peer, into);
  },
};

const HANDLE_COUNTERS: Record<string, (state: HandleState) => number> = {
  bytesRead: (state) => state.bytesRead,
  bytesWritten: (state) => state.bytesWritten,
  writeQueueSize: (state) => state.connection?.unsent?.bytes.length ?? 0,
};

const IDLE_TIMER = Symbol('idle timer');

function clearIdleTimer(this: Untyped): void {
  clearTimeout(this[IDLE_TIMER]);
}

/** Node.js's own versions use its internal timers, which run in real time. */
function installIdleTimers(prototype: Untyped): void {
  const setRealTimeout = prototype.setTimeout;
  replaceProperties(prototype, {
    setTimeout(this: Untyped, ms: number, onTimeout?: () => void) {
      if (this.destroyed) return this;
      // This throws the proper error, or removes the listener.
      if (!(Number.isFinite(ms) && ms > 0)) setRealTimeout.call(this, ms, onTimeout);
      else if (onTimeout !== undefined) this.once('timeout', onTimeout);
      clearIdleTimer.call(this);
      this.timeout = ms;
      this[IDLE_TIMER] = ms > 0 ? setTimeout(() => this._onTimeout(), Math.min(ms, 2 ** 31 - 1)).unref() : undefined;
      return this;
    },
    _unrefTimer(this: Untyped) {
      this[IDLE_TIMER]?.refresh();
    },
  });
  const destroy = prototype._destroy;
  prototype._destroy = function (...args: unknown[]) {
    clearIdleTimer.call(this);
    return destroy.apply(this, args);
  };
}

/** Knows what /etc/hosts has under the native link, but only for IPv4. */
function findHost(host: string, options: Untyped): dns.LookupAddress {
  const known: Record<string, string> = { localhost: '127.0.0.1', ...incarnation.machine!.addresses };
  const address = net.isIPv4(host) ? host : Object.hasOwn(known, host) ? known[host] : undefined;
  if (address === undefined || [6, 'IPv6'].includes(options?.family ?? options)) refuse(`looks up the host ${host}`);
  return { address, family: 4 };
}

function lookUpHost(host: string, options: Untyped, callback = options): void {
  const found = findHost(host, options);
  completeLater(() => (options?.all ? callback(null, [found]) : callback(null, found.address, found.family)));
}

function lookUpHostAsPromise(host: string, options?: Untyped): Promise<unknown> {
  const found = findHost(host, options);
  return new Promise((resolve) => completeLater(() => resolve(options?.all ? [found] : found)));
}

export function installSockets(): void {
  const connect: Untyped = net.Socket.prototype.connect;
  restrictBuiltin('net');
  restrictBuiltin('dns');
  replaceProperties(dns, { lookup: Object.assign(lookUpHost, { [promisify.custom]: lookUpHostAsPromise }) });
  replaceProperties(net.Socket.prototype, {
    connect(...args: Untyped[]) {
      // Node.js would try several addresses in turn, with a timer that runs in real time.
      if (args.flat()[0]?.lookup) refuse('looks up a host name');
      return connect.apply(this, args);
    },
  });
  installIdleTimers(net.Socket.prototype);
  replaceProperties(TCP.prototype, HANDLE_METHODS);
  for (const [name, count] of Object.entries(HANDLE_COUNTERS))
    Object.defineProperty(TCP.prototype, name, {
      get() {
        return count(stateOf(this));
      },
    });
  refuseMethods(TCP.prototype, 'connect6', 'connects to an IPv6 address');
  refuseMethods(TCP.prototype, 'bind bind6 listen open', 'binds a socket');
  refuseMethods(TCP.prototype, 'useUserBuffer', 'uses the option "onread" of a socket');
}
