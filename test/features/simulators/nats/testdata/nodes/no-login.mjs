// Refused: does not log in
// Fails: exited unexpectedly
// Broken: The broker refused a login
import { client, LOGIN, serve } from '../nats-kit.mjs';

await serve(await client.connect({ servers: LOGIN.servers, reconnect: false }));
