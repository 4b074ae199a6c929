/**
 * A TCP proxy that injects faults between real processes. For each client it opens a connection to the target, and copies the bytes
 * in both directions, one chunk at a time.
 *
 * - `cut` resets every connection, and each new one.
 * - `stall` holds all chunks and closes, and delivers them in order when the fault ends.
 * - `lose-reply` lets a request through, and resets the connection in place of the reply. With `after: COMMIT`, for example, the
 *   database commits a transfer, but the service never learns of it.
 *
 * The proxy knows no protocol: a request is whatever the client sends until the server next sends something.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { isReplyChosen, REQUEST_TAIL_BYTES } from '../../simulators/network/reply-choice.js';
import type { OutsideAction } from '../faults/outside-plan.js';

/** Forwards TCP connections from a free loopback port, and applies `cut`, `stall` and `lose-reply` to them. */
export interface TcpProxy {
  readonly port: number;
  /** How the connections to the target went: whether any was established, and the code of the last error. */
  readonly upstream: Readonly<{ hasConnected: boolean; errorCode?: string | undefined }>;
  /** Begins a fault. Returns a function that ends it and returns how many connections it affected. */
  begin(action: OutsideAction): () => number;
  endFaults(): void;
  close(): Promise<void>;
}

/** Gets each connection that has reached the target, with a function that resets it. */
export type ProxyInterceptor = (reset: () => void) => ConnectionFilter | undefined;

/** Stands between the two ends of a connection. `isClient` names the sender. */
export interface ConnectionFilter {
  /**
   * Must call `pass` with the bytes to forward. Nothing more is read from the sender until then. If it passes only a part of the
   * chunk, it may call `pass` again with the rest before the next chunk arrives.
   */
  onData(isClient: boolean, chunk: Buffer, pass: (bytes: Uint8Array) => void): void;
  /** Called when the sender closes or resets its end. Returns what the other end gets. */
  onEnd(isClient: boolean, how: 'fin' | 'reset'): 'fin' | 'reset';
}

interface ActiveFault {
  action: OutsideAction;
  /** How many connections it has affected. */
  hits: number;
  /** How many requests have matched a `lose-reply`. */
  matches: number;
}

interface Connection {
  client: Socket;
  server: Socket;
  filter?: ConnectionFilter | undefined;
  /** What a `stall` has held back, in order. */
  held: (() => void)[];
  /** The `stall` faults that have counted this connection. */
  heldBy: WeakSet<ActiveFault>;
  /** The end of the request so far, because a text may span two chunks. */
  requestTail: Buffer;
  /** The fault that has chosen to lose the next reply. */
  losing?: ActiveFault | undefined;
  /** Whether the current request has matched already. A request ends when the server sends something. */
  hasMatched: boolean;
}

const NO_BYTES = Buffer.alloc(0);

/** `target` is called for each connection, because a restarted server may have another port. */
export async function startTcpProxy(
  target: () => { host: string; port: number } | undefined,
  intercept?: ProxyInterceptor,
): Promise<TcpProxy> {
  const connections = new Set<Connection>();
  const faults = new Set<ActiveFault>();
  const upstream = { hasConnected: false, errorCode: undefined as string | undefined };

  function accept(client: Socket): void {
    client.on('error', () => {});
    const cuts = listFaults(faults, 'cut');
    for (const fault of cuts) fault.hits++;
    const address = target();
    if (cuts.length > 0 || address === undefined) return void client.resetAndDestroy();
    const server = connect({ ...address, allowHalfOpen: true, noDelay: true });
    server.once('connect', () => void (upstream.hasConnected = true));
    server.once('error', ({ code }: NodeJS.ErrnoException) => void (upstream.errorCode = code));
    const connection: Connection = {
      client,
      server,
      held: [],
      heldBy: new WeakSet(),
      requestTail: NO_BYTES,
      hasMatched: false,
    };
    connections.add(connection);
    forward(connection, 'request', faults, connections);
    forward(connection, 'reply', faults, connections);
    if (intercept === undefined) return;
    client.pause();
    server.once('connect', () => {
      connection.filter = intercept(() => reset(connection, connections));
      client.resume();
    });
  }

  function releaseHeld(): void {
    for (const connection of connections)
      for (const action of connection.held.splice(0)) unlessHeld(connection, faults, action);
  }

  const listener = createServer({ allowHalfOpen: true, noDelay: true }, accept).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  // A failed accept, as when this process is out of file descriptors, loses only that connection.
  listener.on('error', () => {});

  return {
    port: (listener.address() as AddressInfo).port,
    upstream,
    begin(action) {
      const fault = { action, hits: 0, matches: 0 };
      faults.add(fault);
      if (action.kind === 'cut') {
        fault.hits = connections.size;
        for (const connection of connections) reset(connection, connections);
      }
      return () => {
        faults.delete(fault);
        releaseHeld();
        return fault.hits;
      };
    },
    endFaults() {
      faults.clear();
      releaseHeld();
    },
    async close() {
      const closed = once(listener.close(), 'close');
      for (const connection of connections) reset(connection, connections);
      await closed;
    },
  };
}

