// An example node for shard-bank. It implements specs/README.md, specs/shard-bank/ and specs/paxos-bank/.
import { reply, send } from '../../link.mjs';
import {
  accounts,
  changesOf,
  holders,
  isValidRequest,
  names,
  outcomes,
  paxos,
  run,
  stateOf,
  transferOf,
  wouldOverdraw,
} from '../../replica.mjs';

/** Pending requests, by client and msg_id; and the requests and transfers that were pending at the last timer tick. */
const requests = new Map();
let pendingAtLastTick = new Set();

const fail = (src, body, code, text) => reply(src, body, { type: 'error', code, text });

// A contact server that receives a request tries to become the leader.
function onMessage(src, body) {
  if (body.type === '2PC-ASK') return onAsk(src, body);
  const isRequest = ['balance', 'transfer', '2PC-PREPARE', '2PC-COMMIT', '2PC-ABORT'].includes(body.type);
  if (!isRequest) return fail(src, body, 10, 'unknown message type');
  const localAccounts = body.type === 'transfer' ? 2 : 1; // the client coordinates cross-cluster transfers
  if (!isValidRequest(body) || (body.type !== 'balance' && changesOf(body).length !== localAccounts))
    return fail(src, body, 12, 'expected valid accounts (one in this cluster), a positive amount and a tx');
  if (body.read === 'copy') return replyWithBalance(src, body);
  requests.set(`${src} ${body.msg_id}`, { src, body, ballotOnArrival: paxos.ballot() });
  if (!paxos.isLeaderOrCandidate()) paxos.campaign();
}

/** Replies to the requests that now have a result. The leader proposes the next step for the others. */
function serveRequests() {
  for (const [key, { src, body, ballotOnArrival }] of [...requests]) {
    if (paxos?.isServing() && body.type === 'balance') {
      requests.delete(key);
      // If a quorum has promised this node's ballot since the request arrived, leadership is already confirmed.
      if (ballotOnArrival !== paxos.ballot()) replyWithLatest(src, body);
      else paxos.confirmLeadership(() => replyWithLatest(src, body));
    } else if (paxos?.isServing() && responseTo(body) === undefined) proposeStep(body);
    const response = responseTo(body);
    if (response === undefined) continue;
    requests.delete(key);
    // A decision passed on by another cluster needs no reply.
    if (!names.includes(src)) reply(src, body, response);
  }
}

/** Returns the reply to a request about a transfer, or undefined if there is no result yet. */
function responseTo({ type, tx }) {
  const { state, details } = outcomes.get(tx) ?? {};
  const isNew = type === 'transfer' || type === '2PC-PREPARE';
  if (state === undefined || type === 'balance' || (state === 'prepared' && type !== '2PC-PREPARE')) return undefined;
  if (!isNew) {
    const matches = type === `2PC-${state.toUpperCase()}`;
    return matches ? { type: '2PC-ACK', tx } : { type: 'error', code: 22, text: `the decision was to ${state}` };
  }
  if (state === 'abort' && details === undefined)
    return { type: 'error', code: 14, text: 'aborted: another transfer had locked an account' };
  if (state === 'abort')
    return { type: type === 'transfer' ? 'transfer_ok' : '2PC-REFUSED', result: 'refused', tx, ...details };
  if (type === 'transfer') return { type: 'transfer_ok', result: 'applied', tx, legs: details };
  return { type: '2PC-PREPARED', tx, leg: details[0] };
}

function replyWithBalance(src, body) {
  reply(src, body, { type: 'balance_ok', result: 'read', account: body.account, ...accounts.get(body.account) });
}
function replyWithLatest(src, body) {
  const isLocked = paxos.open().some(({ on }) => Object.hasOwn(on, body.account));
  if (isLocked) fail(src, body, 30, 'the account is locked by a transfer that the other cluster may have committed');
  else replyWithBalance(src, body);
}

// The participant side of two-phase commit. Each step is chosen in the cluster's log.
function proposeStep(body) {
  const transfer = transferOf(body);
  const changed = changesOf(transfer).map(([account]) => account);
  const isNew = body.type === 'transfer' || body.type === '2PC-PREPARE';
  const inProgress = paxos.inProgress();
  if (stateOf(body.tx) === 'prepared' && !isNew) {
    paxos.decide(body.tx, { decision: body.type === '2PC-COMMIT' ? 'commit' : 'abort' });
  } else if (inProgress.some(({ tx }) => tx === body.tx)) {
    // Already proposed: wait for the result.
  } else if (!isNew || inProgress.some(({ on }) => changed.some((account) => Object.hasOwn(on, account)))) {
    // Abort for good: either the transfer was never prepared here, or another transfer has locked an account.
    paxos.submit({ ...transfer, never: 'prepared' }, []);
  } else if (wouldOverdraw(transfer)) paxos.submit({ ...transfer, never: 'allowed' }, changed);
  else paxos.submit(changed.length === 2 ? transfer : { ...transfer, prepares: true }, changed);
}

// Clients crash and other contact servers take over, so a timer resumes unfinished work.
function retryPending() {
  const inDoubt = paxos.open().filter(({ tx }) => pendingAtLastTick.has(tx));
  const stale = [...requests].filter(([key]) => pendingAtLastTick.has(key));
  pendingAtLastTick = new Set([...requests.keys(), ...paxos.open().map(({ tx }) => tx)]);
  // Drop old requests, which the client retries elsewhere. Keep decisions: this node may be the only one that has them.
  for (const [key, { body }] of stale) if (!/COMMIT|ABORT/.test(body.type)) requests.delete(key);
  if (paxos.isServing()) {
    for (const transfer of inDoubt.map(transferOf))
      for (const node of holders(accounts.has(transfer.from) ? transfer.to : transfer.from))
        send(node, { type: '2PC-ASK', ...transfer });
  } else if (stale.length > 0) paxos.campaign();
}
function onAsk(src, body) {
  const state = stateOf(body.tx);
  if (state === 'commit' || state === 'abort') send(src, { type: `2PC-${state.toUpperCase()}`, ...transferOf(body) });
  else if (state === undefined && paxos.isServing()) proposeStep(body); // make sure that it is never prepared here
}

await run({
  onMessage,
  afterMessage: serveRequests,
  onInit: ({ patienceMs }) => setInterval(retryPending, patienceMs * (1 + Math.random())),
});
