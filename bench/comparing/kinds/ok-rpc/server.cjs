// Correct: it always returns 200, and a refusal has "ok: false".
const { connectRedis, serve } = require('../framework.cjs');

const SET_IF_UNCHANGED =
  "if (redis.call('GET', KEYS[1]) or '0') == ARGV[1] then return redis.call('SET', KEYS[1], ARGV[2]) end";
const redis = connectRedis();

serve({
  async 'POST /rpc/deposit'({ amount }) {
    const old = Number(await redis.get('balance'));
    const isSet = await redis.eval(SET_IF_UNCHANGED, 1, 'balance', old, old + amount);
    return [200, isSet ? { ok: true, balance: old + amount } : { ok: false, error: 'conflict' }];
  },
});
