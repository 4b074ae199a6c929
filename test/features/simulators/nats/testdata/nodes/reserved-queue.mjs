// Only: nats
// Unsupported: passes subscribe() the option "queue" with an unusual value
import { connect, IN, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.subscribe(IN, { queue: '_sys_', callback() {} });
await serve(nc);
