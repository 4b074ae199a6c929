// An example node for paxos-bank. It implements specs/README.md and specs/paxos-bank/.
import { id, reply, send } from '../../link.mjs';
import {
  accounts,
  changesOf,
  groupOf,
  holders,
  isValidRequest,
  outcomes,
  paxos,
  run,
  stateOf,
  transferOf,
  wouldOverdraw,
} from '../../replica.mjs';

const MAX_PREPARE_ATTEMPTS = 10; // a coordinator aborts after this many requests for a vote
const READ_MODES = ['leader', 'linearizable', 'eventual', 'own-writes'];

/** Client requests that are waiting: for a transfer (by tx), for an account's lock, and for the leader's reply. */
const waiting = new Map();
let blockedReads = [];
const forwarded = new Set();
/** By tx: how many times this node has resent to the other cluster. */
const attempts = new Map();

function onMessage(src, body) {
  const { type, command, share } = body;
  if (type === 'transfer' || type === 'balance') onRequest({ client: src, body });
  else if (type === 'FORWARD') onRequest({ client: body.from, body: body.question, forwardedBy: src });
  else if (type === 'ANSWER') {
    // Ignore a duplicate, and a reply to a request that was forwarded before a restart.
    if (forwarded.delete(`${body.to} ${body.answers}`)) reply(body.to, { msg_id: body.answers }, body.answer);
  } else if (type.startsWith('2PC-')) {
    if (paxos.isServing()) onOtherCluster(type, command, share); // only the leader acts for its cluster
  } else reply(src, body, { type: 'error', code: 10, text: 'unknown message type' });
}

// Client requests. The leader serves them, and a follower forwards them to the leader.
function onRequest(request) {
  const { client, body, forwardedBy } = request;
  const [, leader] = paxos.ballot();
  // A duplicate of a FORWARD must not apply a transfer that was rejected.
  if (forwardedBy && body.type === 'transfer' && !paxos.recordRequest({ client, msgId: body.msg_id })) return;
  if (!isValidRequest(body, READ_MODES) || !accounts.has(body.from ?? body.account))
    return fail(request, 12, 'expected valid accounts (the sender in this cluster), a positive amount and a tx');
  const isNewEnough = body.read === 'own-writes' && accounts.get(body.account).version >= body.since;
  if (body.read === 'eventual' || isNewEnough) return replyWithBalance(request);
  if (paxos.isServing()) return body.type === 'transfer' ? startTransfer(request) : startRead(request);
  if (forwardedBy !== undefined || leader === '' || leader === id) return fail(request, 11, 'no leader is known');
  forwarded.add(`${client} ${body.msg_id}`);
  send(leader, { type: 'FORWARD', from: client, question: body });
}
function respond({ client, body, forwardedBy }, response) {
  if (forwardedBy === undefined) reply(client, body, response);
  else send(forwardedBy, { type: 'ANSWER', to: client, answers: body.msg_id, answer: response });
}
const fail = (request, code, text) => respond(request, { type: 'error', code, text });

function startRead(request) {
  if (request.body.read === 'leader') replyWithBalance(request);
  else paxos.confirmLeadership(() => readWhenUnlocked(request));
}
/** Waits for the lock, because the other cluster may already have committed and acknowledged a prepared transfer. */
function readWhenUnlocked(request) {
  if (paxos.open().some(({ on }) => Object.hasOwn(on, request.body.account))) blockedReads.push(request);
  else replyWithBalance(request);
}
function replyWithBalance(request) {
  const { account } = request.body;
  respond(request, { type: 'balance_ok', result: 'read', account, ...accounts.get(account) });
}

function startTransfer(request) {
  const transfer = transferOf(request.body);
  const { tx, from, to } = transfer;
  const clusters = [groupOf(from), groupOf(to)];
  if (['commit', 'abort'].includes(stateOf(tx))) replyWithOutcome(request);
  else if (submit(clusters[0] === clusters[1] ? transfer : { ...transfer, clusters }))
    waiting.set(tx, [...(waiting.get(tx) ?? []), request]);
  else fail(request, 30, 'another transfer has locked an account');
}
function replyWithOutcome(request) {
  const { tx } = request.body;
  const { state, details } = outcomes.get(tx);
  if (state === 'commit') respond(request, { type: 'transfer_ok', result: 'applied', tx, legs: details });
  else if (details === undefined) fail(request, 14, 'aborted: the other cluster did not vote to commit');
  else respond(request, { type: 'transfer_ok', result: 'refused', tx, ...details });
}

