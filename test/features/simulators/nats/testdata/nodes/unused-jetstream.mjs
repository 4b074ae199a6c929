// Only: nats
// Unsupported: uses "jetstream" of a NATS connection
import { connect, serve } from '../nats-kit.mjs';

const nc = await connect();
nc.jetstream();
await serve(nc);
