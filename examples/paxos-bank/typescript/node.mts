// A node for paxos-bank, which specs/paxos-bank/README.md specifies.
// The leader serves requests, and a follower forwards them. The sender's cluster coordinates two-phase commit.
import { type BodyOf, type Handlers, type Message, type PaxosBankProtocol, type ReplyOf, serve } from 'touchstone/node';
import type { Entry, Leg, Transfer, WithPaxos } from '../../internal/typescript/protocol.mts';
import { createReplica, haveLocked, transferOf } from '../../internal/typescript/replica.mts';

type Read = BodyOf<PaxosBankProtocol, 'balance'>;
type RequestBody = Read | BodyOf<PaxosBankProtocol, 'transfer'>;
type Reply = ReplyOf<PaxosBankProtocol, RequestBody['type']>;
type Protocol = WithPaxos<PaxosBankProtocol> & {
  messages: { FORWARD: { question: RequestBody }; ANSWER: { answer: Reply } };
};
type CommitBody = BodyOf<Protocol, '2PC-PREPARE' | '2PC-PREPARED' | '2PC-COMMIT' | '2PC-ABORT' | '2PC-ACK'>;
type Command = CommitBody['command'];

/** Sends a reply to a client, directly or through the node that forwarded its request. */
type Respond = (reply: Reply) => void;

const TEMPORARILY_UNAVAILABLE = 11;
const MALFORMED_REQUEST = 12;
const ABORTED = 14;
const TRANSACTION_CONFLICT = 30;
/** A coordinator aborts after this many requests for a vote. */
const MAX_PREPARE_ATTEMPTS = 10;
const READ_MODES = ['leader', 'linearizable', 'eventual', 'own-writes'];

const error = (code: number, text: string) => ({ type: 'error', code, text }) as const;
const commandOf = (entry: Entry): Command => ({ ...transferOf(entry), clusters: entry.clusters! });

