// An example node for mutex-ledger. It implements specs/README.md and specs/mutex-ledger/README.md.
import { createHash } from 'node:crypto';
import { event, id, reply, send, serve } from '../../link.mjs';

const HASHED_FIELDS = ['height', 'prev', 'from', 'to', 'amount', 'tx'];

let names = [];
let config;
let clock = 0;
const tick = (received = 0) => (clock = Math.max(clock, received) + 1);
/** Sends a message to every other node, and returns "NODE MSG_ID" for each. */
function broadcast(body) {
  const others = names.filter((name) => name !== id);
  return others.map((name) => {
    const msgId = send(name, { clock: tick(), ...body });
    return `${name} ${msgId}`;
  });
}

// The ledger: the balances and the chain of blocks that produced them.
const table = new Map(); // the version and balance, by account
const outcomes = new Map(); // by tx
const early = new Map(); // blocks that arrived before their predecessors, by height
let height = 0;
let head = '0'.repeat(64);
function hashOf(block) {
  const { from, to, amount, prev } = block;
  const parts = HASHED_FIELDS.map((field) => `${Buffer.byteLength(String(block[field]))}:${block[field]},`);
  const text = config.hashProfile === 'concatenation' ? `${from}${to}${amount}${prev}` : parts.join('');
  return createHash('sha256').update(text).digest('hex');
}
function append(block) {
  event('block', block);
  const funds = table.get(block.from).balance;
  event('assert', { name: 'no overdraft', ok: funds >= block.amount, funds }); // an invariant, which Touchstone checks
  height = block.height;
  head = block.hash;
  outcomes.set(block.tx, 'applied');
  return [
    [block.from, -block.amount],
    [block.to, block.amount],
  ].map(([account, change]) => {
    const { version, balance } = table.get(account);
    table.set(account, { version: version + 1, balance: balance + change });
    return { account, previous: version, ...table.get(account) };
  });
}

// Lamport's mutual exclusion: request the lock, and enter the critical section as soon as that is allowed.
const queue = new Map(); // the stamps of pending lock requests, by node
const transfers = new Map(); // by tx
const backlog = []; // the txs that wait for their turn
let awaited = new Set(); // "NODE MSG_ID" of each unanswered REQUEST
let current; // the tx for which this node has requested the lock
let request = 0; // the number of that request
let isInside = false;
function isFirstInQueue() {
  const inOrder = [...queue].sort(([a, stampA], [b, stampB]) => stampA - stampB || (a < b ? -1 : 1));
  const [firstNode] = inOrder[0];
  return firstNode === id;
}
function advance() {
  if (current === undefined && backlog.length > 0) {
    current = backlog.shift();
    const stamp = tick();
    queue.set(id, stamp);
    request++;
    event('request', { request, clock: stamp, tx: current });
    awaited = new Set(broadcast({ type: 'REQUEST', request, stamp }));
  }
  if (current === undefined || isInside || awaited.size > 0 || !isFirstInQueue()) return;
  isInside = true;
  event('enter', { request, clock: tick() });
  setTimeout(decideAndLeave, config.holdMs);
}
function decide(tx, { to, amount }) {
  const own = table.get(id);
  if (outcomes.has(tx)) return { type: 'error', code: 30, text: `another account has already used tx ${tx}` };
  if (own.balance < amount) {
    event('refuse', { request, tx, account: id, ...own });
    outcomes.set(tx, 'never');
    return { type: 'transfer_ok', result: 'refused', tx, account: id, ...own };
  }
  const block = { height: height + 1, prev: head, from: id, to, amount, tx };
  block.hash = hashOf(block);
  const legs = append(block);
  broadcast({ type: 'BLOCK', ...block });
  return { type: 'transfer_ok', result: 'applied', tx, account: id, legs };
}
function decideAndLeave() {
  const transfer = transfers.get(current);
  transfer.response = decide(current, transfer);
  event('leave', { request, clock: tick() });
  queue.delete(id);
  broadcast({ type: 'RELEASE', request });
  for (const [src, body] of transfer.requests) reply(src, body, transfer.response);
  current = undefined;
  isInside = false;
  advance();
}

// Messages from other nodes.
const lastMsgId = new Map();
const PEER_HANDLERS = {
  REQUEST(src, body) {
    queue.set(src, body.stamp);
    reply(src, body, { type: 'REPLY', clock: tick() });
  },
  REPLY: (src, body) => awaited.delete(`${src} ${body.in_reply_to}`),
  RELEASE: (src) => queue.delete(src),
  BLOCK(_, body) {
    const block = Object.fromEntries([...HASHED_FIELDS, 'hash'].map((field) => [field, body[field]]));
    early.set(Math.max(block.height, height + 1), block);
    for (let next = early.get(height + 1); next !== undefined; next = early.get(height + 1)) {
      early.delete(height + 1);
      const isValid = next.height === height + 1 && next.prev === head && next.hash === hashOf(next);
      if (isValid) append(next);
      else event('reject', next);
    }
  },
};

// Requests from clients and the harness. A handler returns undefined if it will reply later.
const REQUEST_HANDLERS = {
  init(_, body) {
    if (names.length === 0) {
      names = body.node_ids;
      config = body.config;
      for (const [name, balance] of Object.entries(config.balances)) table.set(name, { version: 0, balance });
    }
    return { type: 'init_ok' };
  },
  balance: () => ({ type: 'balance_ok', result: 'read', account: id, ...table.get(id) }),
  dump(_, { after = '' }) {
    const accounts = [...table].filter(([name]) => name > after).map(([account, state]) => ({ account, ...state }));
    return { type: 'dump_ok', accounts, more: false };
  },
  outcome: (_, { tx }) => ({ type: 'outcome_ok', tx, outcome: outcomes.get(tx) ?? 'unknown' }),
  transfer(src, body) {
    const { tx, to, amount } = body;
    const isValid = typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
    if (!isValid || to === id || !names.includes(to)) return { type: 'error', code: 12, text: 'invalid transfer' };
    if (!transfers.has(tx)) {
      transfers.set(tx, { to, amount, requests: [] });
      backlog.push(tx);
    }
    const transfer = transfers.get(tx);
    if (transfer.to !== to || transfer.amount !== amount)
      return { type: 'error', code: 12, text: `${tx} is already used by another transfer` };
    transfer.requests.push([src, body]);
    return transfer.response;
  },
};

function dispatch(src, body) {
  if (Object.hasOwn(PEER_HANDLERS, body.type)) {
    tick(body.clock ?? body.stamp ?? 0);
    if (body.msg_id > (lastMsgId.get(src) ?? 0)) {
      lastMsgId.set(src, body.msg_id);
      PEER_HANDLERS[body.type](src, body);
    }
  } else {
    const isKnown = Object.hasOwn(REQUEST_HANDLERS, body.type);
    const response = isKnown
      ? REQUEST_HANDLERS[body.type](src, body)
      : { type: 'error', code: 10, text: `unknown message type: ${body.type}` };
    if (response !== undefined) reply(src, body, response);
  }
  advance();
}

await serve(dispatch, { state: () => ({ isInside, clock, queue, awaited, height }) });
