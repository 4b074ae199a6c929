import Redis from 'ioredis';

const CAS = `
  local value = redis.call('GET', KEYS[1])
  if not value then return 20 end
  if value ~= ARGV[1] then return 22 end
  redis.call('SET', KEYS[1], ARGV[2])`;

export default {
  async open({ host, ports }) {
    const redis = new Redis(ports.client, host, { lazyConnect: true, retryStrategy: null }).on('error', () => {});
    await redis.connect();
    return redis;
  },
  async invoke(redis, { type, key, value, from, to }) {
    if (type === 'write') return void (await redis.set(key, value));
    if (type === 'cas') return { error: (await redis.eval(CAS, 1, key, from, to)) ?? undefined };
    const stored = await redis.get(key);
    return stored === null ? { error: 20 } : { value: Number(stored) };
  },
  close: (redis) => redis.disconnect(),
};
