// A purchase reads the credit and writes it back. A top-up in between is lost, but one that is sent at once comes too late for that.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

const connect = () => new Redis(process.env.REDIS_URL).on('error', () => {});
const [shop, bank] = [connect(), connect()];
let latest = Promise.resolve();
const inTurn = (work) => (latest = latest.then(work, work));

async function handle({ type }) {
  if (type === 'read') return { credit: Number(await bank.get('credit')) };
  if (type === 'buy') await inTurn(async () => shop.set('credit', (await shop.get('credit')) - 1));
  else {
    await sleep(30);
    const add = () => bank.incrby('credit', 10);
    await (process.env.LOCKS === 'true' ? inTurn(add) : add());
  }
  return {};
}
createServer((request, response) =>
  json(request)
    .then(handle)
    .then(
      (body) => response.end(JSON.stringify(body)),
      () => response.writeHead(503).end(),
    ),
).listen(process.env.PORT);
