// Only: nats
// Unsupported: passes connect() the option "password"
import { connect, LOGIN, serve } from '../nats-kit.mjs';

await serve(await connect({ pass: undefined, password: LOGIN.pass }));