/** Copies one direction of a connection. */
function forward(
  connection: Connection,
  direction: 'request' | 'reply',
  faults: ReadonlySet<ActiveFault>,
  connections: Set<Connection>,
): void {
  const isClient = direction === 'request';
  const from = isClient ? connection.client : connection.server;
  const to = isClient ? connection.server : connection.client;
  /** The end of the stream must not overtake a chunk that the filter holds. */
  let afterChunk: (() => void)[] | undefined;
  function pass(bytes: Uint8Array): void {
    const waiting = afterChunk ?? [];
    afterChunk = undefined;
    if (to.writable) to.write(bytes, () => from.resume());
    else from.resume();
    for (const action of waiting) action();
  }
  function end(how: 'fin' | 'reset'): void {
    if (afterChunk !== undefined) afterChunk.push(() => end(how));
    else if ((connection.filter?.onEnd(isClient, how) ?? how) === 'fin') to.end();
    else reset(connection, connections);
  }
  from.on('data', (chunk: Buffer) => {
    // Reading resumes when the chunk is written, so neither a stall nor a slow receiver makes buffers grow.
    from.pause();
    unlessHeld(connection, faults, () => {
      if (isClient) inspectRequest(connection, chunk, faults);
      else if (inspectReply(connection, faults) === 'lose') return reset(connection, connections);
      if (connection.filter === undefined) return pass(chunk);
      afterChunk = [];
      connection.filter.onData(isClient, chunk, pass);
    });
  });
  from.on('end', () => unlessHeld(connection, faults, () => end('fin')));
  from.on('error', () => unlessHeld(connection, faults, () => end('reset')));
  from.on('close', () => to.destroyed && connections.delete(connection));
}

/** Runs `action` now, or queues it if a `stall` is active. */
function unlessHeld(connection: Connection, faults: ReadonlySet<ActiveFault>, action: () => void): void {
  const stalls = listFaults(faults, 'stall');
  if (stalls.length === 0) return action();
  connection.held.push(action);
  for (const fault of stalls) {
    if (!connection.heldBy.has(fault)) fault.hits++;
    connection.heldBy.add(fault);
  }
}

/** Marks the connection if a `lose-reply` chooses the request to which this chunk belongs. */
function inspectRequest(connection: Connection, chunk: Buffer, faults: ReadonlySet<ActiveFault>): void {
  const request = Buffer.concat([connection.requestTail, chunk]);
  connection.requestTail = request.subarray(-REQUEST_TAIL_BYTES);
  if (connection.hasMatched) return;
  for (const fault of listFaults(faults, 'lose-reply')) {
    if (!request.includes(fault.action.after ?? '')) continue;
    connection.hasMatched = true;
    if (isReplyChosen(fault.action, ++fault.matches)) connection.losing = fault;
  }
}

/** Ends the current request, and returns what happens to this chunk of the reply. */
function inspectReply(connection: Connection, faults: ReadonlySet<ActiveFault>): 'pass' | 'lose' {
  const { losing } = connection;
  Object.assign(connection, { losing: undefined, hasMatched: false, requestTail: NO_BYTES });
  if (losing === undefined || !faults.has(losing)) return 'pass';
  losing.hits++;
  return 'lose';
}

function reset(connection: Connection, connections: Set<Connection>): void {
  connections.delete(connection);
  for (const socket of [connection.client, connection.server]) {
    // A socket that is still connecting, or is being shut down, cannot send a reset.
    if (socket.destroyed || socket.connecting || socket.writableEnded) socket.destroy();
    else socket.resetAndDestroy();
  }
}

function listFaults(faults: ReadonlySet<ActiveFault>, kind: OutsideAction['kind']): ActiveFault[] {
  return [...faults].filter(({ action }) => action.kind === kind);
}
