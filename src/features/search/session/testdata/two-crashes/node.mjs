// Two unrelated crashes. The one in `split` is frequent.
import { createInterface } from 'node:readline';

const HAS_SECOND_BUG = false;

const handlers = {
  init() {},
  split({ size }) {
    if (size <= 3) throw new RangeError('page is too small to split');
  },
  merge({ size }) {
    if (HAS_SECOND_BUG && size === 40) throw new TypeError('sibling page is missing');
  },
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  handlers[body.type](body);
  console.log(JSON.stringify({ kind: 'assert', name: 'serves', ok: true }));
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id } }));
});
