// Leader election with a lease. A follower that acknowledges a heartbeat votes for nobody else for 1 s,
// and the leader leads for 0.8 s from sending a heartbeat that a majority has acknowledged.
// With config.bug, a restarted node forgets that promise, and stands or votes at once.

import fs from 'node:fs';
import { createInterface } from 'node:readline';

const PROMISE = 1000,
  LEASE = 800,
  BEAT = 200;
let self,
  peers,
  seen = 0,
  term = 0,
  voted = null,
  role = 'follower',
  votes,
  acks,
  promisedUntil = 0,
  standAt,
  leaseEnd = 0,
  leading = false,
  expiry;
const now = () => performance.now();
const out = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => out({ src: self, dest, body });
const reply = ({ src, body }, more) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...more });
const file = `${process.env.TOUCHSTONE_DATA_DIR}/vote`;
function save() {
  const fd = fs.openSync(`${file}.new`, 'w');
  fs.writeSync(fd, JSON.stringify([term, voted]));
  fs.fsyncSync(fd);
  fs.closeSync(fd);
  fs.renameSync(`${file}.new`, file);
  const dir = fs.openSync(process.env.TOUCHSTONE_DATA_DIR, 'r');
  fs.fsyncSync(dir);
  fs.closeSync(dir);
}
const later = () => (standAt = Math.max(now(), promisedUntil) + 50 + Math.random() * 400);
function resign() {
  if (leading) out({ kind: 'resign' });
  leading = false;
}
function follow(t) {
  resign();
  role = 'follower';
  if (t > term) {
    term = t;
    voted = null;
    save();
  }
}
function beat() {
  promisedUntil = now() + PROMISE;
  for (const p of peers) send(p, { type: 'beat', term, sent: now() });
}
function extend() {
  const times = [now(), ...Object.values(acks)].sort((a, b) => b - a);
  const end = (times[(peers.length + 1) >> 1] ?? -Infinity) + LEASE;
  if (end <= now() || end <= leaseEnd) return;
  leaseEnd = end;
  if (!leading) out({ kind: 'lead', term });
  leading = true;
  clearTimeout(expiry);
  expiry = setTimeout(resign, end - now());
}
function count() {
  if (role === 'candidate' && votes.size * 2 > peers.length + 1) {
    role = 'leader';
    acks = {};
    leaseEnd = 0;
    beat();
    extend();
  }
}
function tick() {
  if (role === 'leader') {
    beat();
    return extend();
  }
  if (now() < standAt) return;
  term++;
  voted = self;
  save();
  role = 'candidate';
  votes = new Set([self]);
  later();
  for (const p of peers) send(p, { type: 'ask', term });
  count();
}
const on = {
  init(m) {
    self = m.body.node_id;
    peers = m.body.node_ids.filter((n) => n !== self);
    if (fs.existsSync(file)) [term, voted] = JSON.parse(fs.readFileSync(file, 'utf8'));
    if (!m.body.config.bug && term > 0) promisedUntil = now() + PROMISE;
    later();
    setInterval(tick, BEAT);
    reply(m);
  },
  status(m) {
    reply(m, { leader: leading && now() < leaseEnd });
  },
  ask({ src, body }) {
    if (now() < promisedUntil || body.term < term) return;
    if (body.term > term) follow(body.term);
    if (voted !== null && voted !== src) return;
    voted = src;
    save();
    later();
    send(src, { type: 'vote', term });
  },
  vote({ src, body }) {
    if (role === 'candidate' && body.term === term) {
      votes.add(src);
      count();
    }
  },
  beat({ src, body }) {
    if (body.term < term) return send(src, { type: 'ack', term });
    follow(body.term);
    promisedUntil = now() + PROMISE;
    later();
    send(src, { type: 'ack', term, sent: body.sent });
  },
  ack({ src, body }) {
    if (body.term > term) {
      follow(body.term);
      return later();
    }
    if (role === 'leader' && body.term === term && body.sent !== undefined) {
      acks[src] = Math.max(acks[src] ?? 0, body.sent);
      extend();
    }
  },
};
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  seen = m.id;
  on[m.body.type](m);
});
