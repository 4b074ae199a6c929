/**
 * Opens a session at a store's server, and asks the server which socket its end of the session is. Forwarders and pools pass the
 * question on, so the answer comes from the server that would get the writes. A probe changes nothing, and no error of it is shown.
 */

import { once } from 'node:events';
import { createRequire } from 'node:module';
import { connect, type Socket } from 'node:net';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StoreKind } from '../adapter/api/group-state.js';

/** The server's end of a session, as the server sees it. */
export interface ServerEnd {
  port?: number;
  /** NATS does not report it. */
  peerPort?: number;
  /** The file name of a Unix socket. */
  socketName?: string;
  /** Set if the server has not answered, and this is only the member's end of a bare connection. */
  isAssumed?: boolean;
}

export interface ProbeTarget {
  kind: StoreKind;
  url: string;
  /** Where the member listens. */
  host: string;
  port: number | undefined;
}

const PROBE_TIMEOUT_MS = 5000;
/** A forwarder has this long to connect to its target, or to close the connection because the target is down. */
const FORWARDING_MS = 300;

/** Registers a function that closes a connection. */
type Defer = (close: () => unknown) => void;

const ignore = () => {};
const load = (name: string) => createRequire(import.meta.url)(name);

const ASK_SERVER: Record<StoreKind, (url: URL, defer: Defer) => Promise<ServerEnd>> = {
  async postgres(url, defer) {
    async function open(pathname: string) {
      const connectionString = Object.assign(new URL(url), { pathname }).href;
      const client = new (load('pg').Client)({ connectionString, ssl: false }).on('error', ignore);
      defer(() => client.end().catch(ignore));
      await client.connect();
      return client;
    }
    // A migration may have yet to create the database.
    const client = await open(url.pathname).catch(() => open('postgres'));
    const { rows } = await client.query(
      `SELECT inet_server_port() AS port, inet_client_port() AS peer, current_setting('port') AS setting`,
    );
    const [{ port, peer, setting }] = rows;
    return port === null ? { socketName: `.s.PGSQL.${setting}` } : { port, peerPort: peer };
  },
  async mysql(url, defer) {
    const mysql: typeof import('mysql2/promise') = load('mysql2/promise');
    const uri = Object.assign(new URL(url), { pathname: '' }).href;
    const connection = await mysql.createConnection({ uri, rowsAsArray: true });
    connection.on('error', ignore);
    defer(() => connection.end().catch(ignore));
    const [rows] = await connection.query(
      'SELECT @@port, @@socket, host FROM information_schema.processlist WHERE id = CONNECTION_ID()',
    );
    const [[port, path, host]] = rows as unknown as [[number, string | null, string]];
    const peer = /:(\d+)$/.exec(host)?.[1];
    return { port: Number(port), ...(peer ? { peerPort: Number(peer) } : path && { socketName: basename(path) }) };
  },
  async redis(url, defer) {
    const { Redis } = await import('ioredis');
    const client = new Redis(url.href, { protocol: 2, lazyConnect: true, retryStrategy: null, disconnectTimeout: 0 });
    client.on('error', ignore);
    defer(() => client.disconnect());
    await client.connect();
    const row = new RegExp(`^id=${await client.client('ID')} addr=(.+?):(\\d+) (?:laddr=\\S+:(\\d+))?`, 'm');
    const [, host, peer, local] = row.exec(String(await client.client('LIST')))!;
    if (peer === '0') return { socketName: basename(host!) };
    // Redis has `laddr` since 6.2.
    return { port: Number(local ?? /^tcp_port:(\d+)/m.exec(await client.info('server'))![1]), peerPort: Number(peer) };
  },
  async jetstream({ hostname, port }, defer) {
    const socket = await openSocket(hostname, Number(port), defer);
    for await (const line of createInterface({ input: socket })) {
      const info = JSON.parse(line.replace(/^INFO /, ''));
      if (Number.isInteger(info.port)) return { port: info.port };
    }
    throw new Error('the connection was closed');
  },
};

async function openSocket(host: string, port: number, defer: Defer): Promise<Socket> {
  const socket = connect(port, host).on('error', ignore);
  defer(() => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

/** A server that refuses the login says nothing about itself. This returns the end of a bare connection to the member instead. */
async function connectSilently({ host, port }: ProbeTarget, defer: Defer): Promise<ServerEnd | undefined> {
  if (port === undefined) return undefined;
  const socket = (await openSocket(host, port, defer)).resume();
  await sleep(FORWARDING_MS);
  return socket.readable ? { port, peerPort: socket.localPort!, isAssumed: true } : undefined;
}

/** Calls `inspect` while the session is open. It gets undefined if nothing answers. */
export async function probeServer<Result>(
  target: ProbeTarget,
  inspect: (end: ServerEnd | undefined) => Promise<Result>,
): Promise<Result> {
  const closers: (() => unknown)[] = [];
  let isOver = false;
  const defer: Defer = (close) => void (isOver ? close() : closers.push(close));
  const ask = async () => ASK_SERVER[target.kind](new URL(target.url), defer);
  try {
    const answer = await Promise.race([ask().catch(ignore), sleep(PROBE_TIMEOUT_MS, undefined, { ref: false })]);
    return await inspect(answer ?? (await connectSilently(target, defer).catch(() => undefined)));
  } finally {
    isOver = true;
    for (const close of closers) close();
  }
}
