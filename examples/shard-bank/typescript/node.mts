// A node for shard-bank, which specs/shard-bank/README.md specifies.
// The node that receives a request becomes its cluster's leader. Clients coordinate two-phase commit.
import { type BodyOf, type Handlers, type Message, type ReplyOf, type ShardBankProtocol, serve } from 'touchstone/node';
import type { Ballot, WithPaxos } from '../../internal/typescript/protocol.mts';
import { createReplica, haveLocked, transferOf } from '../../internal/typescript/replica.mts';

type Protocol = WithPaxos<ShardBankProtocol>;
type Read = BodyOf<Protocol, 'balance'>;
type Step = BodyOf<Protocol, 'transfer' | '2PC-PREPARE' | '2PC-COMMIT' | '2PC-ABORT'>;
type Request = Message<Read | Step>;
type Reply = ReplyOf<Protocol, Request['body']['type']>;

interface PendingRequest {
  request: Request;
  ballotOnArrival: Ballot;
  /** Whether it was already pending at the last retry. */
  isStale: boolean;
}

const MALFORMED_REQUEST = 12;
const ABORTED = 14;
const PRECONDITION_FAILED = 22;
const TRANSACTION_CONFLICT = 30;

const error = (code: number, text: string) => ({ type: 'error', code, text }) as const;
const isDecision = ({ type }: Request['body']) => type === '2PC-COMMIT' || type === '2PC-ABORT';

