// One node with one setting.
import { createInterface } from 'node:readline';

let setting = null;
function change(value, reply) {
  setting = value;
  return reply;
}
const handlers = {
  init: () => ({}),
  dial: ({ value = null }) => change(value, {}),
  adjust: ({ from, to = null }) => (setting === from ? change(to, { ok: true }) : { ok: false }),
  reset: () => change(null, {}),
  display: () => ({ value: setting }),
};
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = Object.hasOwn(handlers, body.type)
    ? { type: `${body.type}_ok`, ...handlers[body.type](body) }
    : { type: 'error', code: 10 };
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }));
});
