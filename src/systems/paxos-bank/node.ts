import { errorBody } from '../../node-api/errors.js';
import type { Body, Message } from '../../node-api/message.js';
import type { Handlers, NodeProgram } from '../../node-api/program.js';
import { type ClusterAccounts, createClusterAccounts, type TransferCommand } from '../cluster-bank/accounts.js';
import { type ClusterBankConfig, createClusterLookup, createRequestValidator } from '../cluster-bank/config.js';
import { createFinalReadHandlers } from '../cluster-bank/final-read-handlers.js';
import type { LogCommand } from '../paxos/accept-log.js';
import { createTwoPhaseCommit } from '../paxos/two-phase-commit.js';
import type { PaxosBankReadMode } from './operations.js';

/** A coordinator asks for a vote so often, and aborts. */
const MAX_PREPARE_ATTEMPTS = 10;

/** A question of a client, which may have come by another node of the cluster. */
interface ClientRequest extends Message {
  forwardedBy?: string;
}

/** A node of the bank: one replica of its cluster's accounts. */
export const program: NodeProgram<ClusterBankConfig> = (node, config) => {
  const clusters = Object.fromEntries(Object.entries(config.groups).map(([name, { nodes }]) => [name, nodes]));
  const clusterOf = createClusterLookup(config);
  const validator = createRequestValidator(node.id, config);
  /** Clients to answer, by transaction: more than one question where a client asks again. */
  const waiting = new Map<string, ClientRequest[]>();
  /** Questions that were passed on to a leader, by client and number. */
  const forwarded = new Set<string>();
  /** Payments that others have passed on, likewise. The copy of one that was turned away for good must have no effect. */
  const seenTransfers = new Set<string>();
  /** Reads that wait until an item is held by nobody. */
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

  /** A question that came by another node is answered by that way, too. */
  function reply({ forwardedBy, src, body }: ClientRequest, result: Body): void {
    if (forwardedBy === undefined) node.reply({ src, dest: node.id, body }, result);
    else node.send(forwardedBy, { type: 'ANSWER', to: src, answers: body.msg_id, answer: result });
  }

  /** Whoever does not lead passes a question on to whoever does. */
  function onLeader(serve: (request: ClientRequest) => void): (request: ClientRequest) => void {
    return (request) => {
      const { forwardedBy, src, body } = request;
      if (log.isServing) serve(request);
      else if (forwardedBy === undefined && log.leader !== undefined && log.leader !== node.id) {
        forwarded.add(`${src} ${body.msg_id}`);
        node.send(log.leader, { type: 'FORWARD', from: src, question: body });
      } else reply(request, errorBody('temporarilyUnavailable', `nobody is known to lead the cluster of ${node.id}`));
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
    reply(request, errorBody('txnConflict', `another payment holds ${from} or ${to}`));
  });

  const readAtLeader = onLeader((request) => {
    const { account, read } = request.body as unknown as { account: string; read: PaxosBankReadMode };
    if (read === 'leader') return replyWithBalance(request, account);
    const readWhenUnlocked = (): void => {
      // What was prepared may have been committed by the other cluster, and its client told.
      if (accounts.held().some((hold) => hold.account === account)) blockedReads.push(readWhenUnlocked);
      else replyWithBalance(request, account);
    };
    log.confirmLeadership(readWhenUnlocked);
  });

  function replyWithBalance(request: ClientRequest, account: string): void {
    const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
    // What a node has told it knows in its next life.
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
      // It may come twice, or have been asked by an earlier life.
      if (forwarded.delete(`${to} ${answers}`))
        node.reply({ src: to, dest: node.id, body: { type: '', msg_id: answers } }, answer);
    },
    ...createFinalReadHandlers(node, accounts, outcome),
  } satisfies Handlers;
};
