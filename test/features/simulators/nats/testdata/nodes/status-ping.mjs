// Refused: pingInterval
import { connect, isVersion2, serve } from '../nats-kit.mjs';

const nc = await connect({ pingInterval: 100 });
for await (const { type } of nc.status()) if (type === (isVersion2 ? 'pingTimer' : 'ping')) break;
await serve(nc);
