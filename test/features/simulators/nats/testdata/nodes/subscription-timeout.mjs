import assert from 'node:assert/strict';
import { connect, IN, reply, serve } from '../nats-kit.mjs';

const nc = await connect();
let hasWaited = false;
await serve(nc, async (message) => {
  // Nothing is sent to a node before its reply to `init`, except `init` again after a much longer time.
  if (!hasWaited) await assert.rejects(Array.fromAsync(nc.subscribe(IN, { timeout: 1, max: 1 })), /timeout/i);
  hasWaited = true;
  reply(nc, message);
});
