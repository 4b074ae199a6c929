import { createServer } from 'node:http';
import { connect } from 'nats';

const nats = await connect({ servers: process.env.NATS_URL, token: process.env.NATS_TOKEN });
const seen = [];
nats.subscribe('likes.counted', { callback: (_, message) => seen.push(Number(message.string())) });
createServer((request, response) => {
  if (request.method === 'POST') nats.publish('likes.added', request.url.slice(1));
  response.end(JSON.stringify({ seen }));
}).listen(process.env.PORT);
