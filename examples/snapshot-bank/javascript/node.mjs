// An example node for snapshot-bank. It implements specs/README.md and specs/snapshot-bank/README.md.
import { consumed, event, id, reply, send, serve } from '../../link.mjs';

let names = [];
let members = new Set(); // the nodes that have joined
let version = 0;
let balance;
const account = () => ({ account: id, version, balance });
const error = (code, text) => ({ type: 'error', code, text });

function init({ node_ids, config }) {
  names = node_ids;
  members = new Set(names.filter((name) => !config.late.includes(name)));
  balance = config.balances[id];
  if (config.manual) enableManualReceive();
  if (members.has(id)) report('join', account());
}

// Every local event and every message to another node advances the vector clock.
const vclock = { [id]: 0 };
function report(kind, fields) {
  vclock[id]++;
  event(kind, { ...fields, vclock });
}
function sendTo(nodes, body) {
  for (const node of nodes) {
    vclock[id]++;
    send(node, { ...body, vclock });
  }
}

function change(kind, { tx, amount }) {
  const previous = version++;
  balance += kind === 'credit' ? amount : -amount;
  report(kind, { tx, amount, previous, ...account() });
  return { previous, ...account() };
}

// The Chandy-Lamport snapshot: record the local state first, then the transfers in flight on each incoming channel.
const snapshots = new Map();
const complete = []; // names of the snapshots that are complete here, in order of completion
function record(snapshot, isInitiator) {
  report('record', { snapshot, balance });
  const others = [...members].filter((name) => name !== id);
  const arrived = new Map(others.map((name) => [name, []]));
  snapshots.set(snapshot, { balance, arrived, open: new Set(others), isInitiator });
  sendTo(others, { type: 'SnapshotToken', snapshot });
  if (others.length === 0) complete.push(snapshot);
}
function close(snapshot, from) {
  const { arrived, open } = snapshots.get(snapshot);
  open.delete(from);
  if (open.size === 0) complete.push(snapshot);
  const transfers = arrived.get(from).map(({ tx }) => tx);
  report('channel', { snapshot, from, amount: sumOf(arrived.get(from)), transfers });
}
const sumOf = (transfers) => transfers.reduce((sum, { amount }) => sum + amount, 0);

// Messages from other nodes.
const PEER_HANDLERS = {
  Transfer(src, body) {
    change('credit', body);
    for (const { arrived, open } of snapshots.values()) if (open.has(src)) arrived.get(src).push(body);
  },
  SnapshotToken(src, { snapshot }) {
    if (!snapshots.has(snapshot)) record(snapshot, false);
    close(snapshot, src);
  },
  Hello(src, { msg_id }) {
    members.add(src);
    sendTo([src], { type: 'Hello_ok', in_reply_to: msg_id });
  },
  Hello_ok(src) {
    awaitingHello.delete(src);
    replyToCreates();
  },
};

// Requests from clients and the harness. A handler returns undefined if it will reply later.
const transfers = new Map();
const REQUEST_HANDLERS = {
  init(_, body) {
    if (names.length === 0) init(body); // init may be delivered more than once
    return { type: 'init_ok' };
  },
  balance: () => ({ type: 'balance_ok', result: 'read', ...account() }),
  dump: (_, { after }) => ({ type: 'dump_ok', accounts: after === undefined ? [account()] : [], more: false }),
  outcome(_, { tx }) {
    const outcomes = { applied: 'applied', refused: 'never' };
    return { type: 'outcome_ok', tx, outcome: outcomes[transfers.get(tx)?.response.result] ?? 'unknown' };
  },
  create(src, body) {
    createRequests.push([src, body]);
    if (!members.has(id)) join();
    replyToCreates();
  },
  send(_, { tx, to, amount }) {
    if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0)
      return error(12, 'expected a tx and a positive amount');
    if (to === id || !members.has(to)) return error(1, `${to} is not another node that has joined`);
    const transfer = transfers.get(tx) ?? { to, amount, response: sendTransfer(to, { tx, amount }) };
    if (transfer.to !== to || transfer.amount !== amount) return error(12, `${tx} is already used by another transfer`);
    transfers.set(tx, transfer);
    return transfer.response;
  },
  snapshot(_, { snapshot }) {
    if (typeof snapshot !== 'string' || snapshot === '') return error(12, 'expected the name of a snapshot');
    if (!snapshots.has(snapshot)) record(snapshot, true);
    if (!snapshots.get(snapshot).isInitiator) return error(21, `${snapshot} was started by another node`);
    return { type: 'snapshot_ok', result: 'begun', snapshot };
  },
  collect(_, body) {
    const snapshot = body.snapshot ?? complete.at(-1);
    if (!complete.includes(snapshot)) return error(11, 'the snapshot is not complete here');
    const { balance, arrived } = snapshots.get(snapshot);
    const channels = [...arrived].map(([from, transfers]) => ({ from, amount: sumOf(transfers) }));
    return { type: 'collect_ok', result: 'collected', snapshot, account: id, balance, channels };
  },
};
const BEFORE_JOINING = ['init', 'balance', 'dump', 'outcome', 'create'];

