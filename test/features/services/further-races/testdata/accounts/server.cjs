// Two accounts in memory, which answer 409 if funds are lacking. FLAW selects a bug, or a habit that a correct service may have.

const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');

const { FLAW } = process.env;
const [host, port] = process.argv.slice(2);
const balances = { ann: 5, bob: 5 };
const statuses = new Map();
let updates = 0;

function change(account, amount) {
  if (FLAW === 'locked' && ++updates > 5 && account === 'ann') return 409;
  const sum = balances[account] + amount;
  if (sum < 0) return 409;
  balances[account] = sum;
  return 200;
}

createServer(async (request, response) => {
  const { account, amount, tx } = request.method === 'POST' ? await json(request) : {};
  const isNew = account !== undefined && (!statuses.has(tx) || FLAW === 'forgets');
  const status = isNew ? change(account, request.url === '/in' ? amount : -amount) : (statuses.get(tx) ?? 200);
  if (isNew) statuses.set(tx, status);
  if (isNew && FLAW === 'refuses duplicates') statuses.set(tx, 409);
  const body = account === undefined ? { balances } : {};
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(Number(port), host);
