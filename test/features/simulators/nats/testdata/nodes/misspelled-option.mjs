// Only: nats
// Refused: passes connect() the option "password"
// Fails: exited unexpectedly
import { connect, LOGIN, serve } from '../nats-kit.mjs';

await serve(await connect({ pass: undefined, password: LOGIN.pass }));
