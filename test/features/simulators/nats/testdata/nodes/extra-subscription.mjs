// Refused: subscribes to "cluster.heartbeat"
// Fails: tried to subscribe to "cluster.heartbeat"
import { connect, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.subscribe('cluster.heartbeat', { callback() {} });
await serve(nc);
