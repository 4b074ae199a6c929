import { answer, connect, OUT, serve } from '../nats-kit.mjs';

const nc = await connect();
const event = `. - - ${JSON.stringify({ kind: 'reached', name: 'x', pad: 'x'.repeat(400_000) })}\n`;
// A node that publishes a batch receives arrays.
await serve(nc, (message) => {
  const replies = [message.json()].flat().map((each) => `${each.src} - - ${answer(JSON.stringify(each))}\n`);
  nc.publish(`${OUT}._batch`, replies.join('') + event.repeat(3));
});
