// Only: @nats-io/transport-node
// Unsupported: connects to an address other than TOUCHSTONE_NATS_URL
import { connect, LOGIN, serve } from '../nats-kit.mjs';

await serve(await connect({ servers: LOGIN.servers.replace('nats:', 'ws:') }));
