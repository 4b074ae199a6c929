import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser, EmbeddedBrokerOptions } from './options.js';
import { createBrokerRouter } from './router.js';
import { openBrokerSession } from './session.js';

/** A broker that listens, in whatever thread it was started. */
export interface ListeningBroker {
  port: number;
  addUser(user: BrokerUser): void;
  /** Forgets a user and ends its connections. */
  removeUser(name: string): void;
  /** Ends all connections but those of one user. */
  disconnectAllExcept(name: string): void;
  close(): Promise<void>;
}

const HOST = '127.0.0.1';

/** Clients read features off the version, as if it were a nats-server's: core NATS with headers, as of 2.9. */
const ADVERTISED_VERSION = '2.9.10';

/** Starts to listen on a loopback socket. Rejects when the port is taken. */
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
      host: HOST,
      port,
      headers: true,
      ...(router.users.size > 0 || options.token !== undefined ? { auth_required: true } : {}),
      max_payload: options.maxPayload,
      client_id: ++clients,
      client_ip: socket.remoteAddress ?? HOST,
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
    server.listen(options.port, HOST, () => {
      resolve({
        port: (server.address() as { port: number }).port,
        addUser(user) {
          router.users.set(user.user, user);
        },
        removeUser(name) {
          router.users.delete(name);
          closeSessions((user) => user?.user === name, 'user-removed');
        },
        disconnectAllExcept(name) {
          closeSessions((user) => user?.user !== name, 'shutdown');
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
