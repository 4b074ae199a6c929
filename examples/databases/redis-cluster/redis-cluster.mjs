import Redis from 'ioredis';

const SLOTS = 16384;
/** Each shard holds a part of the set. These keys hash to the first, second and last third of the slots. */
const KEYS = { g1: 'b', g2: 'c', g3: 'a' };

async function connect({ host, ports }) {
  // The driver must not reconnect or repeat a command by itself.
  const options = { lazyConnect: true, retryStrategy: null, enableOfflineQueue: false, enableReadyCheck: false };
  const redis = new Redis({ host, port: ports.client, commandTimeout: 1000, protocol: 2, ...options });
  await redis.on('error', () => {}).connect();
  return redis;
}

async function ask(member, ...command) {
  const redis = await connect(member);
  return redis.call(...command).finally(() => redis.disconnect());
}

export default {
  async open(member, { shards }) {
    const shard = Object.keys(shards).find((name) => shards[name].some((one) => one.name === member.name));
    return { redis: await connect(member), key: KEYS[shard] };
  },
  close: ({ redis }) => redis.disconnect(),

  async invoke({ redis, key }, { type, element }, { config, shards }) {
    if (type === 'read') {
      // Only the primary of each shard answers.
      const readPart = (shard) => Promise.any(shards[shard].map((member) => ask(member, 'SMEMBERS', KEYS[shard])));
      return { value: (await Promise.all(Object.keys(shards).map(readPart))).flat().map(Number) };
    }
    try {
      await redis.sadd(key, element);
    } catch (error) {
      if (/^(MOVED|CLUSTERDOWN)/.test(error.message)) return { error: 'failed', text: 'this is not a working primary' };
      throw error;
    }
    if (config.wait && (await redis.wait(1, 300)) < 1) return { error: 'unknown', text: 'not on the replica' };
  },

  async prepare({ members: [first, ...others], shards }) {
    for (const { host, ports } of others) await ask(first, 'CLUSTER', 'MEET', host, ports.client, ports.bus);
    for (const [i, [primary, replica]] of Object.values(shards).entries()) {
      const [from, to] = [i, i + 1].map((third) => Math.floor((third * SLOTS) / 3));
      if (/myself.* connected$/m.test(await ask(primary, 'CLUSTER', 'NODES')))
        await ask(primary, 'CLUSTER', 'ADDSLOTSRANGE', from, to - 1);
      if ((await ask(replica, 'ROLE'))[0] === 'master')
        await ask(replica, 'CLUSTER', 'REPLICATE', await ask(primary, 'CLUSTER', 'MYID'));
    }
  },

  async recovered({ members }) {
    for (const member of members)
      if (!(await ask(member, 'CLUSTER', 'INFO')).includes('cluster_state:ok'))
        throw new Error(`${member.name} is down`);
    const roles = await Promise.all(members.map((member) => ask(member, 'ROLE')));
    if (roles.filter((role) => role[3] === 'connected').length < 3) throw new Error('a replica is not connected');
  },

  // An isolated primary still calls itself one, but its successor has a higher epoch.
  async leader(_cluster, { members }) {
    const views = await Promise.all(members.map((member) => ask(member, 'CLUSTER', 'NODES').catch(() => '')));
    const epochs = views.map((view) => Number(/myself,master - \d+ \d+ (\d+)/.exec(view)?.[1] ?? -1));
    return members.find((_, i) => epochs[i] === Math.max(0, ...epochs));
  },
};
