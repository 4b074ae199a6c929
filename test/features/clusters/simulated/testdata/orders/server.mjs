// Plays the API if it is given the address of the database, and otherwise the database.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { call } from './call.mjs';

const [host, port, bug, database] = process.argv.slice(2);
const orders = new Map();
let count = 0;

function serve(order) {
  if (database)
    return call(database, order && { ...order, key: bug === 'api' ? undefined : (order.key ?? `api-${++count}`) });
  if (order) orders.set(order.key ?? `db-${++count}`, order.element);
  return order ?? [...orders.values()];
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await serve(request.method === 'POST' ? await json(request) : undefined)));
  } catch {
    response.writeHead(503).end();
  }
}).listen(port, host);
