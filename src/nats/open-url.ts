import type { BrokerAddress } from './address.js';
import type { Broker } from './broker.js';
import { connectNats } from './client.js';

/**
 * A broker that is there already: of a list, the first server that answers. All lives share its credentials, so who says what is
 * taken on trust, and what its server refuses or cuts off is not seen.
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
