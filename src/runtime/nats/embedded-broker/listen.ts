import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser, EmbeddedBrokerOptions } from './options.js';
import { createBrokerRouter } from './router.js';
import { openBrokerSession } from './session.js';

/** The embedded broker, as seen from the thread that runs it. */
export interface ListeningBroker {
  port: number;
  addUser(user: BrokerUser): void;
  /** Removes a user and closes its connections. */
  removeUser(name: string): void;
  /** Closes all connections except those of the given users. */
  disconnectAllExcept(names: readonly string[]): void;
  close(): Promise<void>;
}

/**
 * Clients infer the supported features from the version. This broker offers core NATS with headers, like nats-server
 * 2.9.
 */
const ADVERTISED_VERSION = '2.9.10';

/** Starts the broker on a TCP socket. Rejects if the address is unavailable. */
export function listenAsBroker(
  options: EmbeddedBrokerOptions,
  report: (clientError: BrokerClientError) => void,
): Promise<ListeningBroker> {
  const router = createBrokerRouter(options, report);
  const serverId = randomUUID();
  let clients = 0;
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const { port } = server.address() as { port: number };
    const info = {
      server_id: serverId,
      server_name: 'touchstone-embedded',
      version: ADVERTISED_VERSION,
      proto: 1,
      host: options.host,
      port,
      headers: true,
      ...(router.users.size > 0 || options.token !== undefined ? { auth_required: true } : {}),
      max_payload: options.maxPayload,
      client_id: ++clients,
      client_ip: socket.remoteAddress ?? options.host,
    };
    openBrokerSession(socket, router, `INFO ${JSON.stringify(info)}\r\n`);
  });
  const pings = setInterval(() => {
    for (const session of router.sessions) session.ping();
  }, options.pingInterval);

  function closeSessions(
    matches: (user: BrokerUser | undefined) => boolean,
    reason: 'user-removed' | 'shutdown',
  ): void {
    for (const session of [...router.sessions]) if (matches(session.user)) session.end(reason);
  }

  return new Promise((resolve, reject) => {
    server.once('error', (error) => {
      clearInterval(pings);
      reject(error);
    });
    server.listen(options.port, options.host, () => {
      resolve({
        port: (server.address() as { port: number }).port,
        addUser(user) {
          router.users.set(user.user, user);
        },
        removeUser(name) {
          router.users.delete(name);
          closeSessions((user) => user?.user === name, 'user-removed');
        },
        disconnectAllExcept(names) {
          closeSessions((user) => user === undefined || !names.includes(user.user), 'shutdown');
        },
        close() {
          clearInterval(pings);
          const closed = new Promise<void>((done) => server.close(() => done()));
          closeSessions(() => true, 'shutdown');
          return closed;
        },
      });
    });
  });
}
