// Refused: shares its deliveries within a queue group
import assert from 'node:assert/strict';
import { connect, IN, reply } from '../nats-kit.mjs';

const nc = await connect();
const seen = new Set();
async function work() {
  for await (const message of nc.subscribe(IN, { queue: 'workers' })) {
    assert.ok(message.json().body.type === 'init' || !seen.has(message.string()));
    seen.add(message.string());
    reply(nc, message);
  }
}
await Promise.all([work(), work()]);
