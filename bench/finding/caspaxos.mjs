// lin-kv: one CASPaxos register per key, with no leader and no log. Every node is a proposer and an acceptor.
// A ballot is [round, node index, boot count]. A register holds its value and the ID of each proposer's last change.
import { bug, fail, me, now, ok, send, serve, sleep, Wal } from './stdio-node.mjs';

const RESEND_MS = 40;
const BACKOFF_MS = 10;
const DEADLINE_MS = 900;
const EMPTY_SLOT = { promised: [0, 0, 0], accepted: [0, 0, 0], register: { lastChange: {} } };

const slots = new Map();
const queues = new Map();
const voteHandlers = new Map();
let wal;
let boot = 0;
let round = 0;
let requestCount = 0;

const compare = (a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2];

function recover() {
  wal = new Wal('acceptor');
  for (const record of wal.records) {
    if (record.boot) boot = record.boot;
    else slots.set(record.key, record);
  }
  wal.replace([{ boot: ++boot }, ...slots.values()]);
}

function store(slot, sync = true) {
  wal.append(slot, sync);
  slots.set(slot.key, slot);
}

function prepare({ key, ballot, phase }, proposer) {
  const slot = slots.get(key) ?? EMPTY_SLOT;
  if (compare(ballot, slot.promised) < 0) return send(proposer, { type: 'reject', phase, promised: slot.promised });
  store({ ...slot, key, promised: ballot }, bug !== 'promise-not-synced');
  send(proposer, { type: 'promise', phase, accepted: slot.accepted, register: slot.register });
}

function accept({ key, ballot, phase, register }, proposer) {
  const { promised } = slots.get(key) ?? EMPTY_SLOT;
  if (compare(ballot, promised) < 0) return send(proposer, { type: 'reject', phase, promised });
  store({ key, promised: bug === 'accept-keeps-old-promise' ? promised : ballot, accepted: ballot, register });
  send(proposer, { type: 'accepted', phase });
}

/** Resolves to the votes of a majority, or to undefined after a rejection or the deadline. */
function collectVotes(message, deadline) {
  const phase = `${message.type}/${message.ballot}`;
  const missing = new Set(me.ids);
  const votes = [];
  return new Promise((resolve) => {
    const timer = setInterval(transmit, RESEND_MS);
    function finish(result) {
      clearInterval(timer);
      voteHandlers.delete(phase);
      resolve(result);
    }
    function transmit() {
      if (now() >= deadline) return finish();
      for (const acceptor of missing) send(acceptor, { ...message, phase });
    }
    voteHandlers.set(phase, (vote, acceptor) => {
      if (vote.type === 'reject') return finish();
      if (missing.delete(acceptor) || bug === 'duplicate-votes-counted') votes.push(vote);
      if (votes.length >= me.majority) finish(votes);
    });
    transmit();
  });
}

function receiveVote(vote, acceptor) {
  if (vote.promised) round = Math.max(round, vote.promised[0]);
  voteHandlers.get(vote.phase)?.(vote, acceptor);
}

function pickNewer(a, b) {
  const isNewer = bug === 'ballots-compared-as-text' ? a.accepted > b.accepted : compare(a.accepted, b.accepted) > 0;
  return isNewer ? a : b;
}

function evaluate(request, id, register) {
  // Another proposer may have completed an attempt that this one saw rejected.
  if (register.lastChange[me.id] === id && bug !== 'retry-applies-again') return { register };
  if (request.type !== 'write' && register.value === undefined) return { register, error: 20 };
  if (request.type === 'read') return { register, result: { value: register.value } };
  if (request.type === 'cas' && register.value !== request.from) return { register, error: 22 };
  const value = request.type === 'cas' ? request.to : request.value;
  return { register: { value, lastChange: { ...register.lastChange, [me.id]: id } } };
}

async function attempt(request, id, deadline) {
  const { key } = request;
  round = Math.max(round, (slots.get(key) ?? EMPTY_SLOT).promised[0]) + 1;
  const ballot = [round, me.ids.indexOf(me.id), boot];
  const promises = await collectVotes({ type: 'prepare', key, ballot }, deadline);
  if (!promises) return undefined;
  const outcome = evaluate(request, id, promises.reduce(pickNewer).register);
  if (request.type === 'read' && bug === 'read-skips-accept') return outcome;
  const votes = await collectVotes({ type: 'accept', key, ballot, register: outcome.register }, deadline);
  return votes && outcome;
}

async function propose(request, client, deadline) {
  const id = `${boot}.${++requestCount}`;
  for (let tries = 1; now() < deadline; tries++) {
    const outcome = await attempt(request, id, deadline);
    if (outcome?.error) return fail(client, request, outcome.error);
    if (outcome) return ok(client, request, outcome.result);
    await sleep(Math.min(Math.random() * BACKOFF_MS * 2 ** tries, Math.max(0, deadline - now())));
  }
  fail(client, request, request.type === 'read' ? 11 : 13);
}

/** Runs the requests for a key one at a time, because a register remembers only one change per proposer. */
function enqueue(request, client) {
  const deadline = now() + DEADLINE_MS;
  const previous = queues.get(request.key) ?? Promise.resolve();
  const done = previous.then(() => propose(request, client, deadline));
  queues.set(request.key, done);
}

serve(recover, {
  read: enqueue,
  write: enqueue,
  cas: enqueue,
  prepare,
  accept,
  promise: receiveVote,
  accepted: receiveVote,
  reject: receiveVote,
});
