// A map whose nodes share one copy, so it is linearizable whatever they decline. A design says which requests get config.reply.
const entries = new Map();

const DESIGNS = {
  // Correct.
  followers: ({ id }) => id !== 'n1',
  'read replicas': ({ id, isRead }) => id !== 'n1' && !isRead,
  chain: ({ id, isRead }) => id !== (isRead ? 'n3' : 'n1'),
  'shards and a spare': ({ id, key }) => id !== `n${1 + (key % 2)}`,
  'every tenth read': ({ isRead, reads }) => isRead && reads % 10 === 0,
  'bursts of reads': ({ isRead, reads }) => isRead && reads % 16 > 10,
  'every second request': ({ count }) => count % 2 === 0,
  'every third request': ({ count }) => count % 3 === 0,
  'n2 sells out': ({ id, isRead, count }) => id === 'n2' && !isRead && count > 9,
  'all sell out': ({ isRead, count }) => !isRead && count > 9,
  // Faulty.
  'n2 never serves': ({ id }) => id === 'n2',
  'n2 stops': ({ id, count }) => id === 'n2' && count > 4,
  'all stop': ({ count }) => count > 30,
  'values vanish': ({ isRead, entry }) => isRead && entry !== undefined && ++entry.reads > 2,
  'values flicker': ({ isRead, entry }) => isRead && (entry === undefined || ++entry.reads === 2),
  'declined writes apply': ({ isRead, count, store }) => !isRead && count % 3 === 0 && store(),
};

module.exports = {
  name: 'declining-store',
  config: { design: '', reply: '' },
  operations: {
    read: { args: { key: { int: [0, 3] } }, weight: 2 },
    write: { args: { key: { int: [0, 3] }, value: 'unique' } },
  },
  checks: [{ linearizability: { model: 'register' } }],
  program(node, config) {
    entries.clear();
    let [count, reads] = [0, 0];
    function serve(request) {
      const { type, key, value } = request.body;
      const [isRead, entry, store] = [type === 'read', entries.get(key), () => entries.set(key, { value, reads: 0 })];
      count++;
      if (isRead) reads++;
      if (DESIGNS[config.design]({ id: node.id, key, isRead, count, reads, entry, store }))
        return node.reply(request, { type: `${type}_ok`, ...JSON.parse(config.reply) });
      if (!isRead) store();
      node.reply(request, { type: `${type}_ok`, ...(isRead && { value: entry?.value ?? null }) });
    }
    return { read: serve, write: serve };
  },
};
