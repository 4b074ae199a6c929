import type { BrokerAddress } from './address.js';
import type { Broker } from './broker.js';
import { connectNats } from './client.js';

/**
 * Uses an existing broker: the first reachable server in the list. All nodes share its credentials, so their identities
 * are trusted. The harness cannot see this broker's permission violations or disconnects.
 */
export async function openUrlBroker({ servers, credentials }: BrokerAddress): Promise<Broker> {
  return {
    kind: 'url',
    url: servers.length === 1 ? servers[0]! : await findReachableServer({ servers, credentials }),
    identities: 'trusted',
    harness: credentials,
    credentialsFor: async () => credentials,
    onClientError: () => {},
    onCrash: () => {},
    stop: async () => {},
  };
}

async function findReachableServer({ servers, credentials }: BrokerAddress): Promise<string> {
  const problems: string[] = [];
  for (const server of servers) {
    try {
      await (await connectNats(server, credentials, 'touchstone')).close();
      return server;
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  throw new Error(problems.join('; '));
}
