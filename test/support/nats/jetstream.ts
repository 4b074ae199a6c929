import { randomInt } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type JetStreamManager, type NatsConnection } from 'nats';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { type ServerProcess, startServerProcess } from '../../../src/nats/server-process.js';
import { guardFolder, removeGuardedFolder } from '../../../src/support/processes/process-groups.js';

/** Starts one nats-server with JetStream, or a cluster of three, on loopback. */

const HOST = '127.0.0.1';
const READY_TIMEOUT_MS = 90_000;
const PROBE_STREAM = 'fixture-probe';

/** The argument of `testUnlessMissing` for tests that use this fixture. */
export const MISSING_NATS_SERVER = findNatsServer() === undefined ? 'needs nats-server' : undefined;

export interface JetStreamOptions {
  /** Defaults to 1. */
  servers?: 1 | 3;
  /** If set, the servers require this user and password. */
  credentials?: { user: string; password: string };
  /** Further settings of JetStream, such as `{ max_file_store: 30_000 }`. */
  jetstream?: Record<string, unknown>;
  /** Further top-level settings of each server, such as `{ max_payload: 4096 }` or `{ jetstream: false }`. */
  config?: Record<string, unknown>;
}

export interface JetStreamServers {
  /** The first of `urls`. */
  url: string;
  /** One URL per server, with the credentials if there are any. A server keeps its URL when it restarts. */
  urls: string[];
  /** Opens a connection that reconnects for ever. `stop` closes it. */
  connect(): Promise<NatsConnection>;
  /** Returns the names of all streams, including those behind key-value and object stores. */
  listStreams(): Promise<string[]>;
  /** Returns the process ID of a running server. */
  pid(index: number): number;
  /** Stops one server, by default with SIGKILL. It keeps its files. */
  stopServer(index: number, signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
  /** Starts a stopped server again, and resolves once it listens. A cluster may still be electing leaders. */
  startServer(index: number): Promise<void>;
  /** Stops all servers and removes their files. */
  stop(): Promise<void>;
}

/** Resolves once a stream can be created with a replica on every server. Server `i` is named `s<i>`. */
export async function startJetStream(options: JetStreamOptions = {}): Promise<JetStreamServers> {
  const { servers: count = 1, credentials } = options;
  const program = findNatsServer();
  if (program === undefined) throw new Error('nats-server was not found; install it or set NATS_SERVER_BIN');
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-jetstream-'));
  guardFolder(folder);
  const routePorts = await findFreePorts(2 * count);
  const ports = routePorts.splice(0, count);
  const processes: ServerProcess[] = [];
  const connections: NatsConnection[] = [];

  async function startServer(index: number): Promise<void> {
    // A killed server leaves its ports file behind, so each start gets a new folder for it.
    const startFolder = mkdtempSync(join(folder, 'start-'));
    const routes = routePorts.map((port) => `nats-route://${HOST}:${port}`);
    const config = {
      server_name: `s${index}`,
      host: HOST,
      port: ports[index],
      ports_file_dir: startFolder,
      jetstream: { store_dir: join(folder, `s${index}`), ...options.jetstream },
      ...(credentials && { authorization: { ...credentials, timeout: 30 } }),
      ...(count > 1 && { cluster: { name: 'test', host: HOST, port: routePorts[index], routes } }),
      ...options.config,
    };
    const configFile = join(startFolder, 'nats.conf');
    writeFileSync(configFile, JSON.stringify(config, null, 1));
    const server = startServerProcess(program!, configFile, startFolder);
    processes[index] = server;
    if ((await server.waitForPort(READY_TIMEOUT_MS)) === undefined)
      throw new Error(`nats-server did not start: ${server.lastLine()}`);
  }

  async function openConnection(): Promise<NatsConnection> {
    const connection = await connect({
      servers: ports.map((port) => `${HOST}:${port}`),
      ...(credentials && { user: credentials.user, pass: credentials.password }),
      maxReconnectAttempts: -1,
      reconnectTimeWait: 100,
    });
    connections.push(connection);
    return connection;
  }

  /** Repeats requests until they succeed, because JetStream does not respond while it elects a leader. */
  async function manage<T>(requests: (manager: JetStreamManager) => Promise<T>): Promise<T> {
    const connection = await openConnection();
    const deadline = performance.now() + READY_TIMEOUT_MS;
    try {
      for (let timeout = 500; ; timeout = Math.min(timeout + 100, 5000)) {
        try {
          return await requests(await connection.jetstreamManager({ timeout }));
        } catch (error) {
          if (performance.now() > deadline) throw error;
          await sleep(100);
        }
      }
    } finally {
      await connection.close();
    }
  }

  async function stop(): Promise<void> {
    await Promise.all(connections.map((connection) => connection.close()));
    await Promise.all(processes.map((server) => server.stop('SIGKILL')));
    removeGuardedFolder(folder);
  }

  try {
    await Promise.all(ports.map((_, index) => startServer(index)));
    if (options.config?.jetstream !== false) {
      await manage(async ({ streams }) => {
        await streams.add({ name: PROBE_STREAM, num_replicas: count, max_bytes: 1024 });
        await streams.delete(PROBE_STREAM);
      });
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const login = credentials && `${encodeURIComponent(credentials.user)}:${encodeURIComponent(credentials.password)}@`;
  const urls = ports.map((port) => `nats://${login ?? ''}${HOST}:${port}`);
  return {
    url: urls[0]!,
    urls,
    connect: openConnection,
    listStreams: () => manage(({ streams }) => streams.names().next()),
    pid: (index) => processes[index]!.pid!,
    stopServer: (index, signal = 'SIGKILL') => processes[index]!.stop(signal),
    startServer,
    stop,
  };
}

/**
 * Returns ports that can be bound now. They lie below the range that the system assigns by itself, so that no outgoing
 * connection takes the port of a server while it is stopped.
 */
export async function findFreePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(10_000, 32_768);
    const isFree = await new Promise<boolean>((resolve, reject) => {
      const listener = createServer();
      listener.once('error', (error: NodeJS.ErrnoException) =>
        error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
      );
      listener.listen(port, HOST, () => listener.close(() => resolve(true)));
    });
    if (isFree) ports.add(port);
  }
  return [...ports];
}
