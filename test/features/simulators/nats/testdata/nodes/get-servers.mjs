// Only: @nats-io/transport-node
// Unsupported: uses "getServers" of a NATS connection
import assert from 'node:assert/strict';
import { connect, serve } from '../nats-kit.mjs';

const nc = await connect();
assert.equal(nc.getServers().length, 1);
await serve(nc);
