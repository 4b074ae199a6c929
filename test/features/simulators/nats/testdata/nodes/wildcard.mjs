// Only: @nats-io/transport-node
// Refused: which is not TOUCHSTONE_IN
// Fails: tried to subscribe
import { connect, IN, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.subscribe(IN.replace(/\d+$/, '*'), { callback() {} });
await serve(nc);
