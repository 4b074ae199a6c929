// A rumor has two parts, which its receiver delivers together.
module.exports = () => ({
  name: 'rumors',
  config: { bug: '' },
  operations: { spread: { args: { to: 'otherNode', rumor: 'unique' } } },
  events: ['heard'],
  delivery: { order: 'fifo', messages: ['rumor'], deliver: 'heard', id: ['head.id'] },
  checks: ['causal-delivery'],
  program(node, { bug }) {
    return {
      spread(request) {
        const { to, rumor } = request.body;
        for (const part of [1, 2]) node.send(to, { type: 'rumor', head: { id: `${rumor}-${part}` }, part });
        node.reply(request, { type: 'spread_ok' });
      },
      rumor({ body: { head, part } }) {
        if (part === 1) return;
        const ids = [head.id.replace(/2$/, '1'), head.id];
        for (const id of bug === 'unordered' ? ids.reverse() : ids) node.record('heard', { head: { id } });
      },
    };
  },
});
