// A correct subscriber that needs 5 s to start, as one does that first connects to its database.
import { connect } from 'nats';

await new Promise((resolve) => setTimeout(resolve, 5000));
const nats = await connect({ servers: process.env.NATS_URL, token: process.env.NATS_TOKEN });
nats.subscribe('likes.added', { callback: (_, message) => nats.publish('likes.counted', message.data) });
console.log('subscribed');
