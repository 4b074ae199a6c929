// A Raft-replicated bank for `system: bank`, on stdin and stdout. It shares no code with Touchstone's own Raft node.
//
//   --bug NAME   plants one of the bugs in bugs.json
//   --facts      reports the invariants `agree` and `monotonic`
import fs from 'node:fs';
import path from 'node:path';

const args = process.argv.slice(2);
const options = {
  bug: args.includes('--bug') ? args[args.indexOf('--bug') + 1] : null,
  facts: args.includes('--facts'),
  batch: 4,
  compactEvery: 20,
  electionMs: 150,
};
const TICK_MS = 50;
const dir = process.env.TOUCHSTONE_DATA_DIR;
const logFile = path.join(dir, 'log');
const snapshotFile = path.join(dir, 'snapshot');

let me, peers, majority, fd, boot, electionTimer;
let messageId = 0;
// Durable state. log[0] has the index snapshot.index + 1.
let term = 0,
  votedFor = null,
  log = [],
  snapshot;
// Volatile state.
let role = 'follower',
  leader = null,
  commit = 0,
  applied = 0,
  balances,
  results;
let votes = [],
  answered = new Set(),
  next = {},
  match = {},
  acked = {};
let round = 0,
  noopIndex = 0,
  ticks = 0,
  reads = [],
  forwardId = 0;
const waiters = new Map(); // log index -> {tx, answer}
const forwards = new Map(); // id -> {client, request, since, sent}
let leaseEnd = 0;
const roundTick = [];

const print = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);
const send = (dest, body) => print({ src: me, dest, body: { ...body, msg_id: ++messageId } });
const agree = (key, value) => options.facts && print({ kind: 'agree', key, value });
const monotonic = (key, value) => options.facts && print({ kind: 'monotonic', key, value });
const bug = (name) => options.bug === name;

// Storage

function checksum(text) {
  let sum = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) sum = Math.imul(sum ^ text.charCodeAt(i), 0x01000193);
  return (sum >>> 0).toString(16).padStart(8, '0');
}
function encode(record) {
  const text = JSON.stringify(record);
  return `${checksum(text)} ${text}\n`;
}
const write = (records) => fs.writeSync(fd, records.map(encode).join(''));
const sync = () => fs.fsyncSync(fd); // A failed sync throws, and the node exits.
function replaceFile(file, text) {
  const temporary = fs.openSync(`${file}.tmp`, 'w');
  fs.writeSync(temporary, text);
  if (!(file === snapshotFile && bug('snapshot-not-synced'))) fs.fsyncSync(temporary);
  fs.closeSync(temporary);
  fs.renameSync(`${file}.tmp`, file);
  const folder = fs.openSync(dir, 'r');
  fs.fsyncSync(folder);
  fs.closeSync(folder);
}
function saveTerm() {
  write([{ term, votedFor }]);
  sync();
}
function rewriteLog() {
  const records = [{ term, votedFor }, ...log.map((entry, i) => ({ index: snapshot.index + 1 + i, entry }))];
  replaceFile(logFile, records.map(encode).join(''));
  if (fd !== undefined) fs.closeSync(fd);
  fd = fs.openSync(logFile, 'a');
}
function saveSnapshot() {
  if (bug('compact-before-snapshot')) rewriteLog();
  replaceFile(snapshotFile, JSON.stringify(snapshot));
  if (!bug('compact-before-snapshot')) rewriteLog();
}
function restore() {
  balances = { ...snapshot.balances };
  results = snapshot.index > 0 && bug('snapshot-without-results') ? {} : { ...snapshot.results };
  commit = applied = snapshot.index;
}
function recover(initial) {
  snapshot = fs.existsSync(snapshotFile)
    ? JSON.parse(fs.readFileSync(snapshotFile, 'utf8'))
    : { index: 0, term: 0, balances: initial, results: {} };
  restore();
  const text = fs.existsSync(logFile) ? fs.readFileSync(logFile, 'utf8') : '';
  let first,
    entries = [];
  for (const line of text.split('\n').slice(0, -1)) {
    if (checksum(line.slice(9)) !== line.slice(0, 8)) break;
    const record = JSON.parse(line.slice(9));
    if (record.entry) {
      first ??= record.index;
      if (record.index - first < entries.length - 1 && bug('replay-keeps-suffix')) {
        entries[record.index - first] = record.entry;
        continue;
      }
      entries.length = record.index - first;
      entries.push(record.entry);
    } else ({ term, votedFor } = record);
  }
  if (votedFor !== null && bug('vote-not-persisted')) votedFor = null;
  first ??= snapshot.index + 1;
  if (first > snapshot.index + 1)
    throw new Error(`the log starts at ${first}, but the snapshot ends at ${snapshot.index}`);
  const overlap = snapshot.index + 1 - first;
  log = overlap === 0 || entries[overlap - 1]?.term === snapshot.term ? entries.slice(overlap) : [];
  // What was read may not be durable yet, so write it again.
  if (snapshot.index > 0) replaceFile(snapshotFile, JSON.stringify(snapshot));
  rewriteLog();
}

