// One node with one register. While it warms its cache, it answers "temporarily unavailable".
import { createInterface } from 'node:readline';

let notice = null;
let isWarm = false;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = (fields) =>
    console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }));
  if (body.type === 'init') {
    setTimeout(() => (isWarm = true), body.config.warmingMs);
    return reply({ type: 'init_ok' });
  }
  if (!isWarm) return reply({ type: 'error', code: 11, text: 'still warming up' });
  if (body.type === 'glance') return reply({ type: 'glance_ok', notice });
  if (body.type !== 'pin') return reply({ type: 'error', code: 10 });
  if (body.notice === undefined) return reply({ type: 'error', code: 12 });
  notice = body.notice;
  reply({ type: 'pin_ok' });
});
