// Bug: after a crash before the acknowledgment, the consumer applies the message again.
// Fix: it records the message's ID together with its effect, and skips a known ID.
const { connectRedis, FIXED, repeat } = require('../framework.cjs');

const APPLY_ONCE = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('INCRBY', KEYS[2], ARGV[2]) end";
const redis = connectRedis();

async function createGroup() {
  try {
    await redis.xgroup('CREATE', 'deposits', 'ledger', 0, 'MKSTREAM');
  } catch (error) {
    if (!error.message.startsWith('BUSYGROUP')) throw error;
  }
}

/** The position 0 selects the unacknowledged messages, and > waits for new ones. */
async function consume(position) {
  const [[, messages]] = await redis.xreadgroup(
    'GROUP',
    'ledger',
    'worker',
    'BLOCK',
    0,
    'STREAMS',
    'deposits',
    position,
  );
  for (const [id, [, amount]] of messages) {
    if (FIXED) await redis.eval(APPLY_ONCE, 2, 'applied', 'balance', id, amount);
    else await redis.incrby('balance', amount);
    await redis.xack('deposits', 'ledger', id);
  }
}

repeat(async () => {
  await createGroup();
  await consume('0');
  for (;;) await consume('>');
});