serve<Protocol>((node, config): Handlers<Protocol> => {
  const replica = createReplica(node, config, { onApplied });
  const { paxos, accounts, outcomes, whenDurable } = replica;
  /** The clients that wait for a transfer, by tx. */
  const waiting = new Map<string, Respond[]>();
  /** The reads that wait for an account's lock. */
  const blockedReads: { read: Read; respond: Respond }[] = [];
  /** The requests that wait for the leader's reply, by "CLIENT MSG_ID". */
  const forwarded = new Map<string, Respond>();
  /** How many times this node has resent to the other cluster, by tx. */
  const attempts = new Map<string, number>();

  // Requests from clients.

  function onRequest(request: Message<RequestBody>): void {
    const { src: client, body } = request;
    const respond: Respond = (reply) => whenDurable(() => node.reply(request, reply));
    if (tryServe(body, respond)) return;
    const [, leader] = paxos.getBallot();
    if (leader === '' || leader === node.id) {
      respond(error(TEMPORARILY_UNAVAILABLE, 'no leader is known'));
      return;
    }
    forwarded.set(`${client} ${body.msg_id}`, respond);
    whenDurable(() => node.send(leader, { type: 'FORWARD', from: client, question: body }));
  }

  function onForwarded(follower: string, client: string, body: RequestBody): void {
    const msgId = body.msg_id!;
    // A duplicate must not apply a transfer that was rejected.
    if (body.type === 'transfer' && !paxos.recordRequest(client, msgId)) return;
    const respond: Respond = (answer) =>
      whenDurable(() => node.send(follower, { type: 'ANSWER', to: client, answers: msgId, answer }));
    if (!tryServe(body, respond)) respond(error(TEMPORARILY_UNAVAILABLE, 'no leader is known'));
  }

  /** Returns false if only the leader can serve the request, and this node is not serving. */
  function tryServe(body: RequestBody, respond: Respond): boolean {
    if (!isValid(body)) respond(error(MALFORMED_REQUEST, 'expected a tx, a positive amount and valid accounts'));
    else if (body.type === 'balance' && isLocalRead(body)) respond(readBalance(body));
    else if (!paxos.isServing()) return false;
    else if (body.type === 'transfer') startTransfer(transferOf(body), respond);
    else if (body.read === 'leader') respond(readBalance(body));
    else paxos.confirmLeadership(() => readWhenUnlocked(body, respond));
    return true;
  }

  function isValid(body: RequestBody): boolean {
    if (body.type === 'balance') return accounts.has(body.account) && READ_MODES.includes(body.read);
    return replica.isValid(body) && accounts.has(body.from);
  }

  function isLocalRead({ read, account, since = Infinity }: Read): boolean {
    return read === 'eventual' || (read === 'own-writes' && accounts.get(account)!.version >= since);
  }

  function readBalance({ account }: Read): Reply {
    return { type: 'balance_ok', result: 'read', ...accounts.get(account)! };
  }

  /** Waits for the lock, because the other cluster may already have committed and acknowledged a prepared transfer. */
  function readWhenUnlocked(read: Read, respond: Respond): void {
    if (haveLocked(paxos.listOpen(), [read.account])) blockedReads.push({ read, respond });
    else respond(readBalance(read));
  }

  function startTransfer(transfer: Transfer, respond: Respond): void {
    const { tx, from, to } = transfer;
    const clusters: Command['clusters'] = [replica.clusterOf.get(from)!, replica.clusterOf.get(to)!];
    const entry = clusters[0] === clusters[1] ? transfer : { ...transfer, clusters };
    if (findResult(tx) === undefined && !submit(entry)) {
      respond(error(TRANSACTION_CONFLICT, 'another transfer has locked an account'));
      return;
    }
    const result = findResult(tx);
    if (result === undefined) waiting.set(tx, [...(waiting.get(tx) ?? []), respond]);
    else respond(result);
  }

  function findResult(tx: string): Reply | undefined {
    const outcome = outcomes.get(tx);
    if (outcome?.state === 'commit') return { type: 'transfer_ok', result: 'applied', tx, legs: outcome.legs };
    if (outcome?.state !== 'abort') return undefined;
    if (outcome.overdrawn === undefined) return error(ABORTED, 'the other cluster did not vote to commit');
    return { type: 'transfer_ok', result: 'refused', tx, ...outcome.overdrawn };
  }

  /** Proposes a transfer to the cluster. Returns false if another transfer has locked one of its accounts. */
  function submit(transfer: Transfer | Command): boolean {
    if (isInProgress(transfer.tx)) return true;
    const changed = replica.listLocalAccounts(transfer);
    if (haveLocked(paxos.listInProgress(), changed)) return false;
    if (replica.wouldOverdraw(transfer)) paxos.submit({ ...transfer, never: 'allowed' }, changed);
    else if ('clusters' in transfer) paxos.submit({ ...transfer, prepares: true }, changed);
    else paxos.submit(transfer, changed);
    return true;
  }

  function isInProgress(tx: string): boolean {
    return paxos.listInProgress().some((entry) => entry.tx === tx);
  }

  // Two-phase commit. Each step is chosen in the log before it is announced.

  function onApplied(entry: Entry): void {
    const { tx, from, clusters, never } = entry;
    const result = findResult(tx);
    if (result !== undefined) {
      for (const respond of waiting.get(tx) ?? []) respond(result);
      waiting.delete(tx);
      for (const { read, respond } of blockedReads.splice(0)) readWhenUnlocked(read, respond);
    }
    if (!paxos.isServing() || clusters === undefined || never === 'allowed') return;
    const command = commandOf(entry);
    const isCoordinator = accounts.has(from);
    if (result === undefined && isCoordinator) sendToOtherCluster({ type: '2PC-PREPARE', command });
    else if (result === undefined) sendVote(command);
    else if (isCoordinator || never !== undefined) sendDecision(command);
    else sendToOtherCluster({ type: '2PC-ACK', command });
  }

  function sendToOtherCluster(body: CommitBody): void {
    for (const dest of replica.listOtherCluster(body.command)) whenDurable(() => node.send(dest, body));
  }

  function sendVote(command: Command): void {
    const outcome = outcomes.get(command.tx)!;
    if (outcome.state === 'abort') sendToOtherCluster({ type: '2PC-ABORT', command });
    else sendToOtherCluster({ type: '2PC-PREPARED', command, share: outcome.legs[0] });
  }

  function sendDecision(command: Command): void {
    const isCommitted = outcomes.get(command.tx)?.state === 'commit';
    sendToOtherCluster({ type: isCommitted ? '2PC-COMMIT' : '2PC-ABORT', command });
  }

  function onOtherCluster({ body }: Message<CommitBody & { share?: Leg }>): void {
    // Only the leader acts for its cluster. It ignores an ACK, because a participant asks for a decision that it missed.
    if (!paxos.isServing() || body.type === '2PC-ACK') return;
    const { type, command, share } = body;
    const { tx } = command;
    const state = outcomes.get(tx)?.state;
    if (state === undefined) {
      const isProposed = type === '2PC-PREPARE' ? submit(command) : isInProgress(tx);
      // Make sure that it is never prepared here.
      if (!isProposed) paxos.submit({ ...command, never: 'prepared' }, []);
    } else if (type === '2PC-PREPARE') {
      sendVote(command);
    } else if (state === 'prepared') {
      paxos.decide(type === '2PC-ABORT' ? { tx, decision: 'abort' } : { tx, decision: 'commit', share });
    } else if (type === '2PC-PREPARED') {
      sendDecision(command);
    } else {
      sendToOtherCluster({ type: '2PC-ACK', command });
    }
  }

  /** Resends regularly, because messages may be lost and leaders may change. */
  function retry(): void {
    node.after(config.patienceMs, retry);
    if (!paxos.isServing()) return;
    for (const command of paxos.listOpen().map(commandOf)) {
      const { tx, from } = command;
      const attempt = (attempts.get(tx) ?? 0) + 1;
      attempts.set(tx, attempt);
      if (!accounts.has(from)) sendVote(command);
      else if (attempt <= MAX_PREPARE_ATTEMPTS) sendToOtherCluster({ type: '2PC-PREPARE', command });
      else paxos.decide({ tx, decision: 'abort' });
    }
  }

  node.after(config.patienceMs, retry);

  node.state(() => ({ waiting: [...waiting.keys()], blockedReads: blockedReads.length, outcomes: replica.outcomes }));

  return {
    ...replica.handlers,
    transfer: onRequest,
    balance: onRequest,
    FORWARD: ({ src, body }) => onForwarded(src, body.from, body.question),
    ANSWER({ body }) {
      // This ignores a duplicate, and a reply to a request that was forwarded before a restart.
      const key = `${body.to} ${body.answers}`;
      forwarded.get(key)?.(body.answer);
      forwarded.delete(key);
    },
    '2PC-PREPARE': onOtherCluster,
    '2PC-PREPARED': onOtherCluster,
    '2PC-COMMIT': onOtherCluster,
    '2PC-ABORT': onOtherCluster,
    '2PC-ACK': onOtherCluster,
  };
});
