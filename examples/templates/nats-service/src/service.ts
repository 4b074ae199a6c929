import { connect, type Msg } from '@nats-io/transport-node';
import { openBook, type Transfer } from './book';
import { followAnnouncements, startAnnouncing } from './feed';
import { openBucket } from './store';

/** `INSTANCE` must be unique, and the same after a restart. */
const { NATS_URL = 'localhost:4222', NATS_TOKEN, INSTANCE = 'default', OPENING_BALANCES = '{}' } = process.env;

/** Answers the requests to an endpoint, one at a time. */
async function serve<Body>(requests: AsyncIterable<Msg>, handle: (body: Body) => Promise<object>) {
  for await (const request of requests) {
    try {
      request.respond(JSON.stringify({ ...(await handle(request.json<Body>())), instance: INSTANCE }));
    } catch (error) {
      request.respond(JSON.stringify({ error: String(error) }));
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
  const subscribe = (endpoint: string) => nats.subscribe(`ledger.${endpoint}`, { queue: 'ledger' });
  await Promise.all([
    followAnnouncements(nats),
    serve(subscribe('transfer'), async (transfer: Transfer) => {
      const result = await book.transfer(transfer);
      if (result === 'applied') announce(transfer);
      return { result };
    }),
    serve(subscribe('balance'), async ({ account }: { account: string }) => ({
      balance: await book.balance(account),
    })),
    serve(subscribe('read'), async () => ({ balances: await book.read() })),
    serve(subscribe(`health.${INSTANCE}`), book.read),
  ]);
}

void main();
