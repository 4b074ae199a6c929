import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type KV, type Msg, type NatsConnection, type NatsError, type Subscription } from 'nats';

/** The bug: an instance overwrites what another has written since its own read. */
const SKIP_REVISION_CHECK = false;

const { NATS_URL = 'localhost:4222', INSTANCE = 'default' } = process.env;
const KEY = 'guests';
const WRONG_LAST_SEQUENCE = 10071;
const RETRY_MS = 200;

async function readGuests(bucket: KV): Promise<{ guests: number[]; revision: number }> {
  const entry = await bucket.get(KEY);
  return { guests: entry?.json<number[]>() ?? [], revision: entry?.revision ?? 0 };
}

async function addGuest(bucket: KV, guest: number): Promise<object> {
  for (;;) {
    const { guests, revision } = await readGuests(bucket);
    if (guests.includes(guest)) return {};
    try {
      await bucket.put(KEY, JSON.stringify([...guests, guest]), SKIP_REVISION_CHECK ? {} : { previousSeq: revision });
      return {};
    } catch (error) {
      if ((error as NatsError).api_error?.err_code !== WRONG_LAST_SEQUENCE) throw error;
    }
  }
}

/** Waits for the broker, which may be down when the service starts. */
async function openBucket(nats: NatsConnection): Promise<KV> {
  for (;;) {
    try {
      return await nats.jetstream({ timeout: 1000 }).views.kv('party', { history: 8, allow_direct: false });
    } catch (error) {
      console.error(`cannot open the bucket: ${error}`);
      await sleep(RETRY_MS);
    }
  }
}

/** Answers the requests of a subscription, one at a time. */
async function serve(requests: Subscription, handle: (request: Msg) => Promise<object>): Promise<void> {
  for await (const request of requests) {
    const reply = await handle(request).catch((error) => ({ error: String(error) }));
    request.respond(JSON.stringify({ ...reply, instance: INSTANCE }));
  }
}

async function main(): Promise<void> {
  const nats = await connect({
    servers: NATS_URL,
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: RETRY_MS,
  });
  const bucket = await openBucket(nats);
  const group = { queue: 'guest-list' };
  console.log(`${INSTANCE} is ready`);
  await Promise.all([
    serve(nats.subscribe('guests.add', group), async (request) => addGuest(bucket, request.json<number>())),
    serve(nats.subscribe('guests.list', group), () => readGuests(bucket)),
    serve(nats.subscribe(`guests.health.${INSTANCE}`), () => readGuests(bucket)),
  ]);
}

void main();
