import Redis from 'ioredis';

const TEMPORARILY_UNAVAILABLE = 11;

async function open({ host, ports }) {
  // The driver must not reconnect or repeat a command by itself.
  const options = { lazyConnect: true, retryStrategy: null, enableOfflineQueue: false, protocol: 2 };
  const redis = new Redis({ host, port: ports.client, commandTimeout: 2000, ...options });
  await redis.on('error', () => {}).connect();
  return redis;
}

async function ask(member, ...command) {
  const redis = await open(member);
  return redis.call(...command).finally(() => redis.disconnect());
}

export default {
  open,
  close: (redis) => redis.disconnect(),

  async invoke(redis, { type, element }, { config, members }) {
    if (type === 'read') return { value: (await redis.smembers('set')).map(Number) };
    try {
      await redis.sadd('set', element);
    } catch (error) {
      if (error.message.startsWith('READONLY')) return { error: TEMPORARILY_UNAVAILABLE, text: 'this is a replica' };
      throw error;
    }
    const replicas = members.length - 1;
    if (config.wait && (await redis.wait(replicas, 300)) < replicas) throw new Error('not on every replica');
  },

  async recovered({ members, groups }) {
    const roles = await Promise.all(members.map((member) => ask(member, 'ROLE')));
    if (roles.filter((role) => role[3] === 'connected').length < members.length - 1)
      throw new Error('a replica is not connected');
    for (const sentinel of groups.sentinel) {
      const [replicas, sentinels] = await Promise.all(
        ['replicas', 'sentinels'].map((kind) => ask(sentinel, 'SENTINEL', kind, 'db')),
      );
      if (replicas.length < members.length - 1 || sentinels.length < groups.sentinel.length - 1)
        throw new Error(`${sentinel.name} has not found all members`);
    }
  },

  // An isolated primary still calls itself one, and so does an isolated sentinel. A majority of them decides.
  async leader({ members, groups }) {
    const votes = {};
    const address = await Promise.any(
      groups.sentinel.map(async (one) => {
        const named = (await ask(one, 'SENTINEL', 'get-master-addr-by-name', 'db')).join(':');
        votes[named] = (votes[named] ?? 0) + 1;
        return 2 * votes[named] > groups.sentinel.length ? named : Promise.reject();
      }),
    );
    return members.find(({ host, ports }) => `${host}:${ports.client}` === address);
  },
};
