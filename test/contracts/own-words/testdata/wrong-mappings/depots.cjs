// Depots send bikes to each other, and count them with concurrent Chandy-Lamport snapshots.
module.exports = () => ({
  name: 'depots',
  config: { bug: '' },
  accounts: { perNode: 400 },
  operations: { dispatch: { means: 'send' }, census: { means: 'snapshot' }, balance: {} },
  messages: { van: { rename: { amount: 'load.bikes' } }, flag: { rename: { snapshot: 'round' } } },
  events: { yard: { rename: { snapshot: 'round' } }, road: { rename: { snapshot: 'round' } } },
  transit: { message: 'van' },
  snapshots: { begin: 'census', marker: 'flag', record: 'yard', channel: 'road' },
  checks: ['snapshot-consistency'],
  program(node, { bug }) {
    const peers = ['n1', 'n2', 'n3'].filter((id) => id !== node.id);
    const rounds = {};
    let balance = 400;
    function begin(round) {
      if (round in rounds) return;
      rounds[round] = Object.fromEntries(peers.map((peer) => [peer, 0]));
      node.record('yard', { round, balance });
      for (const peer of peers) node.send(peer, { type: 'flag', round });
    }
    return {
      balance: (request) => node.reply(request, { type: 'balance_ok', balance }),
      dispatch(request) {
        balance -= request.body.amount;
        node.send(request.body.to, { type: 'van', load: { bikes: request.body.amount } });
        node.reply(request, { type: 'dispatch_ok' });
      },
      van({ src, body: { load } }) {
        balance += load.bikes;
        if (bug !== 'empty-channels') for (const roads of Object.values(rounds)) roads[src] += load.bikes;
      },
      census(request) {
        begin(request.body.snapshot);
        node.reply(request, { type: 'census_ok' });
      },
      flag({ src, body: { round } }) {
        begin(round);
        node.record('road', { round, from: src, amount: rounds[round][src] });
      },
    };
  },
});
