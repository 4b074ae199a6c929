// kafka: one log with a leader, in-sync replicas (ISR) and a high watermark. The lin-kv service holds {epoch, leader, isr}.
import fs from 'node:fs';
import { bug, dir, fail, me, now, ok, send, serve, Wal } from './stdio-node.mjs';

const SEGMENT = 16;
const TIMEOUT = 800;
const log = [];
const topics = {};
const offsets = {};
const calls = new Map();
let wal;
let segment = 0;
let used = 0;
let hw = 0;
let meta;
let proposed;
let ledEpoch = -1;
let epochStart = 0;
let heard = 0;
let nextId = Math.floor(Math.random() * 1e9);
let match = {};
let next = {};
let seen = {};
let waiting = new Map();
const leading = () => meta?.epoch === ledEpoch;
const call = (body, then) => {
  calls.set(++nextId, then);
  send('lin-kv', { ...body, key: 'meta', msg_id: nextId });
};
const returned = (m) => {
  calls.get(m.in_reply_to)?.(m);
  calls.delete(m.in_reply_to);
};

function put(at, entries) {
  if (used++ >= SEGMENT) {
    fs.closeSync(wal.fd);
    wal = new Wal(`${++segment}.log`);
    used = 1;
  }
  wal.append({ at, entries, hw });
  log.splice(at, Infinity, ...entries);
}

function learn(value) {
  if (meta && value.version <= meta.version) return;
  if (value.epoch !== meta?.epoch) {
    heard = now();
    for (const w of waiting.values()) fail(w.client, w.request, 13);
    waiting = new Map();
  }
  meta = value;
}
const refresh = () =>
  call({ type: 'read' }, (m) =>
    m.value ? learn(m.value) : !meta && me.id === me.ids[0] && change({ epoch: 1, leader: me.id, isr: me.ids }),
  );

function change(fields) {
  if (proposed) return;
  const to = (proposed = { ...meta, ...fields, version: (meta?.version ?? 0) + 1 });
  call({ type: 'cas', from: meta ?? null, to, create_if_not_exists: true }, (m) => {
    proposed = undefined;
    if (m.type === 'error') return refresh();
    learn(to);
    if (fields.epoch) {
      ledEpoch = to.epoch;
      epochStart = log.length;
      match = {};
      next = {};
      seen = Object.fromEntries(me.peers.map((p) => [p, now()]));
    }
    advance();
  });
}

function applyUpTo(index) {
  while (hw < Math.min(index, log.length)) {
    const entry = log[hw++];
    const w = waiting.get(hw);
    const result = {};
    if (entry.type === 'send') result.offset = (topics[entry.key] ??= []).push(entry.msg) - 1;
    for (const [key, offset] of Object.entries(entry.offsets ?? {})) offsets[key] = Math.max(offsets[key] ?? 0, offset);
    if (entry.keys)
      result.offsets = Object.fromEntries(entry.keys.filter((k) => k in offsets).map((k) => [k, offsets[k]]));
    if (waiting.delete(hw)) ok(w.client, w.request, result);
  }
}

function advance() {
  if (!leading()) return;
  const isr = [...meta.isr, ...(bug === 'joiner-not-awaited' ? [] : (proposed?.isr ?? []))];
  applyUpTo(Math.min(...isr.map((id) => (id === me.id ? log.length : (match[id] ?? 0)))));
}

function replicate(peer) {
  const at = next[peer] ?? epochStart;
  send(peer, { type: 'replicate', meta, at, before: log[at - 1]?.epoch, entries: log.slice(at, at + 50), hw });
}

function submit(request, client, forwarded) {
  if (!leading())
    return forwarded || !meta ? fail(client, request, 11) : send(meta.leader, { type: 'forward', request, client });
  const { msg_id, ...entry } = request;
  put(log.length, [{ ...entry, epoch: meta.epoch }]);
  waiting.set(log.length, { client, request });
  meta.isr.filter((id) => id !== me.id).forEach(replicate);
  advance();
}

function tick() {
  if (!meta) return refresh();
  const isr = meta.isr.filter((id) => id === me.id || (leading() ? now() - seen[id] < TIMEOUT : id !== meta.leader));
  if (leading()) {
    me.peers.forEach(replicate);
    return isr.length < meta.isr.length && change({ isr });
  }
  if (meta.leader !== me.id && now() - heard < TIMEOUT) return;
  if (isr.includes(me.id)) change({ epoch: meta.epoch + 1, leader: me.id, isr });
  else if (bug === 'unclean-election') change({ epoch: meta.epoch + 1, leader: me.id, isr: [me.id] });
  else refresh();
}

function start() {
  const numbers = fs
    .readdirSync(dir)
    .map((name) => parseInt(name, 10))
    .sort(bug === 'segments-sorted-as-text' ? undefined : (a, b) => a - b);
  let mark = 0;
  for (segment of numbers.length ? numbers : [0]) {
    if (wal) fs.closeSync(wal.fd);
    wal = new Wal(`${segment}.log`);
    used = wal.records.length;
    for (const r of wal.records) {
      log.splice(r.at, Infinity, ...r.entries);
      mark = r.hw;
    }
  }
  applyUpTo(mark);
  if (bug === 'truncate-to-watermark') log.length = hw;
  refresh();
  setInterval(tick, 150);
}

serve(start, {
  send: submit,
  commit_offsets: submit,
  list_committed_offsets: submit,
  read_ok: returned,
  cas_ok: returned,
  error: returned,
  forward: (m) => submit(m.request, m.client, true),
  poll(request, client) {
    const from = ([key, offset]) => [
      key,
      (topics[key] ?? []).slice(offset, offset + 20).map((msg, i) => [offset + i, msg]),
    ];
    ok(client, request, { msgs: Object.fromEntries(Object.entries(request.offsets).map(from)) });
  },
  replicate(m, src) {
    if (!meta) return;
    learn(m.meta);
    if (m.meta.epoch !== meta.epoch) return;
    heard = now();
    if (m.at > log.length || log[m.at - 1]?.epoch !== m.before)
      return send(src, { type: 'rewind', epoch: meta.epoch, to: hw });
    const differs = m.entries.findIndex((entry, i) => log[m.at + i]?.epoch !== entry.epoch);
    const end = m.at + m.entries.length;
    if (differs >= 0) put(m.at + differs, m.entries.slice(differs));
    applyUpTo(Math.min(m.hw, end));
    send(src, { type: 'replicated', epoch: meta.epoch, end });
  },
  rewind(m, src) {
    if (leading() && m.epoch === ledEpoch) next[src] = Math.min(m.to, log.length);
  },
  replicated(m, src) {
    if (!leading() || m.epoch !== ledEpoch) return;
    const progressed = m.end > (match[src] ?? 0);
    seen[src] = now();
    next[src] = match[src] = Math.max(match[src] ?? 0, m.end);
    if (!meta.isr.includes(src)) {
      if (m.end >= Math.max(hw, epochStart)) change({ isr: [...meta.isr, src] });
      else if (progressed) replicate(src);
    }
    advance();
  },
});
