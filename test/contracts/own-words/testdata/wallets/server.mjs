// A ledger behind HTTP. With the bug, a payment takes two steps, and a statement may fall between them.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const book = { ann: 20, bob: 20, cy: 20 };
let revision = 0;

createServer(async (request, response) => {
  const url = new URL(request.url, 'http://localhost');
  const reply = (status, body) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  const [, , name] = url.pathname.split('/');
  if (url.pathname === '/wallets')
    return reply(
      200,
      Object.entries(book).map(([id, cents]) => ({ id, cents })),
    );
  if (request.method === 'GET') return reply(200, { funds: { cents: book[name] }, revision });
  const { payee, money } = JSON.parse(await text(request));
  if (book[name] < money.cents) return reply(409, { status: 'short' });
  book[name] -= money.cents;
  if (process.env.BUG === 'true') await setTimeout(5);
  book[payee] += money.cents;
  reply(201, { status: 'booked', revision: ++revision });
}).listen(process.env.PORT, process.env.HOST);
