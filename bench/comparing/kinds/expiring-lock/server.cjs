// Bug: the lock expires after one second, so a slow holder overwrites the deposit of the next one.
// Fix: the write succeeds only if the balance is still the one that was read.
const { connectRedis, FIXED, query, serve, withLock } = require('../framework.cjs');

const redis = connectRedis();

async function deposit(amount) {
  const [{ balance }] = await query('SELECT balance FROM accounts WHERE id = 1');
  const updated = FIXED
    ? await query(
        'UPDATE accounts SET balance = $1 WHERE id = 1 AND balance = $2 RETURNING balance',
        balance + amount,
        balance,
      )
    : await query('UPDATE accounts SET balance = $1 WHERE id = 1 RETURNING balance', balance + amount);
  return updated.length > 0 ? [200, updated[0]] : [409, { error: 'try again' }];
}

serve({
  'POST /deposit': ({ amount }) => withLock(redis, { key: 'lock:account:1', ttlMs: 1000 }, () => deposit(amount)),
});
