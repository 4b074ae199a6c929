// Only: nats
// Fails: exited unexpectedly
import { connect, IN } from '../nats-kit.mjs';

(await connect()).subscribe(IN, { callback: () => Promise.reject(new Error('unhandled')) });
