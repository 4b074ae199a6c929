import { createInterface } from 'node:readline';

let total = 0,
  bits;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = (fields) =>
    console.log(
      JSON.stringify({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields } }),
    );
  if (body.type === 'init') bits = body.config.bits;
  else if (body.type === 'total') return reply({ value: total });
  else if (body.type !== 'hit') return reply({ type: 'error', code: 10 });
  else if (!Number.isInteger(body.n)) return reply({ type: 'error', code: 12 });
  else total = bits === 32 ? (total + body.n) | 0 : total + body.n;
  reply({});
});
