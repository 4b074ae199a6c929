// Only: @nats-io/transport-node
// Unsupported: calls "subscribe" of a NATS connection without its object
import { connect, IN } from '../nats-kit.mjs';

const { subscribe } = await connect();
subscribe(IN);
