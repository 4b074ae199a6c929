// Only: nats
// Refused: publishes more than the broker's max_payload
// Fails: exited unexpectedly
import { client, connect, EVENTS } from '../nats-kit.mjs';

const nc = await connect();
const headers = client.headers();
headers.set('Ts-Seq', '1');
nc.publish(EVENTS, new Uint8Array(nc.info.max_payload), { headers });