serve<Protocol>((node, config): Handlers<Protocol> => {
  const replica = createReplica(node, config, { afterPaxosMessage: servePending });
  const { paxos, accounts, outcomes, whenDurable } = replica;
  const retryMs = config.patienceMs * (1 + node.random());
  const pending = new Set<PendingRequest>();
  let openAtLastRetry = new Set<string>();

  function reply(request: Request, body: Reply): void {
    // A decision that another cluster has passed on needs no reply.
    if (!node.peers.includes(request.src)) whenDurable(() => node.reply(request, body));
  }

  function isValid(body: Request['body']): boolean {
    if (body.type === 'balance') return accounts.has(body.account) && ['latest', 'copy'].includes(body.read);
    const localAccounts = body.type === 'transfer' ? 2 : 1;
    return replica.isValid(body) && replica.listLocalAccounts(body).length === localAccounts;
  }

  function onRequest(request: Request): void {
    const { body } = request;
    if (!isValid(body)) {
      reply(request, error(MALFORMED_REQUEST, 'expected a tx, a positive amount and accounts of this cluster'));
    } else if (body.type === 'balance' && body.read === 'copy') {
      reply(request, readBalance(body));
    } else {
      pending.add({ request, ballotOnArrival: paxos.getBallot(), isStale: false });
      if (!paxos.isLeaderOrCandidate()) paxos.campaign();
      servePending();
    }
  }

  function servePending(): void {
    for (const waiting of pending) {
      if (tryServe(waiting)) pending.delete(waiting);
    }
  }

  /** Replies to a request if it has a result. Otherwise the leader proposes its next step. Returns whether it is done. */
  function tryServe({ request, ballotOnArrival }: PendingRequest): boolean {
    const { body } = request;
    if (body.type === 'balance') {
      if (!paxos.isServing()) return false;
      const replyWithLatest = () => reply(request, readLatest(body));
      // If a quorum has promised this node's ballot since the request arrived, leadership is already confirmed.
      if (ballotOnArrival !== paxos.getBallot()) replyWithLatest();
      else paxos.confirmLeadership(replyWithLatest);
      return true;
    }
    if (paxos.isServing() && findResult(body) === undefined) proposeStep(body);
    const result = findResult(body);
    if (result !== undefined) reply(request, result);
    return result !== undefined;
  }

  function readBalance({ account }: Read): Reply {
    return { type: 'balance_ok', result: 'read', ...accounts.get(account)! };
  }

  function readLatest(read: Read): Reply {
    if (!haveLocked(paxos.listOpen(), [read.account])) return readBalance(read);
    return error(TRANSACTION_CONFLICT, 'the account is locked by a transfer that the other cluster may have committed');
  }

  function findResult(step: Step): Reply | undefined {
    const { type, tx } = step;
    const outcome = outcomes.get(tx);
    if (outcome === undefined || (outcome.state === 'prepared' && type !== '2PC-PREPARE')) return undefined;
    if (isDecision(step)) {
      const matches = (type === '2PC-COMMIT') === (outcome.state === 'commit');
      return matches ? { type: '2PC-ACK', tx } : error(PRECONDITION_FAILED, `the decision was to ${outcome.state}`);
    }
    if (outcome.state !== 'abort') {
      if (type === 'transfer') return { type: 'transfer_ok', result: 'applied', tx, legs: outcome.legs };
      return { type: '2PC-PREPARED', tx, leg: outcome.legs[0] };
    }
    if (outcome.overdrawn === undefined) return error(ABORTED, 'another transfer had locked an account');
    return { type: type === 'transfer' ? 'transfer_ok' : '2PC-REFUSED', result: 'refused', tx, ...outcome.overdrawn };
  }

  /** The participant's side of two-phase commit. Each step is chosen in the cluster's log. */
  function proposeStep(step: Step): void {
    const transfer = transferOf(step);
    const { tx } = transfer;
    const changed = replica.listLocalAccounts(transfer);
    const inProgress = paxos.listInProgress();
    if (outcomes.get(tx)?.state === 'prepared' && isDecision(step)) {
      paxos.decide({ tx, decision: step.type === '2PC-COMMIT' ? 'commit' : 'abort' });
    } else if (inProgress.some((other) => other.tx === tx)) {
      // It is already proposed, so wait for the result.
    } else if (isDecision(step) || haveLocked(inProgress, changed)) {
      // Abort for good: either the transfer was never prepared here, or another transfer has locked an account.
      paxos.submit({ ...transfer, never: 'prepared' }, []);
    } else if (replica.wouldOverdraw(transfer)) {
      paxos.submit({ ...transfer, never: 'allowed' }, changed);
    } else {
      paxos.submit(changed.length === 2 ? transfer : { ...transfer, prepares: true }, changed);
    }
  }

  /** Resumes unfinished work, because clients crash and other nodes take over. */
  function retry(): void {
    node.after(retryMs, retry);
    const hasStaleRequests = [...pending].some(({ isStale }) => isStale);
    for (const waiting of pending) {
      // The client retries an old request elsewhere. A decision is kept, because no other node may have it.
      if (waiting.isStale && !isDecision(waiting.request.body)) pending.delete(waiting);
      waiting.isStale = true;
    }
    const inDoubt = paxos.listOpen().filter(({ tx }) => openAtLastRetry.has(tx));
    openAtLastRetry = new Set(paxos.listOpen().map(({ tx }) => tx));
    if (!paxos.isServing()) {
      if (hasStaleRequests) paxos.campaign();
      return;
    }
    for (const transfer of inDoubt.map(transferOf)) {
      for (const dest of replica.listOtherCluster(transfer)) {
        whenDurable(() => node.send(dest, { type: '2PC-ASK', ...transfer }));
      }
    }
  }

  node.after(retryMs, retry);

  node.state(() => ({ pending: pending.size, outcomes: replica.outcomes }));

  return {
    ...replica.handlers,
    balance: onRequest,
    transfer: onRequest,
    '2PC-PREPARE': onRequest,
    '2PC-COMMIT': onRequest,
    '2PC-ABORT': onRequest,
    '2PC-ASK'({ src, body }) {
      const transfer = transferOf(body);
      const state = outcomes.get(transfer.tx)?.state;
      if (state === 'commit' || state === 'abort') {
        whenDurable(() => node.send(src, { type: state === 'commit' ? '2PC-COMMIT' : '2PC-ABORT', ...transfer }));
      } else if (state === undefined && paxos.isServing()) {
        // Make sure that it is never prepared here.
        proposeStep({ type: '2PC-ABORT', ...transfer });
        servePending();
      }
    },
  };
});
