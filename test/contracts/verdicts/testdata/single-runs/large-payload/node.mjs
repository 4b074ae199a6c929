import { serve } from 'touchstone/node';

serve((node, { mb }) => ({
  put(r) {
    node.send(node.peers[0], { type: 'copy', blob: 'x'.repeat(mb * 2 ** 20) });
    node.record('assert', { name: 'a', ok: true });
    node.reply(r, { type: 'put_ok' });
  },
  copy() {},
}));
