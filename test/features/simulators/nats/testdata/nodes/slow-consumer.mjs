// Only: @nats-io/transport-node
// Unsupported: passes subscribe() the option "slow"
import { connect, IN, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.subscribe(IN, { slow: 1 });
await serve(nc);
