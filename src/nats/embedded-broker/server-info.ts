import type { EmbeddedBrokerOptions } from './options.js';
import type { BrokerRouter } from './router.js';

/** Clients infer the supported features from the version. This broker offers core NATS with headers, like nats-server 2.9. */
const ADVERTISED_VERSION = '2.9.10';

interface GreetedConnection {
  serverId: string;
  port: number;
  clientId: number;
  clientHost: string;
}

/** Returns what the broker tells a client about itself. Clients may require every field that the protocol always has. */
export function createServerInfo(options: EmbeddedBrokerOptions, needsLogin: boolean, connection: GreetedConnection) {
  return {
    server_id: connection.serverId,
    server_name: 'touchstone-embedded',
    version: ADVERTISED_VERSION,
    proto: 1,
    // The version of Go that built the server.
    go: 'none',
    host: options.host,
    port: connection.port,
    headers: true,
    ...(needsLogin && { auth_required: true }),
    max_payload: options.maxPayload,
    client_id: connection.clientId,
    client_ip: connection.clientHost,
  };
}

/** Returns the line with which the broker greets a client. */
export function formatServerInfo({ options, users }: BrokerRouter, connection: GreetedConnection): string {
  const needsLogin = users.size > 0 || options.token !== undefined;
  return `INFO ${JSON.stringify(createServerInfo(options, needsLogin, connection))}\r\n`;
}
