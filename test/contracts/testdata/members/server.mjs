// A set, or with accounts a bank, over HTTP: server.mjs HOST PORT [MODE [ARGUMENT]].
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, mode, argument] = process.argv.slice(2);
const isRestarted = existsSync('set');
const balances = { a1: 20, a2: 20, a3: 20, a4: 20, a5: 20 };
let requests = 0;
appendFileSync('set', '');

function apply({ type, element, account, from, to, amount }) {
  if (type === 'add') return appendFileSync('set', mode === 'forgetful' ? '' : `,${element}`);
  if (type === 'read') return { value: JSON.parse(`[${readFileSync('set', 'utf8').slice(1)}]`) };
  if (type === 'balance') return { balance: balances[account] };
  if (balances[from] < amount) return { result: 'refused' };
  balances[from] -= amount;
  if (mode === 'half-transfer') return { error: 'unknown' };
  balances[to] += amount;
  return { result: 'applied' };
}

const server = createServer(({ headers }, response) => {
  if (mode === 'mute-after-restart' && isRestarted) return;
  const isLoading = mode === 'loading' && ++requests < 4;
  response.end(JSON.stringify(isLoading ? { error: 'failed' } : (apply(JSON.parse(headers.request)) ?? {})));
});
// This throws, and so ends the server, unless the other one listens already.
if (mode === 'needs') await fetch(`http://${argument}`, { headers: { request: '{"type":"read"}' } });
if (mode === 'stuck-after-restart' && isRestarted) setInterval(() => {}, 1000);
else setTimeout(() => server.listen(port, host), mode === 'slow' ? 700 : 0);
