// A shard-bank node that was written from the specification alone, without checkpoints or confirm_within_ms.
// It is correct, unless the argument "text-ballots" makes it compare ballots as text.

import { createHash } from 'node:crypto';
import { existsSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { connect, headers } from 'nats';

const bug = process.argv[2];
const env = process.env;
const me = env.TOUCHSTONE_NODE;
const key = (i) => `${i.number}/${i.phase}`;
const cmp = (a, b) =>
  bug === 'text-ballots' ? (a < b ? -1 : a > b ? 1 : 0) : a[0] - b[0] || (a[1] < b[1] ? -1 : a[1] > b[1] ? 1 : 0);
const sum = (text) => createHash('md5').update(text).digest('hex').slice(0, 8);
class Journal {
  fd;
  unwritten = '';
  records = [];
  constructor(path) {
    let good = 0;
    const lines = existsSync(path) ? readFileSync(path, 'latin1').split('\n').slice(0, -1) : [];
    for (const line of lines) {
      if (sum(line.slice(9)) !== line.slice(0, 8)) break;
      this.records.push(JSON.parse(line.slice(9)));
      good += line.length + 1;
    }
    this.fd = openSync(path, 'a');
    ftruncateSync(this.fd, good);
    fsyncSync(this.fd);
  }
  add(record) {
    const text = JSON.stringify(record);
    this.unwritten += `${sum(text)} ${text}
`;
  }
  flush() {
    if (!this.unwritten) return;
    writeSync(this.fd, this.unwritten);
    this.unwritten = '';
    fsyncSync(this.fd);
  }
}
const outbox = [];
let nextId = 0;
const send = (dest, body) =>
  void outbox.push([`${env.TOUCHSTONE_OUT}.${dest}`, { src: me, dest, body: { ...body, msg_id: ++nextId } }]);
const report = (kind, fields = {}) => void outbox.push([env.TOUCHSTONE_EVENTS, { kind, ...fields }]);
const answer = (w, body) => send(w.src, { ...body, in_reply_to: w.body.msg_id });
const error = (code, text) => ({ type: 'error', code, text });
class Replica {
  constructor(config) {
    this.config = config;
    this.groups = Object.entries(config.groups).map(([name, g]) => ({
      name,
      nodes: g.nodes,
      ranges: g.accounts.map((r) => {
        const [a, b = a] = r.split('..').map(Number);
        return [a, b];
      }),
    }));
    this.home = this.groups.find((g) => g.nodes.includes(me));
    this.peers = this.home.nodes.filter((n) => n !== me);
    this.quorum = (this.home.nodes.length >> 1) + 1;
    for (const r of this.journal.records) {
      if (r.promise) this.promised = r.promise;
      if (r.vote) this.votes.set(key(r.vote), r.vote);
      if (r.chosen) this.chosen.set(key(r.chosen), r.chosen);
    }
    this.highest = this.promised[0];
    this.execute();
    this.bePatient();
  }
  config;
  journal = new Journal(join(env.TOUCHSTONE_DATA_DIR, 'journal'));
  groups;
  home;
  peers;
  quorum;
  // acceptor and learner
  promised = [0, ''];
  highest = 0;
  votes = /* @__PURE__ */ new Map();
  chosen = /* @__PURE__ */ new Map();
  executed = 0;
  // the bank
  accounts = /* @__PURE__ */ new Map();
  lastSlot = /* @__PURE__ */ new Map();
  lockedBy = /* @__PURE__ */ new Map();
  fates = /* @__PURE__ */ new Map();
  // proposer
  role = 'follower';
  ballot = [0, ''];
  promises = /* @__PURE__ */ new Map();
  flying = /* @__PURE__ */ new Map();
  lastProposed = 0;
  inherited = 0;
  round = 0;
  acked = /* @__PURE__ */ new Map();
  waiting = [];
  deadline = 0;
  notBefore = 0;
  owner(account) {
    if (typeof account !== 'string' || !/^[1-9]\d*$/.test(account)) return void 0;
    return this.groups.find((g) => g.ranges.some(([a, b]) => +account >= a && +account <= b));
  }
  state(account) {
    return this.accounts.get(account) ?? { version: 0, balance: this.config.initialBalance };
  }
  own(t) {
    return [t.from, t.to].filter((a) => this.owner(a) === this.home);
  }
  prepared() {
    return [...new Set(this.lockedBy.values())].map((tx) => this.fates.get(tx));
  }
  progress() {
    return { executed: this.executed, open: this.prepared().map((f) => f.slot) };
  }
  lacks(p, i) {
    return i.number > p.executed || (i.phase === 'decision' && p.open.includes(i.number));
  }
  bePatient() {
    this.deadline = Date.now() + this.config.patienceMs * (1 + Math.random());
  }
  all(body) {
    for (const p of this.peers) send(p, body);
  }
  // ---- the bank ----
  leg(t, account) {
    const { version, balance } = this.state(account);
    return {
      account,
      previous: version,
      version: version + 1,
      balance: balance + (account === t.from ? -t.amount : t.amount),
    };
  }
  post(tx, { account, version, balance }) {
    report('post', { tx, account, change: balance - this.state(account).balance, version, balance });
    this.accounts.set(account, { version, balance });
  }
  execute() {
    for (;;) {
      for (const f of this.prepared()) {
        const d = this.chosen.get(`${f.slot}/decision`)?.value;
        if (!d) continue;
        report('execute', { number: f.slot, phase: 'decision', tx: d.tx });
        this.lockedBy.delete(f.leg.account);
        if (d.decision === 'commit') this.post(d.tx, f.leg);
        else report('release', { tx: d.tx, account: f.leg.account });
        this.fates.set(d.tx, d.decision === 'commit' ? { state: 'commit', legs: [f.leg] } : { state: 'abort' });
      }
      const slot = this.executed + 1;
      const item = this.chosen.get(`${slot}/entry`);
      if (!item) return;
      const t = item.value;
      const on = Object.entries(t?.on ?? {});
      if (t && !this.fates.has(t.tx) && on.every(([a, s]) => (this.lastSlot.get(a) ?? 0) === s)) {
        if (on.some(([a]) => this.lockedBy.has(a))) return;
        report('execute', { number: slot, phase: 'entry', tx: t.tx });
        for (const [a] of on) this.lastSlot.set(a, slot);
        if (t.never === 'prepared') this.fates.set(t.tx, { state: 'abort' });
        else if (t.never) this.fates.set(t.tx, { state: 'refused', account: t.from, ...this.state(t.from) });
        else if (t.prepares) {
          const [account] = this.own(t);
          this.lockedBy.set(account, t.tx);
          this.fates.set(t.tx, { state: 'prepared', slot, entry: t, leg: this.leg(t, account), since: Date.now() });
          report('hold', { tx: t.tx, account, change: account === t.from ? -t.amount : t.amount });
        } else {
          const legs = [this.leg(t, t.from), this.leg(t, t.to)];
          for (const leg of legs) this.post(t.tx, leg);
          this.fates.set(t.tx, { state: 'commit', legs });
        }
      }
      this.executed = slot;
    }
  }
  // ---- Paxos ----
  promise(b) {
    if (cmp(b, this.promised) <= 0) return;
    this.promised = b;
    this.journal.add({ promise: b });
  }
  sawBallot(b) {
    this.highest = Math.max(this.highest, b[0]);
    if (this.role !== 'follower' && cmp(b, this.ballot) > 0) this.stepDown();
  }
  stepDown() {
    if (this.role === 'leader') report('resign');
    this.role = 'follower';
    this.flying.clear();
    for (const w of this.waiting) w.round = void 0;
    this.notBefore = Date.now() + this.config.heartbeatMs * (0.5 + Math.random());
    this.bePatient();
  }
  campaign() {
    this.role = 'candidate';
    this.ballot = [++this.highest, me];
    this.promise(this.ballot);
    const progress = this.progress();
    this.promises = /* @__PURE__ */ new Map([[me, [...this.votes.values()].filter((i) => this.lacks(progress, i))]]);
    this.all({ type: 'PREPARE', ballot: this.ballot, progress });
    this.notBefore = Date.now() + this.config.patienceMs * (0.5 + Math.random() / 2);
    this.bePatient();
    this.maybeLead();
  }
  maybeLead() {
    if (this.promises.size < this.quorum) return;
    this.role = 'leader';
    report('lead', { ballot: this.ballot });
    const best = /* @__PURE__ */ new Map();
    let top = this.executed;
    for (const i of [...this.promises.values()].flat()) {
      const known = best.get(key(i));
      if (!known || cmp(i.ballot, known.ballot) > 0) best.set(key(i), i);
      top = Math.max(top, i.number);
    }
    for (let number = this.executed + 1; number <= top; number++)
      if (!best.has(`${number}/entry`))
        best.set(`${number}/entry`, { number, phase: 'entry', value: null, ballot: this.ballot });
    this.lastProposed = this.inherited = top;
    this.acked = new Map(this.peers.map((p) => [p, { round: 0, at: Date.now() }]));
    this.propose('NEW-VIEW', [...best.values()]);
  }
  vote(ballot, entries) {
    return entries.map(({ number, phase, value }) => {
      const item = { number, phase, value, ballot };
      const old = this.votes.get(key(item));
      if (!old || cmp(old.ballot, ballot) !== 0) {
        this.votes.set(key(item), item);
        this.journal.add({ vote: item });
      }
      return { number, phase, tx: value?.tx ?? null };
    });
  }
  propose(type, items) {
    const entries = items.map(({ number, phase, value }) => ({ number, phase, value }));
    const accepted = this.vote(this.ballot, entries);
    if (accepted.length) report('accepted', { ballot: this.ballot, accepted });
    this.all({ type, ballot: this.ballot, entries });
    for (const e of entries)
      this.flying.set(key(e), {
        item: { ...e, ballot: this.ballot },
        voters: /* @__PURE__ */ new Set(),
        sent: Date.now(),
      });
    this.count(me, accepted);
  }
  count(voter, accepted) {
    const committed = [];
    for (const { number, phase } of accepted) {
      const f = this.flying.get(key({ number, phase }));
      if (!f || f.voters.add(voter).size < this.quorum) continue;
      this.flying.delete(key(f.item));
      this.learn(f.item);
      committed.push({ number, phase });
    }
    if (committed.length) this.all({ type: 'COMMIT', ballot: this.ballot, committed });
    this.execute();
  }
  learn(item) {
    if (this.chosen.has(key(item))) return;
    this.chosen.set(key(item), item);
    this.journal.add({ chosen: item });
  }
  /** Follows the sender of a leader's message, or rejects it. */
  obeys(src, b) {
    if (cmp(b, this.promised) < 0) {
      send(src, { type: 'NACK', ballot: this.promised });
      return false;
    }
    this.promise(b);
    this.bePatient();
    return true;
  }
  heartbeat() {
    this.all({ type: 'HEARTBEAT', ballot: this.ballot, round: ++this.round });
  }
  tick() {
    const now = Date.now();
    this.waiting = this.waiting.filter((w) => now - w.since < 4 * this.config.patienceMs);
    if (this.role !== 'leader') {
      if (now >= this.deadline) this.campaign();
      return;
    }
    if (1 + [...this.acked.values()].filter((a) => now - a.at < this.config.patienceMs).length < this.quorum)
      return this.stepDown();
    this.heartbeat();
    const late = [...this.flying.values()].filter((f) => now - f.sent >= this.config.heartbeatMs);
    if (late.length)
      this.all({
        type: 'ACCEPT',
        ballot: this.ballot,
        entries: late.map(({ item: { number, phase, value } }) => ({ number, phase, value })),
      });
    for (const f of this.prepared()) {
      if (now - f.since < this.config.patienceMs) continue;
      f.since = now;
      const { tx, from, to, amount } = f.entry;
      const other = this.owner(from) === this.home ? this.owner(to) : this.owner(from);
      for (const n of other.nodes) send(n, { type: '2PC-ASK', tx, from, to, amount });
    }
  }
  hear(src, b) {
    const w = { src, body: b, since: Date.now() };
    if (b.ballot) this.sawBallot(b.ballot);
    const current = b.ballot && cmp(b.ballot, this.ballot) === 0;
    switch (b.type) {
      case 'PREPARE':
        if (this.obeys(src, b.ballot))
          send(src, {
            type: 'ACK',
            ballot: b.ballot,
            accepted: [...this.votes.values()].filter((i) => this.lacks(b.progress, i)),
          });
        return;
      case 'ACK':
        if (this.role === 'candidate' && current) {
          this.promises.set(src, b.accepted);
          this.maybeLead();
        }
        return;
      case 'NACK':
      case 'CHECKPOINT':
        return;
      case 'NEW-VIEW':
      case 'ACCEPT':
        if (this.obeys(src, b.ballot) && b.entries.length)
          send(src, { type: 'ACCEPTED', ballot: b.ballot, accepted: this.vote(b.ballot, b.entries) });
        return;
      case 'ACCEPTED':
        if (this.role === 'leader' && current) this.count(src, b.accepted);
        return;
      case 'COMMIT':
        for (const c of b.committed) {
          const v = this.votes.get(key(c));
          if (v && cmp(v.ballot, b.ballot) === 0) this.learn(v);
        }
        return this.execute();
      case 'CATCH-UP':
        for (const c of b.chosen) this.learn(c);
        return this.execute();
      case 'HEARTBEAT':
        if (this.obeys(src, b.ballot))
          send(src, { type: 'HEARTBEAT_OK', ballot: b.ballot, round: b.round, progress: this.progress() });
        return;
      case 'HEARTBEAT_OK': {
        if (this.role !== 'leader' || !current) return;
        this.acked.set(src, { round: Math.max(b.round, this.acked.get(src).round), at: Date.now() });
        const chosen = [];
        const offer = (k) => {
          const i = this.chosen.get(k);
          if (i) chosen.push(i);
        };
        for (const n of b.progress.open) offer(`${n}/decision`);
        for (let n = b.progress.executed + 1; n <= this.executed && chosen.length < 500; n++) {
          offer(`${n}/entry`);
          offer(`${n}/decision`);
        }
        if (chosen.length) send(src, { type: 'CATCH-UP', chosen });
        return;
      }
      case 'dump': {
        const rest = this.home.ranges
          .flatMap(([a, z]) => Array.from({ length: z - a + 1 }, (_, i) => a + i))
          .filter((n) => n > +(b.after ?? 0));
        const held = this.prepared().map((f) => ({
          tx: f.entry.tx,
          account: f.leg.account,
          change: f.leg.balance - this.state(f.leg.account).balance,
        }));
        return answer(w, {
          type: 'dump_ok',
          accounts: rest.slice(0, 5e3).map((n) => ({ account: `${n}`, ...this.state(`${n}`) })),
          more: rest.length > 5e3,
          held: b.after ? [] : held,
        });
      }
      case 'outcome': {
        const s = this.fates.get(b.tx)?.state;
        return answer(w, {
          type: 'outcome_ok',
          tx: b.tx,
          outcome: s === 'commit' ? 'applied' : s === 'abort' || s === 'refused' ? 'never' : 'unknown',
        });
      }
      case 'balance':
        if (this.owner(b.account) !== this.home) return answer(w, error(12, 'not my account'));
        if (b.read === 'copy')
          return answer(w, { type: 'balance_ok', result: 'read', account: b.account, ...this.state(b.account) });
        return void this.waiting.push(w);
      case 'transfer':
      case '2PC-PREPARE':
      case '2PC-COMMIT':
      case '2PC-ABORT':
      case '2PC-ASK': {
        const fromNode = this.groups.some((g) => g.nodes.includes(src));
        if (fromNode) {
          if (this.role === 'leader') this.waiting.push({ ...w, body: { ...b, fromNode } });
          return;
        }
        const valid =
          b.tx &&
          Number.isInteger(b.amount) &&
          b.amount > 0 &&
          b.from !== b.to &&
          this.owner(b.from) &&
          this.owner(b.to);
        if (!valid || this.own(b).length !== (b.type === 'transfer' ? 2 : 1))
          return answer(w, error(12, 'invalid transfer'));
        return void this.waiting.push(w);
      }
      default:
        if (b.type !== 'error') answer(w, error(10, 'not supported'));
    }
  }
  /** Works through the waiting requests until none makes progress. */
  serve() {
    for (let before = -1; before !== this.executed + this.waiting.length / 1e6 + this.chosen.size * 1e6; ) {
      before = this.executed + this.waiting.length / 1e6 + this.chosen.size * 1e6;
      this.waiting = this.waiting.filter((w) => !this.settle(w));
      if (this.waiting.length && this.role !== 'leader' && Date.now() >= this.notBefore) {
        this.campaign();
        before = -1;
      }
    }
  }
  confirmed(w) {
    if (w.round === void 0) {
      this.heartbeat();
      w.round = this.round;
    }
    const enough = (a) => a.round >= w.round;
    return 1 + [...this.acked.values()].filter(enough).length >= this.quorum;
  }
  /** Returns whether the request is finished. */
  settle(w) {
    const b = w.body;
    const { tx, from, to, amount } = b;
    const done = (body) => {
      if (!b.fromNode) answer(w, body);
      return true;
    };
    const fate = this.fates.get(tx);
    if (fate && (b.type === 'transfer' || b.type === '2PC-PREPARE')) {
      if (fate.state === 'abort') return done(error(14, 'aborted'));
      if (fate.state === 'refused')
        return done({
          type: b.type === 'transfer' ? 'transfer_ok' : '2PC-REFUSED',
          result: 'refused',
          tx,
          account: fate.account,
          version: fate.version,
          balance: fate.balance,
        });
      const legs = fate.state === 'commit' ? fate.legs : [fate.leg];
      return done(
        b.type === 'transfer'
          ? { type: 'transfer_ok', result: 'applied', tx, legs }
          : { type: '2PC-PREPARED', tx, leg: legs[0] },
      );
    }
    if (fate && b.type === '2PC-ASK') {
      if (fate.state !== 'prepared')
        send(w.src, { type: fate.state === 'commit' ? '2PC-COMMIT' : '2PC-ABORT', tx, from, to, amount });
      return true;
    }
    if (fate && fate.state !== 'prepared')
      return done(
        (fate.state === 'commit') === (b.type === '2PC-COMMIT')
          ? { type: '2PC-ACK', tx }
          : error(22, 'decided otherwise'),
      );
    if (this.role !== 'leader') return !!b.fromNode;
    if (this.executed < this.inherited) return false;
    if (b.type === 'balance') {
      if (!this.confirmed(w)) return false;
      return done(
        this.lockedBy.has(b.account)
          ? error(30, 'locked')
          : { type: 'balance_ok', result: 'read', account: b.account, ...this.state(b.account) },
      );
    }
    if (fate) {
      if (!this.flying.has(`${fate.slot}/decision`))
        this.propose('ACCEPT', [
          {
            number: fate.slot,
            phase: 'decision',
            value: { tx, decision: b.type === '2PC-COMMIT' ? 'commit' : 'abort' },
          },
        ]);
      return false;
    }
    const mine = this.own(b);
    for (let n = this.executed + 1; n <= this.lastProposed; n++) {
      const v = this.votes.get(`${n}/entry`)?.value;
      if (v && (v.tx === tx || mine.some((a) => a in v.on))) return false;
    }
    if (b.type === '2PC-COMMIT') return this.confirmed(w) && done(error(22, 'never prepared'));
    const value = { tx, from, to, amount, on: {} };
    if (b.type !== 'transfer') value.clusters = [this.owner(from).name, this.owner(to).name];
    if (b.type === '2PC-ABORT' || b.type === '2PC-ASK' || mine.some((a) => this.lockedBy.has(a)))
      value.never = 'prepared';
    else {
      for (const a of mine) value.on[a] = this.lastSlot.get(a) ?? 0;
      if (mine.includes(from) && this.state(from).balance < amount) value.never = 'allowed';
      else if (b.type === '2PC-PREPARE') value.prepares = true;
    }
    this.propose('ACCEPT', [{ number: ++this.lastProposed, phase: 'entry', value }]);
    return false;
  }
}
async function main() {
  const nc = await connect({
    servers: env.TOUCHSTONE_NATS_URL,
    user: env.TOUCHSTONE_NATS_USER,
    pass: env.TOUCHSTONE_NATS_PASSWORD,
    reconnect: false,
  });
  let replica;
  let seen = 0;
  let published = 0;
  const endTurn = () => {
    replica?.serve();
    replica?.journal.flush();
    for (const [subject, payload] of outbox.splice(0)) {
      const h = headers();
      h.set('Ts-Seq', `${++published}`);
      h.set('Ts-Seen', `${seen}`);
      nc.publish(subject, JSON.stringify(payload), { headers: h });
    }
  };
  for await (const m of nc.subscribe(env.TOUCHSTONE_IN)) {
    const { src, body } = m.json();
    seen = Number(m.headers?.get('Ts-Delivery'));
    if (body.type === 'init') {
      if (!replica) {
        replica = new Replica(body.config);
        setInterval(() => {
          replica.tick();
          endTurn();
        }, body.config.heartbeatMs);
      }
      answer({ src, body }, { type: 'init_ok' });
    } else replica.hear(src, body);
    endTurn();
  }
  process.exit(0);
}
main().catch((e) => {
  console.error(e);
  process.exit(1);
});
