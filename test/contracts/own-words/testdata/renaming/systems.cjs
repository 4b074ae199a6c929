// Four systems in the checks' own words. Each has a bug that `config: {bug: true}` turns on.

/** n1 executes every request. With the bug, the others answer reads from a copy that lags. */
function replicate(node, bug, reads, execute) {
  const serve = (request) => {
    const { msg_id: _, ...command } = request.body;
    if (node.id !== 'n1' && !(bug && reads.includes(command.type)))
      return node.send('n1', command, ({ body: { msg_id: _id, in_reply_to: _to, ...reply } }) =>
        node.reply(request, reply),
      );
    node.reply(request, { type: `${command.type}_ok`, ...execute(command) });
    if (node.id !== 'n1' || reads.includes(command.type)) return;
    for (const peer of node.peers) node.after(30, () => node.send(peer, { type: 'copy', command }));
  };
  return { serve, copy: ({ body }) => execute(body.command) };
}

const ledger = {
  accounts: { ann: 20, bob: 20, cy: 20 },
  operations: { transfer: {}, post: {}, deposit: {}, withdraw: {}, balance: {}, balances: {} },
  messages: { copy: {} },
  finalRead: 'balances',
  checks: ['money-conservation', 'linearizability', 'serializability', 'read-your-writes'],
  program(node, { balances, bug }) {
    const book = { ...balances };
    const { serve, copy } = replicate(
      node,
      bug,
      ['balance', 'balances'],
      ({ type, from, to, account, amount, legs }) => {
        if (type === 'balance') return { balance: book[account] };
        if (type === 'balances') return { balances: { ...book } };
        if (type === 'deposit' || type === 'withdraw')
          legs = [{ account, change: type === 'deposit' ? amount : -amount }];
        legs ??= [
          { account: from, change: -amount },
          { account: to, change: amount },
        ];
        if (legs.some((leg) => book[leg.account] + leg.change < 0)) return { result: 'refused' };
        for (const leg of legs) book[leg.account] += leg.change;
        return { result: 'applied' };
      },
    );
    return { transfer: serve, post: serve, deposit: serve, withdraw: serve, balance: serve, balances: serve, copy };
  },
};

const store = {
  operations: { read: { args: { key: { int: [0, 1] } } }, write: { args: { key: { int: [0, 1] }, value: 'unique' } } },
  messages: { copy: {} },
  finalRead: 'read',
  checks: [{ linearizability: { model: 'register' } }, 'read-your-writes', 'monotonic-reads', 'causal-order'],
  program(node, { bug }) {
    const data = new Map();
    const { serve, copy } = replicate(node, bug, ['read'], ({ type, key, value }) => {
      if (type === 'read') return { value: data.get(key) ?? null };
      data.set(key, value);
      return {};
    });
    return { read: serve, write: serve, copy };
  },
};

/** Ricart and Agrawala's algorithm. With the bug, a node that waits grants every request. */
const lock = {
  operations: { work: {} },
  messages: { ask: {}, grant: {} },
  events: { want: {}, enter: {}, leave: {} },
  mutualExclusion: { request: 'want', enter: 'enter', leave: 'leave' },
  lamportClock: { ticks: ['want', 'enter', 'leave'] },
  checks: ['mutual-exclusion', 'lamport-clock'],
  program(node, { bug }) {
    const jobs = [];
    let [clock, requests, deferred, own] = [0, 0, [], undefined];
    const grant = (peer) => node.send(peer, { type: 'grant', clock: ++clock });
    function ask() {
      own = { clock: ++clock, missing: node.peers.length };
      node.record('want', { request: ++requests, clock });
      for (const peer of node.peers) node.send(peer, { type: 'ask', clock: ++clock, since: own.clock });
    }
    function leave() {
      node.record('leave', { request: requests, clock: ++clock });
      node.reply(jobs.shift(), { type: 'work_ok' });
      deferred.splice(0).forEach(grant);
      own = undefined;
      if (jobs.length > 0) ask();
    }
    return {
      work: (request) => jobs.push(request) === 1 && ask(),
      ask({ src, body }) {
        clock = Math.max(clock, body.clock) + 1;
        const isFirst = own && (own.clock < body.since || (own.clock === body.since && node.id < src));
        if (own?.missing === 0 || (isFirst && !bug)) deferred.push(src);
        else grant(src);
      },
      grant({ body }) {
        clock = Math.max(clock, body.clock) + 1;
        if (--own.missing > 0) return;
        node.record('enter', { request: requests, clock: ++clock });
        node.after(2, leave);
      },
    };
  },
};

/** Chandy and Lamport's algorithm. With the bug, channels are recorded as empty. */
const snapshots = {
  accounts: { perNode: 30 },
  operations: { send: { weight: 6 }, balance: {}, snapshot: {} },
  messages: { money: {}, marker: {} },
  events: { record: {}, channel: {} },
  transit: { message: 'money' },
  snapshots: { begin: 'snapshot', marker: 'marker', record: 'record', channel: 'channel' },
  finalRead: 'balance',
  checks: ['snapshot-consistency', 'money-conservation'],
  program(node, { balances, bug }) {
    let balance = balances[node.id];
    const open = new Map();
    function begin(snapshot) {
      if (open.has(snapshot)) return;
      open.set(snapshot, new Map(node.peers.map((peer) => [peer, 0])));
      node.record('record', { snapshot, balance });
      for (const peer of node.peers) node.send(peer, { type: 'marker', snapshot });
    }
    return {
      send(request) {
        const { tx, to, amount } = request.body;
        if (balance < amount) return node.reply(request, { type: 'send_ok', result: 'refused' });
        balance -= amount;
        node.send(to, { type: 'money', tx, amount });
        node.reply(request, { type: 'send_ok', result: 'applied' });
      },
      balance: (request) => node.reply(request, { type: 'balance_ok', balance }),
      snapshot(request) {
        begin(request.body.snapshot);
        node.reply(request, { type: 'snapshot_ok' });
      },
      money({ src, body: { amount } }) {
        balance += amount;
        for (const channels of bug ? [] : open.values())
          if (channels.has(src)) channels.set(src, channels.get(src) + amount);
      },
      marker({ src, body: { snapshot } }) {
        begin(snapshot);
        node.record('channel', { snapshot, from: src, amount: open.get(snapshot).get(src) });
        open.get(snapshot).delete(src);
      },
    };
  },
};

/** The fields of each operation, message and event that a check reads. */
const FIELDS = {
  transfer: ['tx', 'from', 'to', 'amount', 'result'],
  post: ['tx', 'legs', 'result'],
  deposit: ['tx', 'account', 'amount', 'result'],
  withdraw: ['tx', 'account', 'amount', 'result'],
  send: ['tx', 'to', 'amount', 'result'],
  balance: ['balance'],
  balances: ['balances'],
  snapshot: ['snapshot'],
  read: ['key', 'value'],
  write: ['key', 'value'],
  ask: ['clock'],
  grant: ['clock'],
  want: ['request', 'clock'],
  enter: ['request', 'clock'],
  leave: ['request', 'clock'],
  money: ['tx', 'amount'],
  marker: ['snapshot'],
  record: ['snapshot', 'balance'],
  channel: ['snapshot', 'from', 'amount'],
};

module.exports = { systems: { ledger, store, lock, snapshots }, FIELDS };
