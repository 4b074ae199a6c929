// Bug: two users can both get a confirmation for one seat.
// Fix: the update takes the seat only if it is still free.
const { FIXED, query, serve } = require('../framework.cjs');

async function takeSeat(seat, name) {
  const [{ holder }] = await query('SELECT holder FROM seats WHERE id = $1', seat);
  if (holder) return false;
  await query('UPDATE seats SET holder = $2 WHERE id = $1', seat, name);
  return true;
}

async function takeSeatFixed(seat, name) {
  const taken = await query('UPDATE seats SET holder = $2 WHERE id = $1 AND holder IS NULL RETURNING id', seat, name);
  return taken.length > 0;
}

serve({
  async 'POST /login'({ user }) {
    const [session] = await query('INSERT INTO sessions (name) VALUES ($1) RETURNING token', user);
    return [200, session];
  },
  async 'POST /reserve'({ seat }, { authorization }) {
    const [user] = await query('SELECT name FROM sessions WHERE token = $1', authorization);
    if (!user) return [401];
    const isTaken = await (FIXED ? takeSeatFixed : takeSeat)(seat, user.name);
    return isTaken ? [200, { seat, holder: user.name }] : [409, { error: 'taken' }];
  },
});
