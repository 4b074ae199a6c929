import { errorBody } from '../../node-api/errors.js';
import type { Body, Message } from '../../node-api/message.js';
import type { Handlers, NodeProgram } from '../../node-api/program.js';
import { createClusterAccounts, type TransferCommand } from '../cluster-bank/accounts.js';
import { type ClusterBankConfig, createClusterLookup, createRequestValidator } from '../cluster-bank/config.js';
import { createFinalReadHandlers } from '../cluster-bank/final-read-handlers.js';
import { type CommitDecision, createCommitParticipant, type TransactionOutcome } from '../paxos/participant.js';

/** A question about a payment, of its client or of another cluster. */
interface TransferMessage extends Message {
  body: Body & TransferCommand;
}

/**
 * A node of the bank: one replica of its cluster's accounts, and a contact server for whoever asks it. It comes to lead its
 * cluster for what it is asked. Payments between clusters are coordinated by their clients.
 */
export const program: NodeProgram<ClusterBankConfig> = (node, config) => {
  const { groups, heartbeatMs, patienceMs, checkpointEvery } = config;
  const clusterOf = createClusterLookup(config);
  const validator = createRequestValidator(node.id, config);
  const nodes = Object.values(groups).flatMap((group) => group.nodes);
  const members = Object.values(groups).find((group) => group.nodes.includes(node.id))!.nodes;
  /** Questions to answer when something has come of their payments. */
  const waiting = new Map<string, TransferMessage[]>();
  /** What is to be done when this node leads. */
  let deferred: (() => void)[] = [];
  let isCampaignTimerRunning = false;
  /** Payments that the timer has found in doubt before. */
  let inDoubt = new Set<string>();
  let isTerminationTimerRunning = false;

  const accounts = createClusterAccounts(node, config);
  const { log, outcome, begin, decide, refuse } = createCommitParticipant(
    node,
    { members, heartbeatMs, patienceMs, checkpointEvery, preemptive: true },
    {
      ...accounts,
      execute: (command) => replyToWaiting(command.tx, { state: 'commit', result: accounts.execute(command) }).result!,
      prepare: (command) => replyToWaiting(command.tx, { state: 'prepared', share: accounts.prepare(command) }).share,
      commit: (command) =>
        replyToWaiting(command.tx, { state: 'commit', result: accounts.commit(command, undefined) }).result!,
      abort: (command) => replyToWaiting(command.tx, { state: 'abort', result: accounts.abort(command) }).result!,
      refuse: (command) => replyToWaiting(command.tx, { state: 'abort', result: accounts.refuse(command) }).result!,
    },
    {
      onServing() {
        const actions = deferred;
        deferred = [];
        // What one of them does may end this node's lead.
        for (const action of actions) runAsLeader(action);
      },
      onPrepared: startTerminationTimer,
    },
  );

  function replyToWaiting(tx: string, current: TransactionOutcome<Body>): TransactionOutcome<Body> {
    const open = (waiting.get(tx) ?? []).filter((request) => !tryReply(request, current));
    if (open.length > 0) waiting.set(tx, open);
    else waiting.delete(tx);
    return current;
  }

  /** Answers a question as things stand; false: it has to wait until the payment is decided. */
  function tryReply(request: TransferMessage, { state, result, share }: TransactionOutcome<Body>): boolean {
    const { type, tx } = request.body;
    const isVote = type === '2PC-PREPARE';
    if (state === 'prepared' && !isVote) return false;
    if (type === 'transfer' || (isVote && result?.type === 'error')) node.reply(request, result!);
    else if (isVote && state === 'abort') node.reply(request, { ...result!, type: '2PC-REFUSED' });
    else if (isVote) node.reply(request, { type: '2PC-PREPARED', tx, leg: share ?? (result!.legs as unknown[])[0] });
    else if ((type === '2PC-COMMIT') === (state === 'commit')) node.reply(request, { type: '2PC-ACK', tx });
    else node.reply(request, errorBody('preconditionFailed', `payment ${tx} has come to a ${state}`));
    return true;
  }

  /** Does something as the leader of the cluster, which this node becomes where it is not. */
  function runAsLeader(action: () => void): void {
    if (log.isServing) return action();
    deferred.push(action);
    log.campaign();
    startCampaignTimer();
  }

  /** Another contact server may have been quicker. What this one was asked is not forgotten. */
  function startCampaignTimer(): void {
    if (isCampaignTimerRunning) return;
    isCampaignTimerRunning = true;
    node.after(patienceMs * (1 + node.random()), () => {
      isCampaignTimerRunning = false;
      if (deferred.length === 0) return;
      log.campaign();
      startCampaignTimer();
    });
  }

  function handleRequest(request: TransferMessage): void {
    const { type, tx, from, to } = request.body;
    const isCrossCluster = clusterOf(String(from)) !== clusterOf(String(to));
    const problem = validator.checkTransfer(request.body) ?? validator.checkAccount(isOwn(from) ? from : to);
    if (problem !== undefined) return node.reply(request, errorBody('malformedRequest', problem));
    if (isCrossCluster && type === 'transfer')
      return node.reply(request, errorBody('malformedRequest', 'its client coordinates a payment between clusters'));
    const transfer = transferFieldsOf(request.body);
    runAsLeader(() => {
      const known = outcome(tx);
      if (known !== undefined && tryReply(request, known)) return;
      waiting.set(tx, [...(waiting.get(tx) ?? []), request]);
      if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');
      else if (type === '2PC-ABORT') enforceDecision(transfer, 'abort');
      // Whoever finds an item held gives way, for good.
      else if (begin(transfer, isCrossCluster) === 'held') refuse(transfer);
    });
  }

  /**
   * Who was told a decision sees to it that the cluster agrees on it: its client may have fallen, and tells nobody else. That
   * the payment is not known here proves nothing, for this node may have been replaced as leader without knowing it.
   */
  function enforceDecision(transfer: TransferCommand, decision: CommitDecision): void {
    decide(transfer, { decision });
    node.after(patienceMs, () => {
      const { state = 'prepared' } = outcome(transfer.tx) ?? {};
      if (state === 'prepared') runAsLeader(() => enforceDecision(transfer, decision));
    });
  }

  const isOwn = (account: string) => validator.checkAccount(account) === undefined;

  /** Cooperative termination: a client that has fallen decides nothing any more, but the other cluster may know what it had decided. */
  function startTerminationTimer(): void {
    if (isTerminationTimerRunning) return;
    isTerminationTimerRunning = true;
    node.after(patienceMs / 2, () => {
      isTerminationTimerRunning = false;
      if (!log.isServing) return;
      const open = [...log.open.values()] as TransferCommand[];
      for (const transfer of open.filter(({ tx }) => inDoubt.has(tx)))
        for (const other of groups[clusterOf(isOwn(transfer.from) ? transfer.to : transfer.from)!]!.nodes)
          node.send(other, { type: '2PC-ASK', ...transferFieldsOf(transfer) });
      inDoubt = new Set(open.map(({ tx }) => tx));
      if (open.length > 0) startTerminationTimer();
    });
  }

  /** What another cluster has heard of a decision. */
  function handlePeerDecision({ body }: TransferMessage): void {
    if (outcome(body.tx)?.state !== 'prepared' || !log.isServing) return;
    decide(transferFieldsOf(body), { decision: body.type === '2PC-COMMIT' ? 'commit' : 'abort' });
  }

  const handleDecision = (message: Message) =>
    (nodes.includes(message.src) ? handlePeerDecision : handleRequest)(message as TransferMessage);

  return {
    ...log.handlers,
    transfer: (message) => handleRequest(message as TransferMessage),
    '2PC-PREPARE': (message) => handleRequest(message as TransferMessage),
    '2PC-COMMIT': handleDecision,
    '2PC-ABORT': handleDecision,
    '2PC-ASK'({ src, body }) {
      if (!log.isServing) return;
      const transfer = transferFieldsOf(body as TransferMessage['body']);
      const state = outcome(transfer.tx)?.state;
      if (state === 'commit' || state === 'abort') node.send(src, { type: `2PC-${state.toUpperCase()}`, ...transfer });
      // Who was never asked to prepare it sees to it that it never will. Who has prepared it is in doubt, too.
      else if (state === undefined && !log.isInProgress(transfer.tx)) refuse(transfer);
    },
    balance(message) {
      const { account, read } = message.body as Body & { account: string; read: 'latest' | 'copy' };
      const problem = validator.checkAccount(account);
      if (problem !== undefined) return node.reply(message, errorBody('malformedRequest', problem));
      const replyWithBalance = (): void => {
        const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
        // What a node has told it knows in its next life.
        log.whenDurable(() => node.reply(message, result));
      };
      if (read === 'copy') return replyWithBalance();
      runAsLeader(() =>
        log.confirmLeadership(() => {
          // What is held may have been committed by the other cluster, and its client told.
          if (!accounts.held().some((hold) => hold.account === account)) return replyWithBalance();
          node.reply(message, errorBody('txnConflict', `a payment holds ${account}`));
        }),
      );
    },
    ...createFinalReadHandlers(node, accounts, outcome),
  } satisfies Handlers;
};

/** A payment as its messages tell it, without what else stands in them, or in the log. */
function transferFieldsOf({ tx, from, to, amount }: TransferCommand): TransferCommand {
  return { tx, from, to, amount };
}
