import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser, EmbeddedBrokerOptions } from './options.js';
import { createBrokerRouter } from './router.js';
import { formatServerInfo } from './server-info.js';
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

/** Starts the broker on a TCP socket. Rejects if the address is unavailable. */
export function listenAsBroker(
  options: EmbeddedBrokerOptions,
  report: (clientError: BrokerClientError) => void,
): Promise<ListeningBroker> {
  const router = createBrokerRouter(options, report, {
    soon: setImmediate,
    timeout(ms, action) {
      const timer = setTimeout(action, ms).unref();
      return () => clearTimeout(timer);
    },
  });
  const serverId = randomUUID();
  let clients = 0;
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    const { port } = server.address() as { port: number };
    const clientHost = socket.remoteAddress ?? options.host;
    openBrokerSession(socket, router, formatServerInfo(router, { serverId, port, clientId: ++clients, clientHost }));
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
