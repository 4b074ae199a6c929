// The first node keeps the boards. Each node answers from its cache, unless the client has seen a later revision.
module.exports = () => ({
  name: 'boards',
  config: { bug: '' },
  session: 'meta.rev',
  operations: {
    pin: { means: 'write', rename: { key: 'board', value: 'card.note' } },
    peek: { means: 'read', rename: { key: 'board', value: 'card.note' } },
  },
  checks: ['read-your-writes'],
  program(node, { bug }) {
    const cards = {};
    const cache = {};
    let rev = 0;
    const forward = (request) => node.send('n1', { type: 'forward', request });
    return {
      pin: forward,
      peek(request) {
        const cached = cache[request.body.board];
        const isStale = bug !== 'ignores-token' && cached?.meta.rev < request.body.meta?.rev;
        if (cached === undefined || isStale) forward(request);
        else node.reply(request, cached);
      },
      forward({ src, body: { request } }) {
        const { type, board, card } = request.body;
        if (type === 'pin') cards[board] = card;
        const fields = type === 'pin' ? { meta: { rev: ++rev } } : { meta: { rev }, card: cards[board] ?? null };
        node.send(src, { type: 'done', request, reply: { type: `${type}_ok`, ...fields } });
      },
      done({ body: { request, reply } }) {
        if (reply.type === 'peek_ok') cache[request.body.board] = reply;
        node.reply(request, reply);
      },
    };
  },
});
