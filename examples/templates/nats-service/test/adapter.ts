import { connect, type NatsConnection } from 'nats';
import type { Adapter, Cluster } from 'touchstone';

const timeout = 1500;

function connectToBroker({ groups }: Cluster): Promise<NatsConnection> {
  const [{ host, ports }] = groups.broker;
  return connect({ servers: `${host}:${ports.client}`, reconnect: false, timeout });
}

/** Throws after an error or a timeout. Touchstone then allows that the request may or may not have taken effect. */
async function request(nats: NatsConnection, subject: string, body: unknown = null) {
  const message = await nats.request(subject, JSON.stringify(body), { timeout });
  const reply = message.json<{ instance: string; guests?: number[]; error?: string }>();
  if (reply.error !== undefined) throw new Error(reply.error);
  return reply;
}

const adapter: Adapter<NatsConnection> = {
  // The queue group chooses the instance, so every client connects to the broker.
  open: (_member, cluster) => connectToBroker(cluster),
  close: (nats) => nats.close(),

  async invoke(nats, { type, element }, _cluster, route) {
    const { instance, guests } = await request(nats, type === 'add' ? 'guests.add' : 'guests.list', element);
    route.asks(instance); // Reports then name the instance that has answered.
    return { value: guests };
  },

  async recovered(cluster) {
    const nats = await connectToBroker(cluster);
    try {
      for (const { name } of cluster.members) await request(nats, `guests.health.${name}`);
    } finally {
      await nats.close();
    }
  },
};

export default adapter;
