import { errorBody } from '../../node-api/errors.js';
import type { Body, Message } from '../../node-api/message.js';
import type { Handlers, NodeProgram } from '../../node-api/program.js';
import { type ClusterAccounts, createClusterAccounts, type TransferCommand } from '../cluster-bank/accounts.js';
import { type ClusterBankConfig, createClusterLookup, createRequestValidator } from '../cluster-bank/config.js';
import { createFinalReadHandlers } from '../cluster-bank/final-read-handlers.js';
import type { LogCommand } from '../paxos/accept-log.js';
import { createTwoPhaseCommit } from '../paxos/two-phase-commit.js';
import type { PaxosBankReadMode } from './operations.js';

/** The coordinator aborts after this many requests for a vote. */
const MAX_PREPARE_ATTEMPTS = 10;

/** A client's request. `forwardedBy` is the follower that forwarded it, if any. */
interface ClientRequest extends Message {
  forwardedBy?: string;
}

/** The reference node of paxos-bank: one replica of its cluster's accounts. */
export const program: NodeProgram<ClusterBankConfig> = (node, config) => {
  const clusters = Object.fromEntries(Object.entries(config.groups).map(([name, { nodes }]) => [name, nodes]));
  const clusterOf = createClusterLookup(config);
  const validator = createRequestValidator(node.id, config);
  /** Requests that are waiting for a transfer's result, by tx. A client that retries has several. */
  const waiting = new Map<string, ClientRequest[]>();
  /** Requests that this node has forwarded to a leader, as "client msg_id". */
  const forwarded = new Set<string>();
  /**
   * Transfer requests forwarded to this node, as "client msg_id". A duplicate of a rejected request must have no
   * effect.
   */
  const seenTransfers = new Set<string>();
  /** Reads that are waiting for an account to be unlocked. */
  let blockedReads: (() => void)[] = [];

  const accounts = createClusterAccounts(node, config);
  const store: ClusterAccounts = {
    ...accounts,
    execute: (command) => replyToWaiting(command, accounts.execute(command)),
    commit: (command, share) => replyToWaiting(command, accounts.commit(command, share)),
    abort: (command) => replyToWaiting(command, accounts.abort(command)),
    refuse: (command) => replyToWaiting(command, accounts.refuse(command)),
  };
  const { heartbeatMs, patienceMs, checkpointEvery } = config;
  const { log, outcome, begin, handlers } = createTwoPhaseCommit(
    node,
    {
      clusters,
      heartbeatMs,
      patienceMs,
      checkpointEvery,
      resendMs: patienceMs,
      maxPrepareAttempts: MAX_PREPARE_ATTEMPTS,
    },
    store,
  );

  function replyToWaiting({ tx }: LogCommand, result: Body): Body {
    for (const request of waiting.get(tx) ?? []) reply(request, result);
    waiting.delete(tx);
    const reads = blockedReads;
    blockedReads = [];
    for (const read of reads) read();
    return result;
  }

  /** Replies to the client, through the forwarding node if there was one. */
  function reply({ forwardedBy, src, body }: ClientRequest, result: Body): void {
    if (forwardedBy === undefined) node.reply({ src, dest: node.id, body }, result);
    else node.send(forwardedBy, { type: 'ANSWER', to: src, answers: body.msg_id, answer: result });
  }

  /** Wraps a handler so that it runs only on the serving leader. A follower forwards the request instead. */
  function onLeader(serve: (request: ClientRequest) => void): (request: ClientRequest) => void {
    return (request) => {
      const { forwardedBy, src, body } = request;
      if (log.isServing) serve(request);
      else if (forwardedBy === undefined && log.leader !== undefined && log.leader !== node.id) {
        forwarded.add(`${src} ${body.msg_id}`);
        node.send(log.leader, { type: 'FORWARD', from: src, question: body });
      } else reply(request, errorBody('temporarilyUnavailable', `${node.id} knows of no leader in its cluster`));
    };
  }

  const transfer = onLeader((request) => {
    const { tx, from, to, amount } = request.body as Body & TransferCommand;
    const earlierResult = outcome(tx)?.result;
    if (earlierResult !== undefined) return reply(request, earlierResult);
    const pair = [clusterOf(from)!, clusterOf(to)!] as const;
    const clusters = pair[0] === pair[1] ? {} : { clusters: pair };
    waiting.set(tx, [...(waiting.get(tx) ?? []), request]);
    if (begin({ tx, from, to, amount, ...clusters })) return;
    waiting.delete(tx);
    reply(request, errorBody('txnConflict', `another transfer has locked account ${from} or ${to}`));
  });

  const readAtLeader = onLeader((request) => {
    const { account, read } = request.body as unknown as { account: string; read: PaxosBankReadMode };
    if (read === 'leader') return replyWithBalance(request, account);
    const readWhenUnlocked = (): void => {
      // The other cluster may already have committed and acknowledged a transfer that is only prepared here.
      if (accounts.held().some((hold) => hold.account === account)) blockedReads.push(readWhenUnlocked);
      else replyWithBalance(request, account);
    };
    log.confirmLeadership(readWhenUnlocked);
  });

  function replyWithBalance(request: ClientRequest, account: string): void {
    const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
    // Sync first, so that a read after a restart cannot return an older balance than this one.
    log.whenDurable(() => reply(request, result));
  }

  function handleRequest(request: ClientRequest): void {
    const { type, account, read, since } = request.body as Body & {
      account: string;
      read: PaxosBankReadMode;
      since?: number;
    };
    const problem =
      type === 'transfer'
        ? (validator.checkTransfer(request.body) ?? validator.checkAccount(request.body.from))
        : validator.checkAccount(account);
    if (problem !== undefined) reply(request, errorBody('malformedRequest', problem));
    else if (type === 'transfer') transfer(request);
    else if (read === 'eventual' || (read === 'own-writes' && accounts.read(account).version >= since!))
      replyWithBalance(request, account);
    else readAtLeader(request);
  }

  return {
    ...handlers,
    transfer: handleRequest,
    balance: handleRequest,
    FORWARD({ src, body }) {
      const { from, question } = body as Body & { from: string; question: Body };
      if (seenTransfers.has(`${from} ${question.msg_id}`)) return;
      if (question.type === 'transfer') seenTransfers.add(`${from} ${question.msg_id}`);
      handleRequest({ src: from, dest: node.id, body: question, forwardedBy: src });
    },
    ANSWER({ body }) {
      const { to, answers, answer } = body as Body & { to: string; answers: number; answer: Body };
      // Ignore a duplicate, and a reply to a request that an earlier incarnation forwarded.
      if (forwarded.delete(`${to} ${answers}`))
        node.reply({ src: to, dest: node.id, body: { type: '', msg_id: answers } }, answer);
    },
    ...createFinalReadHandlers(node, accounts, outcome),
  } satisfies Handlers;
};
