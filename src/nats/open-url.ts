import type { BrokerAddress } from './address.js';
import type { Broker } from './broker.js';
import { connectNats, type NatsCredentials, NoTlsError } from './client.js';

/**
 * Uses an existing broker: the first reachable server in the list. All nodes share its credentials, so their identities
 * are trusted. The harness cannot see this broker's permission violations or disconnects.
 */
export async function openUrlBroker({ servers, credentials }: BrokerAddress): Promise<Broker> {
  return {
    kind: 'url',
    url: await findReachableServer({ servers, credentials }),
    identities: 'trusted',
    harness: credentials,
    credentialsFor: async () => credentials,
    onClientError: () => {},
    onCrash: () => {},
    stop: async () => {},
  };
}

/** Returns the URL of the first server that accepts a connection. Rejects with the error of each server. */
export async function findReachableServer({ servers, credentials }: BrokerAddress): Promise<string> {
  const problems: string[] = [];
  for (const server of servers) {
    try {
      return await probeServer(server, credentials);
    } catch (error) {
      if (servers.length === 1) throw error;
      problems.push((error as Error).message);
    }
  }
  throw new Error(problems.join('; '));
}

/**
 * Connects once, and returns the URL for all further connections. It is a `tls://` URL if the server offers TLS: the
 * client would switch to TLS anyway, but it checks the certificate against an IP address only if TLS is required.
 */
async function probeServer(server: string, credentials: NatsCredentials | undefined): Promise<string> {
  try {
    await (await connectNats(server, credentials, 'touchstone', true)).close();
    return server.replace(/^nats:/, 'tls:');
  } catch (error) {
    if (!(error instanceof NoTlsError) || server.startsWith('tls:')) throw error;
  }
  await (await connectNats(server, credentials, 'touchstone')).close();
  return server;
}
