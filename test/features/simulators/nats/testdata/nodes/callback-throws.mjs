// Only: @nats-io/transport-node
import { connect, IN, reply } from '../nats-kit.mjs';

const nc = await connect();
function callback(_error, message) {
  reply(nc, message);
  throw new Error('logged and ignored');
}
nc.subscribe(IN, { callback });
nc.subscribe(IN, { callback: () => Promise.reject(new Error('likewise')) });