const lastIndex = () => snapshot.index + log.length;
const entryAt = (index) => log[index - snapshot.index - 1];
const termAt = (index) => (index === snapshot.index ? snapshot.term : entryAt(index)?.term);

// Elections

function resetElectionTimer() {
  clearTimeout(electionTimer);
  electionTimer = setTimeout(campaign, options.electionMs * (1 + Math.random()));
}
function follow() {
  if (role === 'leader') {
    print({ kind: 'resign' });
    if (waiters.size > 0 && bug('deposed-leader-refuses')) {
      for (const waiter of waiters.values()) waiter.answer({ type: 'error', code: 14 });
      waiters.clear();
    }
    for (const read of reads.splice(0)) read.answer({ type: 'error', code: 11 });
    resetElectionTimer();
  }
  role = 'follower';
}
function campaign() {
  term++;
  role = 'candidate';
  votedFor = me;
  leader = null;
  votes = [me];
  answered = new Set();
  saveTerm();
  agree(`vote/${me}/${term}`, me);
  monotonic('term', term);
  resetElectionTimer();
  askForVotes();
}
function askForVotes() {
  for (const peer of peers)
    if (!answered.has(peer)) send(peer, { type: 'vote', term, lastIndex: lastIndex(), lastTerm: termAt(lastIndex()) });
}
function lead() {
  role = 'leader';
  leader = me;
  clearTimeout(electionTimer);
  print({ kind: 'lead' });
  agree(`leader/${term}`, me);
  for (const peer of peers) {
    next[peer] = lastIndex() + 1;
    acked[peer] = 0;
    if (!(match[peer] > 0 && bug('match-not-reset'))) match[peer] = 0;
  }
  leaseEnd = 0;
  noopIndex = lastIndex() + 1;
  propose(null);
}

// Replication

function propose(command) {
  log.push({ term, command });
  write([{ index: lastIndex(), entry: log.at(-1) }]);
  if (!bug('leader-no-sync')) sync();
  broadcast();
}
function broadcast() {
  round++;
  roundTick[round] = ticks;
  for (const peer of peers) replicate(peer);
}
// Appends are pipelined: next moves on when they are sent, and back when one is rejected.
function replicate(peer) {
  if (next[peer] <= snapshot.index) {
    next[peer] = snapshot.index + 1;
    return send(peer, { type: 'install', term, round, snapshot });
  }
  const prev = Math.min(next[peer] - 1, lastIndex());
  const entries = log.slice(prev - snapshot.index, prev - snapshot.index + options.batch);
  next[peer] = prev + entries.length + 1;
  send(peer, { type: 'append', term, round, prev, prevTerm: termAt(prev), entries, commit });
}
function advanceCommit() {
  const index = [lastIndex(), ...peers.map((peer) => match[peer])].sort((a, b) => b - a)[majority - 1];
  if (index > commit && index <= lastIndex() && termAt(index) !== term && bug('figure-8')) commit = index;
  if (index > commit && termAt(index) === term) commit = index;
  apply();
}
function execute({ tx, from, to, amount }) {
  if (Object.hasOwn(results, tx) && !bug('apply-twice')) return results[tx];
  results[tx] = balances[from] >= amount ? 'applied' : 'refused';
  if (results[tx] === 'applied') {
    balances[from] -= amount;
    balances[to] += amount;
  }
  return results[tx];
}
function apply() {
  while (applied < Math.min(commit, lastIndex())) {
    const { command, term: entryTerm } = entryAt(++applied);
    const result = command && execute(command);
    agree(`apply/${applied}`, `${entryTerm} ${command?.tx ?? 'no-op'} ${Object.values(balances)}`);
    const waiter = waiters.get(applied);
    waiters.delete(applied);
    if (waiter && command && waiter.tx !== command.tx && bug('wrong-waiter')) waiter.tx = command.tx;
    waiter?.answer(waiter.tx === command?.tx ? { type: 'transfer_ok', result } : { type: 'error', code: 13 });
  }
  if (applied - snapshot.index >= options.compactEvery) {
    const lastTerm = termAt(applied);
    log = log.slice(applied - snapshot.index);
    snapshot = { index: applied, term: lastTerm, balances: { ...balances }, results: { ...results } };
    saveSnapshot();
  }
}

