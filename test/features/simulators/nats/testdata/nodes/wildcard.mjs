// Only: @nats-io/transport-node
// Unsupported: which is not TOUCHSTONE_IN
import { connect, IN, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.subscribe(IN.replace(/\d+$/, '*'), { callback() {} });
await serve(nc);
