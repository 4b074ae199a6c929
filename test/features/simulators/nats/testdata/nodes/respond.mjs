// Refused: publishes to a NATS reply subject
// Fails: Do not use NATS reply subjects
import { connect, reply, serve } from '../nats-kit.mjs';

const nc = await connect();
await serve(nc, (message) => {
  if (message.reply) message.respond();
  reply(nc, message);
});
