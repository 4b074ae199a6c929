// txn-list-append: keys sharded over the nodes, two-phase locking without waiting, two-phase commit with presumed abort.
import { bug, fail, me, now, ok, send, serve, sleep, Wal } from './stdio-node.mjs';

let wal;
let boot = 0;
let counter = 0;
let data = {};
let committed = {};
let prepared = {};
const active = new Map();
const since = {};
const owner = (key) => me.ids[[...String(key)].reduce((sum, c) => sum + c.charCodeAt(0), 0) % me.ids.length];

function apply(r) {
  if (r.data) ({ boot, data, committed, prepared } = r);
  if (r.prepare) prepared[r.prepare] = r;
  if (r.decide) committed[r.decide] = 1;
  if (r.commit)
    for (const [f, key, value] of prepared[r.finish].ops) if (f === 'append') (data[key] ??= []).push(value);
  if (r.finish) delete prepared[r.finish];
}
const record = (r) => {
  wal.append(r);
  apply(r);
};
const finish = (tx, commit) => prepared[tx] && record({ finish: tx, commit });

async function attempt(txn) {
  const tx = `${me.id}.${bug === 'id-reused-after-restart' ? 0 : boot}.${++counter}`;
  const votes = {};
  const shards = [...new Set(txn.map(([, key]) => owner(key)))];
  const commit = await new Promise((resolve) => {
    setTimeout(resolve, 400, false);
    active.set(tx, (ops, src) => {
      if (!shards.includes(src)) return;
      votes[src] = ops;
      if (!ops || shards.every((shard) => votes[shard])) resolve(!!ops);
    });
    for (const shard of shards)
      send(shard, { type: 'prepare', tx, ops: txn.filter(([, key]) => owner(key) === shard) });
  });
  if (commit && bug !== 'commit-before-logged') record({ decide: tx });
  for (const shard of shards) send(shard, { type: commit ? 'commit' : 'abort', tx });
  if (commit && bug === 'commit-before-logged') record({ decide: tx });
  active.delete(tx);
  return commit && txn.map(([, key]) => votes[owner(key)].shift());
}

function start() {
  wal = new Wal('log');
  wal.records.forEach(apply);
  wal.replace([{ boot: ++boot, data, committed, prepared }], { inPlace: bug === 'recovery-rewrites-in-place' });
  setInterval(() => {
    for (const [tx, { coordinator }] of Object.entries(prepared)) {
      const age = now() - (since[tx] ??= now());
      if (bug === 'prepared-expires' && age > 20000) finish(tx, false);
      else if (age > 100) send(coordinator, { type: 'query', tx });
    }
  }, 200);
}

serve(start, {
  async txn(request, client) {
    for (
      let tries = 1, deadline = now() + 400;
      tries <= 4 && now() < deadline;
      await sleep(Math.random() * 20 * tries++)
    ) {
      const txn = await attempt(request.txn);
      if (txn) return ok(client, request, { txn });
    }
    fail(client, request, 30);
  },
  prepare({ tx, ops }, coordinator) {
    const locks = Object.values(prepared).flatMap((p) => p.ops);
    if (ops.some(([f, key]) => locks.some(([g, held]) => key === held && (f === 'append' || g === 'append'))))
      return send(coordinator, { type: 'vote_no', tx });
    const lists = {};
    const results = ops.map(([f, key, value]) => {
      const list = (lists[key] ??= [...(data[key] ?? [])]);
      if (f === 'append') list.push(value);
      return [f, key, f === 'append' ? value : [...list]];
    });
    if (bug !== 'reader-unlocks-early' || ops.some(([f]) => f === 'append')) record({ prepare: tx, ops, coordinator });
    send(coordinator, { type: 'vote_yes', tx, ops: results });
  },
  vote_yes: ({ tx, ops }, src) => active.get(tx)?.(ops, src),
  vote_no: ({ tx }, src) => active.get(tx)?.(undefined, src),
  commit: ({ tx }) => finish(tx, true),
  abort: ({ tx }) => finish(tx, false),
  query({ tx }, src) {
    if (!active.has(tx)) send(src, { type: committed[tx] ? 'commit' : 'abort', tx });
  },
});