// Clients. A follower forwards a request, and resends it until a leader answers.

function readResult(request) {
  return request.type === 'read'
    ? { type: 'read_ok', balances: { ...balances } }
    : { type: 'balance_ok', balance: balances[request.account] };
}
function serveReads() {
  reads = reads.filter((read) => {
    let confirmed = 1 + peers.filter((peer) => acked[peer] >= read.round).length >= majority;
    if (!confirmed && bug('read-no-quorum')) confirmed = true;
    if (!confirmed && ticks < leaseEnd && bug('tick-lease')) confirmed = true;
    let current = applied >= noopIndex;
    if (confirmed && !current && bug('read-before-noop')) current = true;
    if (confirmed && current) read.answer(readResult(read.request));
    return !(confirmed && current);
  });
}
function serve(request, answer) {
  if (request.type !== 'transfer') {
    reads.push({ request, answer, round: round + 1 });
    broadcast();
    return serveReads();
  }
  const { tx, from, to, amount } = request;
  if (Object.hasOwn(results, tx)) return answer({ type: 'transfer_ok', result: results[tx] });
  waiters.set(lastIndex() + 1, { tx, answer });
  propose({ tx, from, to, amount });
}
function finishForward(id, body) {
  const forward = forwards.get(id);
  if (!forward || body.code === 11) return;
  forwards.delete(id);
  send(forward.client, { ...body, in_reply_to: forward.request.msg_id });
}
function sendForward(id, forward) {
  forward.sent = ticks;
  if (role === 'leader') serve(forward.request, (body) => finishForward(id, body));
  else if (leader) send(leader, { type: 'forward', id, boot, request: forward.request });
}
function onRequest(client, request) {
  const answer = (body) => send(client, { ...body, in_reply_to: request.msg_id });
  const accounts = { transfer: [request.from, request.to], balance: [request.account], read: [] }[request.type];
  if (accounts.some((account) => !Object.hasOwn(balances, account))) return answer({ type: 'error', code: 20 });
  if (request.type === 'transfer' && !(request.amount >= 1)) return answer({ type: 'error', code: 12 });
  if (role === 'leader') return serve(request, answer);
  if (!leader) return answer({ type: 'error', code: 11 });
  forwards.set(++forwardId, { client, request, since: ticks });
  sendForward(forwardId, forwards.get(forwardId));
}
function tick() {
  ticks++;
  if (role === 'leader') broadcast();
  if (role === 'candidate') askForVotes();
  for (const [id, forward] of forwards) {
    if (ticks - forward.since >= 40) finishForward(id, { type: 'error', code: 13 });
    else if (ticks - forward.sent >= 4) sendForward(id, forward);
  }
}

// Messages between nodes

