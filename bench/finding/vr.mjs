// bank: Viewstamped Replication with a log on disk, checkpoints, and reads under a lease.
// A backup grants 600 ms and the primary uses 300 ms, so clock rates may differ by a factor of two.
import { bug, fail, me, now, ok, send, serve, Wal } from './stdio-node.mjs';

const GRANT = 600;
const LEASE = 300;
const CHECKPOINT = 50;
const BOOT = Math.floor(Math.random() * 1e9);
const clock = bug === 'lease-on-wall-clock' ? Date.now : now;
let wal;
let view = 0;
let normal = 0;
let base;
let log = [];
let state;
let granted;
let heard;
let floor = 0;
let acked = {};
let leases = {};
let suspects = {};
let offers = {};
const reads = [];
const transfers = new Map();
const primary = () => me.ids[view % me.ids.length];
const leading = () => primary() === me.id && normal === view;
const end = () => base.op + log.length;
const copy = (value) => JSON.parse(JSON.stringify(value));
const save = () => wal.replace([{ view, normal, base, log }]);
const ofMajority = (own, table) =>
  [own, ...me.peers.map((peer) => table[peer] ?? -Infinity)].sort((a, b) => b - a || 0)[me.majority - 1];

function toPeers(body) {
  for (const peer of me.peers) send(peer, body);
}

function commit(upTo) {
  while (state.op < Math.min(upTo, end())) {
    const { tx, from, to, amount } = log[state.op++ - base.op];
    if (tx in state.results) continue;
    state.results[tx] = +(state.balances[from] >= amount);
    if (state.results[tx]) {
      state.balances[from] -= amount;
      state.balances[to] += amount;
    }
  }
  for (const [tx, { client, request }] of transfers)
    if (tx in state.results) {
      transfers.delete(tx);
      ok(client, request, { result: state.results[tx] ? 'applied' : 'refused' });
    }
  if (state.op - base.op < CHECKPOINT) return;
  log = log.slice(state.op - base.op);
  base = copy(bug === 'checkpoint-without-results' ? { ...state, results: {} } : state);
  save();
}

function advance() {
  if (!leading()) return;
  const before = state.op;
  commit(ofMajority(end(), acked));
  if (state.op > before) toPeers({ type: 'commit', view, commit: state.op });
  if (clock() >= ofMajority(Infinity, leases) + LEASE || state.op < floor) return;
  for (const { client, request } of reads.splice(0))
    ok(
      client,
      request,
      request.type === 'read' ? { balances: state.balances } : { balance: state.balances[request.account] },
    );
}

function prepare(peer) {
  const after = Math.max(acked[peer] ?? end(), base.op);
  send(peer, {
    type: 'prepare',
    view,
    after,
    entries: log.slice(after - base.op),
    commit: state.op,
    sent: clock(),
    boot: BOOT,
  });
}

function enter(next) {
  view = next;
  heard = now();
  acked = {};
  leases = {};
  suspects = {};
  offers = {};
  if (bug !== 'view-not-saved') wal.append({ view });
}

function offer() {
  toPeers({ type: 'start_view_change', view });
  send(primary(), { type: 'do_view_change', view, normal, base, log });
}

function join(next) {
  if (next > view && now() - granted >= GRANT) {
    enter(next);
    offer();
  }
}

function install(from) {
  ({ base, log } = from);
  normal = view;
  floor = end();
  if (state.op < base.op) state = copy(base);
  save();
}

function forward({ request: { tx, from, to, amount } }) {
  send(primary(), { type: 'request', entry: { tx, from, to, amount } });
}

function read(request, client) {
  if (!leading()) return fail(client, request, 11, { leader: primary() });
  reads.push({ client, request, since: now() });
  advance();
}

function tick() {
  while (reads.length && now() - reads[0].since > 500) {
    const { client, request } = reads.shift();
    fail(client, request, 11);
  }
  for (const [tx, t] of transfers)
    if (now() - t.since > 3000) {
      transfers.delete(tx);
      fail(t.client, t.request, 13);
    } else if (now() - t.since > 100) forward(t);
  if (leading()) {
    me.peers.forEach(prepare);
    return advance();
  }
  if (normal < view && now() - granted >= GRANT) offer();
  if (now() - heard > GRANT) for (const id of me.ids) send(id, { type: 'suspect', view });
}

function start({ config }) {
  base = { op: 0, balances: config.balances, results: {} };
  wal = new Wal('log');
  for (const r of wal.records)
    if (r.entries) log.push(...r.entries);
    else if (r.base) ({ view, normal, base, log } = r);
    else view = r.view;
  state = copy(base);
  floor = end();
  granted = heard = now();
  setInterval(tick, 100);
}

serve(start, {
  read,
  balance: read,
  transfer(request, client) {
    transfers.set(request.tx, { client, request, since: now() });
    forward({ request });
  },
  request({ entry }) {
    if (!leading() || entry.tx in state.results || log.some((e) => e.tx === entry.tx)) return;
    log.push(entry);
    wal.append({ entries: [entry] });
    me.peers.forEach(prepare);
    advance();
  },
  prepare(m, src) {
    if (m.view < view) return;
    if (m.view > view) enter(m.view);
    heard = now();
    if (normal < view && bug === 'truncate-before-transfer') {
      install({ base, log: log.slice(0, state.op - base.op) });
      return send(src, { type: 'get_state', view });
    }
    if (normal < view || m.after > end()) return send(src, { type: 'get_state', view });
    const entries = m.entries.slice(end() - m.after);
    if (entries.length) {
      log.push(...entries);
      wal.append({ entries });
    }
    granted = now();
    send(src, { type: 'prepare_ok', view, op: end(), sent: m.sent, boot: m.boot });
    commit(m.commit);
  },
  prepare_ok(m, src) {
    if (m.view !== view || !leading()) return;
    acked[src] = Math.max(acked[src] ?? 0, m.op);
    if (m.boot === BOOT) leases[src] = Math.max(leases[src] ?? -Infinity, m.sent);
    advance();
  },
  commit(m) {
    if (m.view === view && normal === view) commit(m.commit);
  },
  get_state(m, src) {
    if (m.view === view && leading()) send(src, { type: 'start_view', view, base, log });
  },
  start_view(m) {
    if (m.view > view) enter(m.view);
    if (m.view === view && (normal < view || m.base.op + m.log.length > end())) {
      heard = now();
      install(m);
    }
  },
  suspect(m, src) {
    join(m.view);
    if (m.view !== view) return;
    suspects[src] = now();
    if (Object.values(suspects).filter((at) => now() - at < GRANT).length >= me.majority) join(view + 1);
  },
  start_view_change(m) {
    join(m.view);
  },
  do_view_change(m, src) {
    join(m.view);
    if (m.view !== view || normal === view) return;
    offers[src] = m;
    if (Object.keys(offers).length < me.majority) return;
    const rank = (o) => (bug === 'longest-log-wins' ? 0 : o.normal * 1e9) + o.base.op + o.log.length;
    install(Object.values(offers).reduce((a, b) => (rank(b) > rank(a) ? b : a)));
    toPeers({ type: 'start_view', view, base, log });
    me.peers.forEach(prepare);
  },
});
