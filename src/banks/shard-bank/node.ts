import { displayNameOfAccount } from '../../history/account-names.js';
import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../hosts/node-api/program.js';
import { createClusterAccounts, type TransferCommand } from '../common/cluster/accounts.js';
import { type ClusterBankConfig, createClusterLookup, createRequestValidator } from '../common/cluster/config.js';
import { createFinalReadHandlers } from '../common/cluster/final-read-handlers.js';
import { type CommitDecision, createCommitParticipant, type TransactionOutcome } from '../common/paxos/participant.js';

/** A message about a transfer, from its client or from the other cluster. */
interface TransferMessage extends Message {
  body: Body & TransferCommand;
}

/**
 * The reference node of shard-bank: one replica of its cluster's accounts. Any node can act as a contact server, and it
 * becomes the leader when it receives a request. Clients coordinate cross-cluster transfers.
 */
export const program: NodeProgram<ClusterBankConfig> = (node, config) => {
  const { groups, heartbeatMs, patienceMs, checkpointEvery } = config;
  const clusterOf = createClusterLookup(config);
  const validator = createRequestValidator(node.id, config);
  const nodes = Object.values(groups).flatMap((group) => group.nodes);
  const members = Object.values(groups).find((group) => group.nodes.includes(node.id))!.nodes;
  /** Requests that are waiting for a transfer's state to change, by tx. */
  const waiting = new Map<string, TransferMessage[]>();
  /** Actions to run once this node is the serving leader. */
  let deferred: (() => void)[] = [];
  let isCampaignTimerRunning = false;
  /** The transfers that were in doubt at the previous tick of the termination timer. */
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
        // Any of these actions may end this node's leadership, so check again for each.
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

  /** Replies to a request based on the transfer's state. Returns false if the reply must wait for the decision. */
  function tryReply(request: TransferMessage, { state, result, share }: TransactionOutcome<Body>): boolean {
    const { type, tx } = request.body;
    const isVote = type === '2PC-PREPARE';
    if (state === 'prepared' && !isVote) return false;
    if (type === 'transfer' || (isVote && result?.type === 'error')) node.reply(request, result!);
    else if (isVote && state === 'abort') node.reply(request, { ...result!, type: '2PC-REFUSED' });
    else if (isVote) node.reply(request, { type: '2PC-PREPARED', tx, leg: share ?? (result!.legs as unknown[])[0] });
    else if ((type === '2PC-COMMIT') === (state === 'commit')) node.reply(request, { type: '2PC-ACK', tx });
    else node.reply(request, errorBody('preconditionFailed', `the decision on transfer ${tx} was to ${state}`));
    return true;
  }

  /** Runs an action as the serving leader, after winning an election if necessary. */
  function runAsLeader(action: () => void): void {
    if (log.isServing) return action();
    deferred.push(action);
    log.campaign();
    startCampaignTimer();
  }

  /**
   * Runs a request's action as the serving leader. If the request has `confirm_within_ms`, a quorum must first respond
   * within that time. Otherwise the request is rejected and its action never runs.
   */
  function runWithQuorum(request: Message, action: () => void): void {
    const { confirm_within_ms: limitMs, msg_id: msgId } = request.body;
    if (typeof limitMs !== 'number' || msgId === undefined) return runAsLeader(action);
    // Ignore duplicates, even after a restart: one copy must not be proposed if another is rejected.
    if (!log.recordRequest(request.src, msgId)) return;
    let isRejected = false;
    const timer = node.after(limitMs, () => {
      isRejected = true;
      const text = `no quorum responded to ${node.id} within ${limitMs} ms`;
      log.whenDurable(() => node.reply(request, errorBody('temporarilyUnavailable', text)));
    });
    // The record is synced while the quorum is being confirmed. The action needs both.
    let pendingSteps = 2;
    const completeStep = (): void => {
      if (--pendingSteps === 0) runAsLeader(action);
    };
    log.whenDurable(completeStep);
    const onConfirmed = (): void => {
      if (isRejected) return;
      timer.cancel();
      completeStep();
    };
    // A node that is not serving yet confirms its quorum by completing the election.
    if (log.isServing) log.confirmLeadership(onConfirmed);
    else runAsLeader(onConfirmed);
  }

  /** Keeps campaigning while actions are deferred, because another contact server may have won the election. */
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
      return node.reply(request, errorBody('malformedRequest', 'the client must coordinate a cross-cluster transfer'));
    const transfer = transferFieldsOf(request.body);
    runWithQuorum(request, () => {
      const known = outcome(tx);
      if (known !== undefined && tryReply(request, known)) return;
      waiting.set(tx, [...(waiting.get(tx) ?? []), request]);
      if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');
      else if (type === '2PC-ABORT') enforceDecision(transfer, 'abort');
      // A transfer that finds an account locked is aborted permanently.
      else if (begin(transfer, isCrossCluster) === 'held') refuse(transfer);
    });
  }

  /**
   * Retries until the cluster has executed a decision, because the client may have crashed without sending it
   * elsewhere. The transfer may be unknown here and still be prepared: this node may have been deposed without knowing
   * it.
   */
  function enforceDecision(transfer: TransferCommand, decision: CommitDecision): void {
    decide(transfer, { decision });
    node.after(patienceMs, () => {
      const { state = 'prepared' } = outcome(transfer.tx) ?? {};
      if (state === 'prepared') runAsLeader(() => enforceDecision(transfer, decision));
    });
  }

  const isOwn = (account: string) => validator.checkAccount(account) === undefined;

  /** Cooperative termination: if the client has crashed, the other cluster may know its decision. */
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

  /** Handles a decision that the other cluster passes on in response to 2PC-ASK. */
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
      // If the transfer is unknown here, make sure that it is never prepared. If it is prepared, both clusters are in
      // doubt.
      else if (state === undefined && !log.isInProgress(transfer.tx)) refuse(transfer);
    },
    balance(message) {
      const { account, read } = message.body as Body & { account: string; read: 'latest' | 'copy' };
      const problem = validator.checkRead(message.body, ['latest', 'copy']) ?? validator.checkAccount(account);
      if (problem !== undefined) return node.reply(message, errorBody('malformedRequest', problem));
      const replyWithBalance = (): void => {
        const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
        // Sync first, so that a read after a restart cannot return an older balance than this one.
        log.whenDurable(() => node.reply(message, result));
      };
      if (read === 'copy') return replyWithBalance();
      runAsLeader(() =>
        log.confirmLeadership(() => {
          // The other cluster may already have committed and acknowledged a transfer that is only prepared here.
          if (!accounts.held().some((hold) => hold.account === account)) return replyWithBalance();
          node.reply(
            message,
            errorBody('txnConflict', `a transfer has locked account ${displayNameOfAccount(config, account)}`),
          );
        }),
      );
    },
    ...createFinalReadHandlers(node, accounts, outcome),
  } satisfies Handlers;
};

/** Copies only the transfer's own fields from a message or a log entry. */
function transferFieldsOf({ tx, from, to, amount }: TransferCommand): TransferCommand {
  return { tx, from, to, amount };
}