function hearLeader(src, message) {
  if (message.term < term) {
    send(src, { type: 'append_reply', term, ok: false, round: 0, hint: Number.MAX_SAFE_INTEGER });
    return false;
  }
  if (votedFor !== null && bug('vote-reset-by-leader')) votedFor = null;
  follow();
  leader = src;
  resetElectionTimer();
  return true;
}
const handlers = {
  vote(src, message) {
    const lastTerm = termAt(lastIndex());
    const free = message.term === term && (votedFor === null || votedFor === src);
    let current = message.lastTerm > lastTerm || (message.lastTerm === lastTerm && message.lastIndex >= lastIndex());
    if (free && !current && message.lastIndex >= lastIndex() && bug('longest-log-wins')) current = true;
    if (free && current) {
      votedFor = src;
      saveTerm();
      agree(`vote/${me}/${term}`, src);
      resetElectionTimer();
    }
    send(src, { type: 'vote_reply', term, granted: free && current });
  },
  vote_reply(src, message) {
    if (role !== 'candidate' || (message.term !== term && !(message.granted && bug('stale-vote-reply')))) return;
    answered.add(src);
    if (message.granted && (!votes.includes(src) || bug('vote-counted-twice'))) votes.push(src);
    if (votes.length >= majority) lead();
  },
  append(src, message) {
    if (!hearLeader(src, message)) return;
    const { prev, entries } = message;
    const reply = (fields) => send(src, { type: 'append_reply', term, round: message.round, ...fields });
    let matches = prev < snapshot.index || termAt(prev) === message.prevTerm;
    if (!matches && entries.length === 0 && prev <= lastIndex() && bug('heartbeat-unchecked')) matches = true;
    if (!matches) {
      let hint = Math.min(prev, lastIndex() + 1);
      while (hint > commit + 1 && hint <= lastIndex() && termAt(hint - 1) === termAt(prev)) hint--;
      return reply({ ok: false, hint });
    }
    const records = [];
    entries.forEach((entry, i) => {
      const index = prev + 1 + i;
      if (index <= snapshot.index || termAt(index) === entry.term) return;
      log.length = index - snapshot.index - 1;
      log.push(entry);
      records.push({ index, entry });
    });
    const last = prev + entries.length;
    if (entries.length > 0 && last < lastIndex() && last >= snapshot.index && bug('truncate-on-old-append'))
      log.length = last - snapshot.index;
    if (message.commit > last && lastIndex() > last && bug('commit-past-entries'))
      commit = Math.max(commit, Math.min(message.commit, lastIndex()));
    if (records.length > 0) {
      write(records);
      if (!bug('follower-no-sync')) sync();
    }
    commit = Math.max(commit, Math.min(message.commit, last));
    reply({ ok: true, match: last });
    apply();
  },
  install(src, message) {
    if (!hearLeader(src, message)) return;
    const { index } = message.snapshot;
    if (index < applied && bug('stale-snapshot')) {
      log = [];
      snapshot = message.snapshot;
      saveSnapshot();
      restore();
    }
    if (index > applied) {
      log =
        termAt(index) === message.snapshot.term && !(index < lastIndex() && bug('install-drops-suffix'))
          ? log.slice(index - snapshot.index)
          : [];
      snapshot = message.snapshot;
      saveSnapshot();
      restore();
    }
    send(src, { type: 'append_reply', term, round: message.round, ok: true, match: index });
  },
  append_reply(src, message) {
    if (role !== 'leader') return;
    let fresh = message.term === term;
    if (!fresh && message.ok && bug('stale-append-reply')) fresh = true;
    if (!fresh || message.round === 0) return;
    acked[src] = Math.max(acked[src], message.round);
    leaseEnd = (roundTick[Object.values(acked).sort((a, b) => b - a)[majority - 2]] ?? -2) + 2;
    if (message.ok) {
      match[src] = Math.max(match[src], message.match);
      if (next[src] - 1 > match[src] && bug('match-from-next')) match[src] = next[src] - 1;
      advanceCommit();
      if (next[src] <= lastIndex()) replicate(src);
    } else if (message.hint < next[src]) {
      next[src] = message.hint;
      replicate(src);
    }
    serveReads();
  },
  forward(src, message) {
    const answer = (result) => send(src, { type: 'forward_reply', id: message.id, boot: message.boot, result });
    if (role === 'leader') serve(message.request, answer);
  },
  forward_reply(_src, message) {
    if (message.boot === boot || (forwards.has(message.id) && bug('reply-of-old-boot')))
      finishForward(message.id, message.result);
  },
};

function hear({ src, body }) {
  if (body.type === 'init') {
    me = body.node_id;
    peers = body.node_ids.filter((id) => id !== me);
    majority = Math.floor(body.node_ids.length / 2) + 1;
    boot = `${Date.now()}-${Math.floor(Math.random() * 1e9)}`;
    recover(body.config.balances);
    monotonic('term', term);
    resetElectionTimer();
    setInterval(tick, TICK_MS);
    return send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  }
  if (['transfer', 'balance', 'read'].includes(body.type)) return onRequest(src, body);
  if (!Object.hasOwn(handlers, body.type)) return send(src, { type: 'error', code: 10, in_reply_to: body.msg_id });
  if (body.term > term) {
    term = body.term;
    votedFor = leader = null;
    follow();
    let durable = true;
    if (body.type !== 'vote' && bug('term-not-persisted')) durable = false;
    if (durable) saveTerm();
    monotonic('term', term);
  }
  handlers[body.type](src, body);
}

let buffered = '';
process.stdin.setEncoding('utf8');
process.stdin.on('data', (chunk) => {
  const lines = (buffered + chunk).split('\n');
  buffered = lines.pop();
  for (const line of lines) if (line.trim()) hear(JSON.parse(line));
});
process.stdin.on('end', () => process.exit(0));
