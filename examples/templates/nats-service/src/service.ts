import { connect, type ServiceMsg } from 'nats';
import { openBook, type Transfer } from './book';
import { followAnnouncements, startAnnouncing } from './feed';
import { openBucket } from './store';

/** `INSTANCE` must be unique, and the same after a restart. */
const { NATS_URL = 'localhost:4222', NATS_TOKEN, INSTANCE = 'default', OPENING_BALANCES = '{}' } = process.env;

/** Answers the requests to an endpoint, one at a time. */
async function serve<Body>(requests: AsyncIterable<ServiceMsg>, handle: (body: Body) => Promise<object>) {
  for await (const request of requests) {
    try {
      request.respond(JSON.stringify({ ...(await handle(request.json<Body>())), instance: INSTANCE }));
    } catch (error) {
      request.respondError(500, String(error));
    }
  }
}

async function main(): Promise<void> {
  const nats = await connect({
    servers: NATS_URL,
    token: NATS_TOKEN,
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 200,
  });
  const bucket = await openBucket(nats);
  const book = openBook(bucket, JSON.parse(OPENING_BALANCES));
  const announce = startAnnouncing(nats, bucket, INSTANCE);
  const ledger = (await nats.services.add({ name: 'ledger', version: '1.0.0' })).addGroup('ledger');
  await Promise.all([
    followAnnouncements(nats),
    serve(ledger.addEndpoint('transfer'), async (transfer: Transfer) => {
      const result = await book.transfer(transfer);
      if (result === 'applied') announce(transfer);
      return { result };
    }),
    serve(ledger.addEndpoint('balance'), async ({ account }: { account: string }) => ({
      balance: await book.balance(account),
    })),
    serve(ledger.addEndpoint('read'), async () => ({ balances: await book.read() })),
    serve(ledger.addGroup('health').addEndpoint(INSTANCE), book.read),
  ]);
}

void main();
