// A minimal bank. The first node is the primary and keeps the ledger; the others forward requests to it.
// Each line on standard input is a message, and so is each line on standard output. Log to standard error.
import { appendFileSync, fsyncSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const LOG_PATH = join(process.env.TOUCHSTONE_DATA_DIR, 'transfers.jsonl');
const logFile = openSync(LOG_PATH, 'a');
/** By tx, so that a repeated request is not applied twice. */
const results = new Map();
let id;
let primary;
let balances;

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

function handle({ src, body }) {
  if (body.type === 'init') {
    if (id === undefined) start(body);
    reply(src, body, { type: 'init_ok' });
  } else if (body.type === 'forward') reply(body.client, body.request, execute(body.request));
  else if (id === primary) reply(src, body, execute(body));
  else send(primary, { type: 'forward', client: src, request: body });
}

function start(init) {
  id = init.node_id;
  primary = init.node_ids[0];
  balances = init.config.balances;
  // A crash can cut off the last line, or leave zeros in place of unsynced data.
  const [saved] = readFileSync(LOG_PATH, 'utf8').split('\0');
  ftruncateSync(logFile, Buffer.from(saved).lastIndexOf('\n') + 1);
  fsyncSync(logFile);
  for (const line of saved.split('\n').slice(0, -1)) apply(JSON.parse(line));
  report('monotonic', { key: 'transfers', value: results.size });
}

function execute(request) {
  if (['from', 'to', 'account'].some((key) => key in request && !Object.hasOwn(balances, request[key])))
    return { type: 'error', code: 20, text: 'no such account' };
  switch (request.type) {
    case 'transfer':
      if (request.amount <= 0) return { type: 'error', code: 12, text: 'the amount must be positive' };
      if (!results.has(request.tx)) {
        save(request);
        apply(request);
        report('monotonic', { key: 'transfers', value: results.size });
      } else report('reached', { name: 'repeated transfer' });
      return { type: 'transfer_ok', result: results.get(request.tx) };
    case 'balance':
      return { type: 'balance_ok', balance: balances[request.account] };
    case 'read':
      return { type: 'read_ok', balances };
    default:
      return { type: 'error', code: 10, text: 'not supported' };
  }
}

/** Makes a transfer durable. If the sync fails, the exception ends the node before it replies. */
function save(transfer) {
  appendFileSync(logFile, `${JSON.stringify(transfer)}\n`);
  fsyncSync(logFile);
}

function apply({ tx, from, to, amount }) {
  const isCovered = balances[from] >= amount;
  if (isCovered) {
    balances[from] -= amount;
    balances[to] += amount;
  }
  results.set(tx, isCovered ? 'applied' : 'refused');
  report('agree', { key: `transfer/${results.size}`, value: [tx, results.get(tx)] });
  report('assert', { name: 'no overdraft', ok: balances[from] >= 0, account: from, balance: balances[from] });
}

createInterface({ input: process.stdin }).on('line', (line) => handle(JSON.parse(line)));
