// Optimistic transactions on sharded keys, as in Silo and FaRM: lock the writes, validate the reads, install.
import { serve } from 'touchstone/node';

serve((node, { bug }) => {
  const ids = [node.id, ...node.peers].sort();
  const owner = (key) => ids[Number(key) % ids.length] ?? ids[0];
  const rows = new Map(),
    txns = new Map();
  const row = (key) => rows.getOrInsert(key, { value: null, version: 0, lock: null });
  const ask = (key, body) =>
    new Promise((done) => node.send(owner(key), { ...body, key }, (reply) => done(reply.body)));
  const all = async (keys, body) => (await Promise.all([...keys].map((key) => ask(key, body(key))))).every((r) => r.ok);
  const inTxn = (handler) => (m) =>
    txns.has(m.body.txn)
      ? handler(m, txns.get(m.body.txn))
      : node.reply(m, { type: 'error', code: 20, text: 'no such transaction' });
  let count = 0;

  return {
    begin(m) {
      const txn = `${node.id}-${++count}`;
      txns.set(txn, { reads: new Map(), writes: new Map() });
      node.reply(m, { type: 'begin_ok', txn });
    },
    get: inTxn(async (m, { reads, writes }) => {
      const { key } = m.body;
      if (!writes.has(key) && !reads.has(key)) reads.set(key, await ask(key, { type: 'fetch' }));
      node.reply(m, { type: 'get_ok', value: writes.get(key) ?? reads.get(key).value });
    }),
    put: inTxn((m, { writes }) => {
      writes.set(m.body.key, m.body.value);
      node.reply(m, { type: 'put_ok' });
    }),
    commit: inTxn(async (m, { reads, writes }) => {
      const { txn } = m.body;
      txns.delete(txn);
      const toCheck = [...reads.keys()].filter((key) => bug !== 'no-read-validation' || writes.has(key));
      const ok =
        (await all(writes.keys(), () => ({ type: 'lock', txn }))) &&
        (await all(toCheck, (key) => ({ type: 'validate', txn, version: reads.get(key).version })));
      for (const [key, value] of writes)
        node.send(owner(key), ok ? { type: 'install', txn, key, value } : { type: 'unlock', txn, key });
      node.reply(m, ok ? { type: 'commit_ok' } : { type: 'error', code: 30, text: 'conflict' });
    }),

    fetch: (m) => node.reply(m, { type: 'fetch_ok', value: row(m.body.key).value, version: row(m.body.key).version }),
    lock(m) {
      const r = row(m.body.key),
        { txn } = m.body;
      r.lock ??= txn;
      if (bug === 'lock-timeout')
        node.after(300, () => {
          if (r.lock === txn) r.lock = null;
        });
      node.reply(m, { type: 'lock_ok', ok: r.lock === txn });
    },
    validate(m) {
      const r = row(m.body.key),
        free = bug === 'validate-ignores-locks' || r.lock === null || r.lock === m.body.txn;
      node.reply(m, { type: 'validate_ok', ok: free && r.version === m.body.version });
    },
    install({ body: { key, value, txn } }) {
      const r = row(key);
      r.value = value;
      r.version++;
      if (r.lock === txn) r.lock = null;
    },
    unlock({ body: { key, txn } }) {
      if (row(key).lock === txn) row(key).lock = null;
    },
  };
});
