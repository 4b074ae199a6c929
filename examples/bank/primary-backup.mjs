// A primary-backup bank. The first node is the primary: it orders the transfers in a log, and commits an entry once
// every backup has it on disk. Any node serves reads from its own copy. There is no failover, so the bank is
// unavailable for transfers while any node is.
//
// With --ack-early, the primary acknowledges a transfer before the backups have it. That is a bug.
import { appendFileSync, fsyncSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const ACK_EARLY = process.argv.includes('--ack-early');
const RETRANSMIT_MS = 100;
const MAX_ENTRIES_PER_MESSAGE = 200;
const LOG_PATH = join(process.env.TOUCHSTONE_DATA_DIR, 'transfers.jsonl');
const logFile = openSync(LOG_PATH, 'a');

let id;
let primary;
let backups;
let balances;
let allowsOverdraft = false;
/** The transfers on this node's disk. A backup's log is a prefix of the primary's. */
let log;
/** How many entries of the log are applied to the balances. */
let committed = 0;
/** By tx, so that a repeated request is not applied twice. */
const results = new Map();
/** Primary only: the length of each backup's log. */
const stored = new Map();
/** Replies that wait until `length` entries are committed. */
const waiting = [];

function send(dest, body) {
  console.log(JSON.stringify({ src: id, dest, body }));
}

/** States an invariant, which Touchstone checks across all nodes and restarts. */
function report(kind, fields) {
  console.log(JSON.stringify({ kind, ...fields }));
}

function reply(client, request, body) {
  send(client, { ...body, in_reply_to: request.msg_id });
}

const handlers = {
  init(src, body) {
    if (id === undefined) start(body);
    reply(src, body, { type: 'init_ok' });
  },
  transfer(client, request) {
    if (id !== primary) return send(primary, { type: 'forward', client, request });
    const { tx, from, to, amount } = request;
    save([{ tx, from, to, amount }]);
    whenCommitted(() => reply(client, request, { type: 'transfer_ok', result: results.get(tx) }));
    advanceCommit();
    replicate();
  },
  // Every committed entry is in this node's log. A read that waits for the whole log therefore misses none.
  balance(client, request) {
    whenCommitted(() => reply(client, request, { type: 'balance_ok', balance: balances[request.account] }));
  },
  read(client, request) {
    whenCommitted(() => reply(client, request, { type: 'read_ok', balances }));
  },
  forward(_backup, { client, request }) {
    handlers.transfer(client, request);
  },
  replicate(_primary, { offset, entries, commit }) {
    if (offset <= log.length) save(entries.slice(log.length - offset));
    commitUpTo(Math.min(commit, log.length));
    send(primary, { type: 'stored', length: log.length });
  },
  stored(backup, { length }) {
    if (length <= stored.get(backup)) return;
    stored.set(backup, length);
    advanceCommit();
    replicate();
  },
};

function start({ node_id, node_ids, config }) {
  id = node_id;
  [primary, ...backups] = node_ids;
  balances = config.balances;
  allowsOverdraft = config.negativeBalances === true;
  // A crash can cut off the last line, or leave zeros in place of unsynced data.
  const [saved] = readFileSync(LOG_PATH, 'utf8').split('\0');
  ftruncateSync(logFile, Buffer.from(saved).lastIndexOf('\n') + 1);
  fsyncSync(logFile);
  const lines = saved.split('\n').slice(0, -1);
  log = lines.map((line) => JSON.parse(line));
  report('monotonic', { key: 'log length', value: log.length });
  if (id !== primary) return;
  for (const backup of backups) stored.set(backup, 0);
  advanceCommit();
  setInterval(replicate, RETRANSMIT_MS);
}

/** Makes entries durable. If the sync fails, the exception ends the node before it acknowledges them. */
function save(entries) {
  if (entries.length === 0) return;
  appendFileSync(logFile, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
  fsyncSync(logFile);
  log.push(...entries);
  // Only after the sync: until then, a power failure may take the entries back.
  report('monotonic', { key: 'log length', value: log.length });
}

function replicate() {
  for (const [backup, offset] of stored) {
    const entries = log.slice(offset, offset + MAX_ENTRIES_PER_MESSAGE);
    send(backup, { type: 'replicate', offset, entries, commit: committed });
  }
}

function advanceCommit() {
  commitUpTo(ACK_EARLY ? log.length : Math.min(log.length, ...stored.values()));
}

function commitUpTo(length) {
  while (committed < length) apply(log[committed++]);
  while (waiting.length > 0 && waiting[0].length <= committed) waiting.shift().action();
}

/** Runs `action` once everything that is now in the log is committed. */
function whenCommitted(action) {
  if (committed === log.length) action();
  else waiting.push({ length: log.length, action });
}

function apply({ tx, from, to, amount }) {
  report('agree', { key: `entry/${committed}`, value: tx });
  if (results.has(tx)) return report('reached', { name: 'repeated transfer' });
  const isCovered = allowsOverdraft || balances[from] >= amount;
  if (isCovered) {
    balances[from] -= amount;
    balances[to] += amount;
  }
  results.set(tx, isCovered ? 'applied' : 'refused');
}

function findError(body) {
  if (!Object.hasOwn(handlers, body.type)) return { code: 10, text: 'not supported' };
  const { type, tx, from, to, amount, account } = body;
  const accounts = { transfer: [from, to], balance: [account] }[type] ?? [];
  if (!accounts.every((name) => Object.hasOwn(balances, name))) return { code: 20, text: 'no such account' };
  const isWellFormed = typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
  return type === 'transfer' && !isWellFormed ? { code: 12, text: 'expected a tx and a positive amount' } : undefined;
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const error = findError(body);
  if (error === undefined) handlers[body.type](src, body);
  else reply(src, body, { type: 'error', ...error });
});
