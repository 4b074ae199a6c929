import { randomBytes } from 'node:crypto';
import { type Broker, type BrokerPlan, incarnationPermissions, incarnationUser } from './broker.js';
import type { NatsCredentials } from './client.js';
import { startEmbeddedBroker } from './embedded-broker/start.js';
import { createJoinUsers } from './join-users.js';
import { LOOPBACK_ADDRESS, publicBrokerUrls } from './listen-address.js';

/** Starts the embedded broker for a run. Each incarnation of a node gets its own user, created on demand. */
export async function openEmbeddedBroker(plan: BrokerPlan): Promise<Broker> {
  const harness = { user: 'harness', password: randomBytes(16).toString('hex') };
  const { host, port } = plan.external?.listen ?? LOOPBACK_ADDRESS;
  const joinUsers = createJoinUsers(plan.run, plan.external?.nodes ?? [], () => randomBytes(16).toString('hex'));
  const users = [
    { ...harness, backpressure: true },
    ...[...joinUsers.values()]
      .flatMap(({ ticket, session }) => [ticket, session])
      .map(({ permissions, ...login }) => ({ ...login, ...permissions })),
  ];
  const broker = await startEmbeddedBroker({ host, port, users });
  const credentialsByUser = new Map<string, Promise<NatsCredentials>>();

  async function addIncarnationUser(node: string, incarnation: number): Promise<NatsCredentials> {
    const credentials = { user: incarnationUser(node, incarnation), password: randomBytes(16).toString('hex') };
    const { publish, subscribe } = incarnationPermissions(plan.run, node, incarnation);
    await broker.addUser({ ...credentials, publish: { allow: publish }, subscribe: { allow: subscribe } });
    return credentials;
  }

  return {
    kind: 'embedded',
    url: broker.url,
    publicUrls: publicBrokerUrls(host, broker.port),
    joinUsers,
    identities: 'enforced',
    harness,
    credentialsFor(node, incarnation) {
      const user = incarnationUser(node, incarnation);
      if (!credentialsByUser.has(user)) credentialsByUser.set(user, addIncarnationUser(node, incarnation));
      return credentialsByUser.get(user)!;
    },
    disconnectNodes: () => void broker.disconnectAllExcept(...users.map(({ user }) => user)),
    onClientError: broker.onClientError,
    onCrash: broker.onCrash,
    stop: broker.stop,
  };
}
