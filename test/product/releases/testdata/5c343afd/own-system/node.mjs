import { createInterface } from 'node:readline';

const values = new Map();

function handle({ type, key, value }) {
  if (type === 'put') values.set(key, value);
  if (type !== 'get') return { type: `${type}_ok` };
  return values.has(key) ? { type: 'get_ok', value: values.get(key) } : { type: 'error', code: 20 };
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...handle(body), in_reply_to: body.msg_id } }));
});
