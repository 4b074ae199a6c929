import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { SKIP_CONFIRMATION } from './bugs';
import { connectToBroker, inTransaction } from './connections';
import { audit, type Order, placeOrder } from './shop';

const ROUTES: Record<string, (request: IncomingMessage) => Promise<object>> = {
  'POST /orders': async (request) =>
    placeOrder((await json(request)) as Order, request.headersDistinct['idempotency-key']?.[0]),
  'GET /audit': audit,
};

createServer(async (request, response) => {
  const route = ROUTES[`${request.method} ${request.url}`];
  if (route === undefined) return response.writeHead(404).end();
  try {
    return response.end(JSON.stringify(await route(request)));
  } catch (error) {
    return response.writeHead(503).end(String(error));
  }
}).listen(Number(process.env.PORT), process.env.HOST ?? '127.0.0.1');

/** Orders leave the outbox only when the worker has confirmed them, so it gets each one at least once. */
async function relayOutbox(): Promise<void> {
  const nats = await connectToBroker();
  for (;;) {
    await inTransaction(async (db) => {
      const batch = 'SELECT order_id FROM outbox LIMIT 100 FOR UPDATE SKIP LOCKED';
      const { rows } = await db.query(`DELETE FROM outbox WHERE order_id IN (${batch}) RETURNING order_id`);
      if (rows.length === 0) return;
      const event = JSON.stringify(rows.map((row) => row.order_id));
      if (SKIP_CONFIRMATION) nats.publish('orders.placed', event);
      else await nats.request('orders.placed', event, { timeout: 1000 });
    }).catch((error) => console.error(`outbox: ${error}`));
    await sleep(500);
  }
}

void relayOutbox();
