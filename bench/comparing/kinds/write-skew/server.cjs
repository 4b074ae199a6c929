// Bug: under snapshot isolation, two doctors each see that the other is on call, and both leave.
// Fix: the transaction is serializable, and a serialization failure is a refusal.
const { FIXED, isSerializationFailure, serve, transact } = require('../framework.cjs');

async function leave(query, doctor) {
  const others = await query('SELECT id FROM doctors WHERE on_call AND id <> $1', doctor);
  if (others.length === 0) return [409, { error: 'nobody else is on call' }];
  await query('UPDATE doctors SET on_call = false WHERE id = $1', doctor);
  return [200];
}

serve({
  async 'POST /leave'({ doctor }) {
    try {
      return await transact((query) => leave(query, doctor), FIXED ? 'SERIALIZABLE' : 'REPEATABLE READ');
    } catch (error) {
      if (isSerializationFailure(error)) return [409, { error: 'try again' }];
      throw error;
    }
  },
});
