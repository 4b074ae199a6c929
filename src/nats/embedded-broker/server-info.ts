import type { BrokerRouter } from './router.js';

/** Clients infer the supported features from the version. This broker offers core NATS with headers, like nats-server 2.9. */
const ADVERTISED_VERSION = '2.9.10';

/** Returns the line with which the broker greets a client. */
export function formatServerInfo(
  { options, users }: BrokerRouter,
  connection: { serverId: string; port: number; clientId: number; clientHost: string },
): string {
  const info = {
    server_id: connection.serverId,
    server_name: 'touchstone-embedded',
    version: ADVERTISED_VERSION,
    proto: 1,
    host: options.host,
    port: connection.port,
    headers: true,
    ...(users.size > 0 || options.token !== undefined ? { auth_required: true } : {}),
    max_payload: options.maxPayload,
    client_id: connection.clientId,
    client_ip: connection.clientHost,
  };
  return `INFO ${JSON.stringify(info)}\r\n`;
}