/** Proposes a transfer to the cluster. Returns false if another transfer has locked one of its accounts. */
function submit(transfer) {
  const changed = changesOf(transfer).map(([account]) => account);
  const inProgress = paxos.inProgress();
  if (inProgress.some(({ tx }) => tx === transfer.tx)) return true;
  if (inProgress.some(({ on }) => changed.some((account) => Object.hasOwn(on, account)))) return false;
  const flags = wouldOverdraw(transfer) ? { never: 'allowed' } : 'clusters' in transfer ? { prepares: true } : {};
  paxos.submit({ ...transfer, ...flags }, changed);
  return true;
}

// Two-phase commit. The sender's cluster coordinates. Each step is chosen in the log before it is announced.
function onApplied(transfer) {
  if (paxos === undefined) return; // replaying the log: the messages were sent before the restart
  const { tx, from, clusters, never } = transfer;
  const state = stateOf(tx);
  if (state !== 'prepared') {
    const [requests, reads] = [waiting.get(tx) ?? [], blockedReads];
    waiting.delete(tx);
    blockedReads = [];
    requests.forEach(replyWithOutcome);
    reads.forEach(readWhenUnlocked);
  }
  if (!paxos.isServing() || clusters === undefined || never === 'allowed') return;
  const isCoordinator = accounts.has(from);
  if (state === 'prepared') sendToOtherCluster(transfer, isCoordinator ? '2PC-PREPARE' : '2PC-PREPARED');
  else sendToOtherCluster(transfer, isCoordinator || never ? `2PC-${state.toUpperCase()}` : '2PC-ACK');
}
function sendToOtherCluster(transfer, type) {
  const command = { ...transferOf(transfer), clusters: transfer.clusters };
  const share = type === '2PC-PREPARED' ? { share: outcomes.get(transfer.tx).details[0] } : {};
  for (const node of holders(accounts.has(transfer.from) ? transfer.to : transfer.from))
    send(node, { type, command, ...share });
}

function onOtherCluster(type, transfer, share) {
  const { tx } = transfer;
  const state = stateOf(tx);
  const refuse = () => paxos.submit({ ...transfer, never: 'prepared' }, []);
  if (type === '2PC-ACK') return; // a participant that missed the decision asks for it
  if (state === undefined) {
    if (type === '2PC-PREPARE') submit(transfer) || refuse();
    else if (!paxos.inProgress().some((other) => other.tx === tx)) refuse(); // make sure that it is never prepared
  } else if (type === '2PC-PREPARE') sendToOtherCluster(transfer, state === 'abort' ? '2PC-ABORT' : '2PC-PREPARED');
  else if (state === 'prepared')
    paxos.decide(tx, type === '2PC-ABORT' ? { decision: 'abort' } : { decision: 'commit', ...(share && { share }) });
  else sendToOtherCluster(transfer, type === '2PC-PREPARED' ? `2PC-${state.toUpperCase()}` : '2PC-ACK');
}

/** Resends periodically, because messages may be lost and leaders may change. */
function retryOpenTransfers() {
  for (const transfer of paxos.isServing() ? paxos.open() : []) {
    attempts.set(transfer.tx, (attempts.get(transfer.tx) ?? 0) + 1);
    if (!accounts.has(transfer.from)) sendToOtherCluster(transfer, '2PC-PREPARED');
    else if (attempts.get(transfer.tx) <= MAX_PREPARE_ATTEMPTS) sendToOtherCluster(transfer, '2PC-PREPARE');
    else paxos.decide(transfer.tx, { decision: 'abort' });
  }
}

await run({ onMessage, onApplied, onInit: ({ patienceMs }) => setInterval(retryOpenTransfers, patienceMs) });
