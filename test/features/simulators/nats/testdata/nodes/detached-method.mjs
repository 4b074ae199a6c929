// Only: @nats-io/transport-node
// Refused: calls "subscribe" of a NATS connection without its object
// Fails: exited unexpectedly
import { connect, IN } from '../nats-kit.mjs';

const { subscribe } = await connect();
subscribe(IN);
