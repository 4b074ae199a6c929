// A correct store: it runs each transaction in one step.
import { createInterface } from 'node:readline';

const cells = new Map();
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = (fields) =>
    console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }));
  if (body.type === 'init') return reply({ type: 'init_ok' });
  if (body.type !== 'batch') return reply({ type: 'error', code: 10 });
  if (!Array.isArray(body.ops)) return reply({ type: 'error', code: 12 });
  const ops = body.ops.map(([f, key, value]) => {
    if (f === 'w') cells.set(key, value);
    return [f, key, cells.get(key) ?? null];
  });
  reply({ type: 'batch_ok', ops });
});
