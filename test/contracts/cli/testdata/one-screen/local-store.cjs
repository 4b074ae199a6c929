// A lin-kv node that replicates nothing, and answers so slowly that operations overlap.
const values = new Map();

function apply({ type, key, value, from, to }) {
  if (type === 'read') return values.has(key) ? { value: values.get(key) } : { type: 'error', code: 20 };
  if (type === 'cas' && values.get(key) !== from) return { type: 'error', code: 22 };
  if (type !== 'init') values.set(key, value ?? to);
  return {};
}

require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...apply(body) };
    setTimeout(() => console.log(JSON.stringify({ src: dest, dest: src, body: reply })), 10);
  });
