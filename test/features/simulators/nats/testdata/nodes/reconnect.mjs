// Refused: uses "reconnect" of a NATS connection
import { connect, serve } from '../nats-kit.mjs';

const nc = await connect({ reconnect: true, reconnectTimeWait: 1, reconnectJitter: 0 });
const changes = nc.status();
await nc.reconnect();
for await (const { type } of changes) if (type === 'reconnect') break;
await serve(nc);