function sendTransfer(to, transfer) {
  const response = { type: 'send_ok', tx: transfer.tx };
  if (balance < transfer.amount) return { ...response, result: 'refused', ...account() };
  const changed = change('debit', transfer);
  sendTo([to], { type: 'Transfer', ...transfer });
  return { ...response, result: 'applied', ...changed };
}

// A node that joins late replies to `create` once every other node has acknowledged its Hello.
const createRequests = [];
const awaitingHello = new Set();
function join() {
  members.add(id);
  report('join', account());
  for (const name of names) if (name !== id) awaitingHello.add(name);
  sendTo(awaitingHello, { type: 'Hello' });
}
function replyToCreates() {
  while (createRequests.length > 0 && awaitingHello.size === 0)
    reply(...createRequests.pop(), { type: 'create_ok', result: 'created' });
}

// Manual mode: clients decide when messages are consumed. `receive` consumes one message, and `receiveAll` consumes
// all messages until a client sends `keep`.
let channels; // unconsumed messages, by sender
let isDraining = false;
const drainRequests = []; // requests that are waiting for the channels to be empty
function enableManualReceive() {
  channels = new Map(names.map((name) => [name, []]));
  Object.assign(REQUEST_HANDLERS, {
    receive: (_, { from }) => receive(from) ?? error(22, 'no message is waiting'),
    receiveAll(src, body) {
      drainRequests.push([src, body]);
      if (!isDraining) for (const _ of [...channels.values()].flat()) receiveSoon();
      isDraining = true;
      replyToDrains();
    },
    keep(src, body) {
      drainRequests.push([src, body]);
      replyToDrains();
    },
  });
}
function receive(from) {
  const waiting = [...channels].filter(([name, { length }]) => length > 0 && name === (from ?? name));
  if (waiting.length === 0) return undefined;
  const [src, channel] = waiting[Math.floor(Math.random() * waiting.length)];
  const { delivery, body } = channel.shift();
  event('recv', { delivery });
  const isNew = consume(src, body);
  replyToDrains();
  if (!isNew) return receive(from);
  const { type, vclock, msg_id, ...content } = body;
  return { type: 'receive_ok', result: 'received', message: type, from: src, ...content, ...account() };
}
const receiveSoon = () => setTimeout(receive, 2 * Math.random());
function replyToDrains() {
  while (drainRequests.length > 0 && [...channels.values()].flat().length === 0) {
    const [src, body] = drainRequests.shift();
    isDraining = body.type === 'receiveAll';
    reply(src, body, { type: `${body.type}_ok`, result: isDraining ? 'received' : 'kept' });
  }
}

const consumedIds = new Set();
function consume(src, body) {
  if (!names.includes(src)) {
    const response = handleRequest(src, body);
    if (response !== undefined) reply(src, body, response);
    return true;
  }
  const received = body.vclock ?? {};
  for (const [node, count] of Object.entries(received)) vclock[node] = Math.max(vclock[node] ?? 0, count);
  if (consumedIds.has(`${src} ${body.msg_id}`)) return false;
  consumedIds.add(`${src} ${body.msg_id}`);
  PEER_HANDLERS[body.type](src, body);
  return true;
}
function handleRequest(src, body) {
  if (!members.has(id) && !BEFORE_JOINING.includes(body.type)) return error(11, 'this node has not joined yet');
  const handle = Object.hasOwn(REQUEST_HANDLERS, body.type)
    ? REQUEST_HANDLERS[body.type]
    : () => error(10, 'unknown message type');
  return handle(src, body);
}

function dispatch(src, body) {
  if (channels === undefined) return consume(src, body);
  const delivery = consumed.upTo;
  consumed.upTo = undefined; // deliveries are consumed out of order, so report each with `recv`
  if (body.type === 'Transfer' || body.type === 'SnapshotToken') {
    channels.get(src).push({ delivery, body });
    if (isDraining) receiveSoon();
  } else {
    event('recv', { delivery });
    consume(src, body);
  }
}

await serve(dispatch, { state: () => ({ balance, vclock, snapshots }) });
