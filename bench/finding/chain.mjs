// chain.yaml: chain replication. Appends enter at the head. The tail acknowledges them, and serves reads under a lease.
// The middle node is also the master. It expels silent members, and adds them at the tail when they return.
// The master never leaves the chain, so no append succeeds while it is down.
import { bug, fail, me, now, ok, send, serve, Wal } from './stdio-node.mjs';

const TICK_MS = 500;
const DEADLINE_MS = 1500;
const LEASE_MS = 2000;
const EXPEL_MS = 4000;

const master = { wal: undefined, view: undefined, heard: {} };
const pending = new Map();
/** `joined` has the epoch in which each member last entered the chain. */
let view = { epoch: 0, chain: [], joined: {} };
let wal;
let boot = 0;
let requestCount = 0;
let log = [];
let loggedIds = new Set();
/** The value of `view.joined` for which this node has copied its predecessor's log. */
let copiedFor = 1;
let successorLength = 0;
let leaseEnd = -Infinity;

const masterId = () => me.ids[me.ids.length >> 1];
const neighbor = (offset) => view.chain[view.chain.indexOf(me.id) + offset];
const isReady = () => view.joined[me.id] === copiedFor;
const isTail = () => view.chain.at(-1) === me.id;
const idsOf = (entries) => new Set(entries.map(({ id }) => id));
const save = () => wal.replace([{ boot, copiedFor, log }]);

function startMaster() {
  master.wal = new Wal('master');
  const joined = Object.fromEntries(me.ids.map((id) => [id, 1]));
  master.view = master.wal.records[0] ?? { epoch: 1, chain: me.ids, joined };
  // The previous incarnation may have granted a lease just before it crashed.
  for (const id of me.ids) master.heard[id] = bug === 'master-forgets-leases' ? -Infinity : now();
  setInterval(expelSilentMembers, TICK_MS);
}

function changeChain(chain) {
  const epoch = master.view.epoch + 1;
  const joined = Object.fromEntries(chain.map((id) => [id, master.view.joined[id] ?? epoch]));
  master.view = { epoch, chain, joined };
  master.wal.replace([master.view]);
  for (const id of chain) send(id, { type: 'view_changed' });
}

function expelSilentMembers() {
  const alive = master.view.chain.filter((id) => id === me.id || now() - master.heard[id] < EXPEL_MS);
  if (alive.length < master.view.chain.length) changeChain(alive);
}

function grantLease(message, member) {
  master.heard[member] = now();
  if (!master.view.chain.includes(member)) changeChain([...master.view.chain, member]);
  send(member, { type: 'lease', boot: message.boot, sent: message.sent, view: master.view });
}

function renewLease() {
  send(masterId(), { type: 'renew', boot, sent: now() });
}

function receiveLease(message) {
  if (message.boot !== boot || message.view.epoch < view.epoch) return;
  const isNewView = message.view.epoch > view.epoch;
  view = message.view;
  leaseEnd = Math.max(leaseEnd, (bug === 'lease-starts-at-receipt' ? now() : message.sent) + LEASE_MS);
  if (!isReady()) send(neighbor(-1), { type: 'fetch', epoch: view.epoch });
  if (!isNewView) return;
  successorLength = 0;
  for (const id of pending.keys()) dispatch(id);
}

function sendSnapshot({ epoch }, joiner) {
  if (epoch === view.epoch && isReady()) send(joiner, { type: 'snapshot', epoch, log });
}

function installSnapshot(message) {
  if (message.epoch !== view.epoch || isReady()) return;
  // An expelled head may have entries that no other member received.
  log = bug === 'rejoin-keeps-own-log' ? [...log, ...message.log.slice(log.length)] : message.log;
  loggedIds = idsOf(log);
  copiedFor = view.joined[me.id];
  save();
}

function propagate(at) {
  send(neighbor(1), { type: 'update', epoch: view.epoch, at, entries: log.slice(at) });
}

function extendLog(entries) {
  wal.append({ entries });
  log.push(...entries);
  for (const { id } of entries) loggedIds.add(id);
  if (!isTail()) return propagate(log.length - entries.length);
  for (const { id, origin } of entries) send(origin, { type: 'done', id });
}

function submit({ id, key, value }, origin) {
  if (view.chain[0] === me.id && isReady() && !loggedIds.has(id)) extendLog([{ id, origin, key, value }]);
}

function update({ epoch, at, entries }, predecessor) {
  if (epoch !== view.epoch || !isReady()) return;
  if (at > log.length && bug !== 'gap-not-detected') return;
  const fresh = entries.filter((_, index) => at + index >= log.length);
  if (fresh.length > 0) extendLog(fresh);
  send(predecessor, { type: 'updated', epoch, length: log.length });
}

function updated({ epoch, length }) {
  if (epoch === view.epoch) successorLength = Math.max(successorLength, length);
}

function query({ id, key }, origin) {
  if (!isTail() || now() >= leaseEnd) return;
  if (!isReady() && bug !== 'joiner-reads-early') return;
  const parts = log.filter((entry) => entry.key === key).map((entry) => entry.value);
  send(origin, { type: 'done', id, result: { value: parts.join('') } });
}

/** Repeats an acknowledgement, which may have been lost. */
function confirm({ id }, origin) {
  if (isTail() && isReady() && loggedIds.has(id)) send(origin, { type: 'done', id });
}

function receiveRequest(request, client) {
  const id = `${me.id}.${boot}.${++requestCount}`;
  pending.set(id, { request, client, since: now() });
  dispatch(id);
}

function dispatch(id, isRetry = false) {
  if (view.epoch === 0) return;
  const { type, key, value } = pending.get(id).request;
  if (type === 'get') return send(view.chain.at(-1), { type: 'query', id, key });
  send(view.chain[0], { type: 'submit', id, key, value });
  if (isRetry) send(view.chain.at(-1), { type: 'confirm', id });
}

function done({ id, result }) {
  const waiting = pending.get(id);
  if (pending.delete(id)) ok(waiting.client, waiting.request, result);
}

function tick() {
  renewLease();
  if (isReady() && !isTail() && successorLength < log.length) propagate(successorLength);
  for (const [id, { request, client, since }] of pending) {
    if (now() - since < DEADLINE_MS) {
      dispatch(id, true);
    } else {
      pending.delete(id);
      fail(client, request, request.type === 'get' ? 11 : 13);
    }
  }
}

function recover() {
  wal = new Wal('log');
  for (const record of wal.records) {
    if (record.entries) log.push(...record.entries);
    else ({ boot, copiedFor, log } = record);
  }
  if (bug !== 'ids-not-recovered') loggedIds = idsOf(log);
  boot++;
  save();
  if (me.id === masterId()) startMaster();
  renewLease();
  setInterval(tick, TICK_MS);
}

serve(recover, {
  get: receiveRequest,
  append: receiveRequest,
  renew: grantLease,
  lease: receiveLease,
  view_changed: renewLease,
  fetch: sendSnapshot,
  snapshot: installSnapshot,
  submit,
  update,
  updated,
  query,
  confirm,
  done,
});
