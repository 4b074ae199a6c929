import { connect, type NatsConnection } from '@nats-io/transport-node';
import type { Adapter, Cluster } from 'touchstone';

const timeout = 1500;

function connectToBroker({ groups }: Cluster): Promise<NatsConnection> {
  return connect({ servers: groups.broker[0].url, token: process.env.NATS_TOKEN, reconnect: false, timeout });
}

/** Throws after an error or a timeout. Touchstone then allows that the request may or may not have taken effect. */
async function request(nats: NatsConnection, endpoint: string, body: object = {}) {
  const reply = await nats.request(`ledger.${endpoint}`, JSON.stringify(body), { timeout });
  const { error, ...result } = reply.json<{ instance: string; error?: string }>();
  if (error !== undefined) throw new Error(error);
  return result;
}

const adapter: Adapter<NatsConnection> = {
  // The queue group chooses the instance, so every client connects to the broker.
  open: (_member, cluster) => connectToBroker(cluster),
  close: (nats) => nats.close(),

  async invoke(nats, { type, ...body }, _cluster, route) {
    const { instance, ...result } = await request(nats, type, body);
    route.asks(instance); // Reports then name the instance that has answered.
    return result;
  },

  async recovered(cluster) {
    const nats = await connectToBroker(cluster);
    try {
      for (const { name } of cluster.members) await request(nats, `health.${name}`);
    } finally {
      await nats.close();
    }
  },
};

export default adapter;
