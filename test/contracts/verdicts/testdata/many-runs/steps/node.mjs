// A correct counter.
import { createInterface } from 'node:readline';

let value = 0;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'bump') value++;
  if (body.type === 'reset') value = 0;
  const isKnown = ['init', 'bump', 'reset'].includes(body.type);
  const fields = isKnown ? body.type !== 'init' && { value } : { type: 'error', code: 10 };
  console.log(
    JSON.stringify({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields } }),
  );
});
