// Only: nats
// Refused: which is neither TOUCHSTONE_EVENTS nor
// Fails: tried to publish
import { connect, OUT, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.publish(`${OUT}.n1.x`, '{}');
await serve(nc);
