// The first node grants each aisle to one crane at a time.
module.exports = () => ({
  name: 'cranes',
  config: { bug: '', logs: false },
  operations: { lift: { args: { aisle: { oneOf: ['A', 'B'] } }, replyType: 'lifted' } },
  events: ['entered', 'cleared'],
  mutualExclusion: { enter: 'entered', leave: 'cleared', key: 'place.aisle', token: 'permit.turn' },
  checks: ['mutual-exclusion'],
  program(node, { bug, logs }) {
    const queues = { A: [], B: [] };
    const jobs = { A: [], B: [] };
    let turn = 0;
    const grant = (to, aisle) => node.send(to, { type: 'grant', aisle, turn: bug === 'old-token' ? 1 : ++turn });
    return {
      lift(request) {
        jobs[request.body.aisle].push(request);
        node.send('n1', { type: 'claim', aisle: request.body.aisle });
      },
      claim({ src, body: { aisle } }) {
        if (queues[aisle].push(src) === 1 || bug === 'overlap') grant(src, aisle);
      },
      grant({ body: { aisle, turn } }) {
        const place = bug === 'omits-field-once' && turn === 5 ? {} : { aisle };
        node.record('entered', { place, permit: { turn } });
        if (bug !== 'never-leaves') node.record('cleared', { place: { aisle } });
        if (logs) node.record('lifting', { turn });
        node.reply(jobs[aisle].shift(), { type: 'lifted' });
        node.send('n1', { type: 'free', aisle });
      },
      free({ body: { aisle } }) {
        queues[aisle].shift();
        if (queues[aisle].length > 0 && bug !== 'overlap') grant(queues[aisle][0], aisle);
      },
    };
  },
});
