// Correct: a serializable transaction is repeated after a serialization failure.
const { isSerializationFailure, serve, transact } = require('../framework.cjs');

const MAX_ATTEMPTS = 5;

async function deposit(query, amount) {
  const [{ balance }] = await query('SELECT balance FROM accounts WHERE id = 1');
  await query('UPDATE accounts SET balance = $1 WHERE id = 1', balance + amount);
  return [200, { balance: balance + amount }];
}

serve({
  async 'POST /deposit'({ amount }) {
    for (let attempt = 1; ; attempt++) {
      try {
        return await transact((query) => deposit(query, amount), 'SERIALIZABLE');
      } catch (error) {
        if (!isSerializationFailure(error) || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  },
});
