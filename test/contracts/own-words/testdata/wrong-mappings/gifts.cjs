// The first node keeps the purses, and the others forward to it.
module.exports = () => ({
  name: 'gifts',
  config: { bug: '' },
  accounts: { elf: 5, orc: 5, imp: 30 },
  operations: {
    gift: {
      means: 'transfer',
      rename: { from: 'giver', to: 'taker', amount: 'gold', result: 'delivered' },
      results: { true: 'applied', false: 'refused' },
    },
    purse: { means: 'balance', rename: { account: 'player', balance: 'wallet.gold' } },
  },
  checks: ['money-conservation'],
  program(node, { bug, balances }) {
    const purses = { ...balances };
    function execute({ type, player, giver, taker, gold }) {
      if (type === 'purse') return { type: 'purse_ok', wallet: { gold: purses[player] } };
      if (purses[giver] < gold) return { type: 'gift_ok', delivered: false };
      purses[giver] -= gold;
      if (bug !== 'no-credit') purses[taker] += gold;
      return { type: 'gift_ok', delivered: true };
    }
    const forward = (request) => node.send('n1', { type: 'forward', request });
    return {
      gift: forward,
      purse: forward,
      forward: ({ src, body: { request } }) => node.send(src, { type: 'done', request, reply: execute(request.body) }),
      done: ({ body }) => node.reply(body.request, body.reply),
    };
  },
});
