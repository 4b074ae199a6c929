// An example node for branch-bank. It implements specs/README.md and specs/branch-bank/README.md.
import { event, id, reply, send, serve } from '../../link.mjs';

const MAX_RETRANSMITTED_WRITES = 4; // to one branch at a time

let names = [];
let others = [];
let balance;
let retransmitMs;
function init({ node_ids, config }) {
  names = node_ids;
  others = names.filter((name) => name !== id);
  balance = config.initialBalance;
  retransmitMs = config.retransmitMs;
  setInterval(retransmit, retransmitMs);
}

let clock = 0;
const tick = (received = 0) => (clock = Math.max(clock, received) + 1);

// The version vector: for each branch, how many of its writes have been applied here.
const writes = {};
const hasApplied = ({ seen = {}, also = [] }) =>
  [...Object.entries(seen), ...also].every(([by, seq]) => seq <= (writes[by] ?? 0));
const account = () => ({ account: 'joint', balance, seen: { ...writes } });

// By tx: the transaction's kind and amount, its outcome, and the reply that this branch gave the client.
const transactions = new Map();
function apply({ by, seq, kind, tx, amount }) {
  const change = kind === 'deposit' ? amount : -amount;
  balance += change;
  writes[by] = seq;
  transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, seq] } });
  event('apply', { by, seq, tx, account: 'joint', change, balance });
}

const isInvalid = ({ type, tx, amount }) =>
  type !== 'query' && (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0);

function handleRequest({ type: kind, tx, amount, request }) {
  if (kind === 'query') return { type: 'query_ok', result: 'read', ...account() };
  if (!transactions.has(tx)) {
    if (kind === 'deposit' || amount <= balance) accept({ kind, tx, amount, request });
    else transactions.set(tx, { kind, amount, outcome: { result: 'refused' } });
  }
  const transaction = transactions.get(tx);
  if (transaction.kind !== kind || transaction.amount !== amount)
    return { type: 'error', code: 12, text: `${tx} is already used by another transaction` };
  transaction.response ??= { type: `${kind}_ok`, tx, ...transaction.outcome, ...account() };
  return transaction.response;
}

// A write accepted here is sent to every other branch and retransmitted until that branch acknowledges it.
let unacknowledged = [];
function accept({ kind, tx, amount, request }) {
  const seen = { ...writes };
  const seq = (writes[id] ?? 0) + 1;
  apply({ by: id, seq, kind, tx, amount });
  const message = { type: `propagate_${kind}`, by: id, seq, tx, amount, balance, seen, request };
  for (const branch of others) {
    unacknowledged.push({ branch, message, since: Date.now() });
    send(branch, { ...message, clock: tick() });
  }
}
function onAcknowledgment(src, { seq }) {
  unacknowledged = unacknowledged.filter(({ branch, message }) => branch !== src || message.seq !== seq);
}
function retransmit() {
  for (const branch of others) {
    const oldest = unacknowledged.filter((pending) => pending.branch === branch).slice(0, MAX_RETRANSMITTED_WRITES);
    for (const { message, since } of oldest)
      if (Date.now() - since >= retransmitMs) send(branch, { ...message, clock: tick() });
  }
}

// A client request or a remote write waits until all the writes that it depends on have been applied.
const waiting = [];
const nextReady = () => waiting.findIndex(({ body }) => hasApplied(body));
function serveOrHold(src, body) {
  const { type, by, seq, request } = body;
  const error = isInvalid(body) && { type: 'error', code: 12, text: 'expected a tx and a positive amount' };
  event('receive', { clock: tick(body.clock), interface: type, from: src, by, seq, request });
  const arrived = { src, body };
  if (error) reply(src, body, error);
  else waiting.push(arrived);
  for (let next = nextReady(); next >= 0; next = nextReady()) {
    const [{ src, body }] = waiting.splice(next, 1);
    reply(src, body, names.includes(src) ? applyRemoteWrite(body) : handleRequest(body));
  }
  if (waiting.includes(arrived) && !names.includes(src)) event('hold', { interface: type, from: src });
}
function applyRemoteWrite({ type, by, seq, tx, amount }) {
  if (!hasApplied({ seen: { [by]: seq } })) apply({ by, seq, kind: type.replace('propagate_', ''), tx, amount });
  return { type: `${type}_ok`, by, seq };
}

const HANDLERS = {
  query: serveOrHold,
  deposit: serveOrHold,
  withdraw: serveOrHold,
  propagate_deposit: serveOrHold,
  propagate_withdraw: serveOrHold,
  propagate_deposit_ok: onAcknowledgment,
  propagate_withdraw_ok: onAcknowledgment,
  init(src, body) {
    if (names.length === 0) init(body); // init may be delivered more than once
    reply(src, body, { type: 'init_ok' });
  },
  dump(src, body) {
    const version = Object.values(writes).reduce((sum, seq) => sum + seq, 0);
    const accounts = body.after === undefined ? [{ version, ...account() }] : [];
    reply(src, body, { type: 'dump_ok', accounts, more: false });
  },
  outcome(src, body) {
    const outcomes = { applied: 'applied', refused: 'never' };
    const outcome = outcomes[transactions.get(body.tx)?.outcome.result] ?? 'unknown';
    reply(src, body, { type: 'outcome_ok', tx: body.tx, outcome });
  },
};

function dispatch(src, body) {
  if (Object.hasOwn(HANDLERS, body.type)) HANDLERS[body.type](src, body);
  else reply(src, body, { type: 'error', code: 10, text: `unknown message type: ${body.type}` });
}

await serve(dispatch, {
  state: () => ({ balance, writes, waiting: waiting.length, unacknowledged: unacknowledged.length }),
});
