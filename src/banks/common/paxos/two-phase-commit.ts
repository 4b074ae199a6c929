import type { Body, Message } from '../../../hosts/node-api/message.js';
import type { Handlers, NodeContext } from '../../../hosts/node-api/program.js';
import type { LogCommand } from './accept-log.js';
import {
  type CommitDecision,
  type CommitParticipant,
  createCommitParticipant,
  type TransactionOutcome,
  type TransactionStore,
} from './participant.js';
import type { ReplicatedLogOptions } from './replicated-log.js';

/** A transaction that changes keys in two clusters. */
export interface CrossClusterCommand extends LogCommand {
  clusters: readonly [coordinator: string, participant: string];
}

export interface TwoPhaseCommit<Result> extends Pick<CommitParticipant<Result>, 'log' | 'outcome' | 'refuse'> {
  /**
   * Starts a transaction on the serving leader, unless it is in progress. Returns false if one of its keys is locked.
   */
  begin(command: LogCommand | CrossClusterCommand): boolean;
  /** Handles a request for a vote again, after the extension has deferred it. */
  handlePrepare(command: CrossClusterCommand): void;
  /** Aborts a transaction that this cluster coordinates, unless it has been decided. */
  abort(command: CrossClusterCommand): void;
  /** Gives the participant its full time to vote again, because it is making progress. */
  restartTimeout(tx: string): void;
  /** Returns the node that probably leads the transaction's other cluster. */
  otherLeaderOf(command: CrossClusterCommand): string;
  /** Returns all nodes of the transaction's other cluster. */
  otherNodesOf(command: CrossClusterCommand): readonly string[];
  /** Wraps a handler for a message from another cluster so that it runs only on the serving leader. */
  leaderHandler(handle: CommandHandler): (message: Message) => void;
  handlers: Handlers;
}

/** Handles a message about a transaction. `state` is the transaction's state in this cluster. */
type CommandHandler = (
  command: CrossClusterCommand,
  state: TransactionOutcome<unknown>['state'] | undefined,
  share: unknown,
  body: Body,
) => void;

/** Adapts the protocol to keys that move between clusters. The callbacks run only on the serving leader. */
export interface CommitExtension<Result> {
  /** Returns the message to send in place of a message of this protocol. */
  encode(body: Body & { command: LogCommand }): Body;
  /** Whether the coordinator must have prepared before it requests the vote. Otherwise it does both at once. */
  preparesFirst(command: LogCommand): boolean;
  /** Whether the participant may vote on a new transaction now. If not, the extension has handled the request. */
  admit(command: CrossClusterCommand): boolean;
  /** Returns the outcome of a transaction that another cluster decided before a key moved here. */
  inheritedOutcome(tx: string): TransactionOutcome<Result> | undefined;
  onServing(): void;
}

/** The extension for keys that never move. */
const FIXED_KEYS: CommitExtension<never> = {
  encode: (body) => body,
  preparesFirst: () => false,
  admit: () => true,
  inheritedOutcome: () => undefined,
  onServing: () => undefined,
};

export interface TwoPhaseCommitOptions extends Omit<ReplicatedLogOptions, 'members'> {
  /** All clusters, by name. */
  clusters: Readonly<Record<string, readonly string[]>>;
  /** Interval between resends of unanswered messages. */
  resendMs: number;
  /** The coordinator aborts after this many requests for a vote. */
  maxPrepareAttempts: number;
}

/**
 * Two-phase commit between two clusters, of which the first is the coordinator. Each cluster acts through its leader.
 * A prepared participant repeats its vote until it learns the decision, so the vote also requests the decision.
 */
export function createTwoPhaseCommit<Result>(
  node: NodeContext,
  options: TwoPhaseCommitOptions,
  store: TransactionStore<Result>,
  createExtension: (commit: TwoPhaseCommit<Result>) => CommitExtension<Result> = () => FIXED_KEYS,
): TwoPhaseCommit<Result> {
  const { clusters, resendMs, maxPrepareAttempts } = options;
  const clusterOf = (id: string) => Object.keys(clusters).find((name) => clusters[name]!.includes(id))!;
  const ownCluster = clusterOf(node.id);
  /** For each cluster, the node that this node last heard from, which is probably its leader. */
  const leaderHints = new Map(Object.entries(clusters).map(([name, members]) => [name, members[0]!]));
  /** For each open transaction, how many ticks of the resend timer it has been open for. */
  const ticksOpen = new Map<string, number>();
  /** Decisions that the participant has not acknowledged. */
  const unacknowledged = new Map<string, { type: string; command: CrossClusterCommand; shouldResend: boolean }>();
  /**
   * The clusters of each transaction that is proposed or open here. A leader may request a vote and crash before its own
   * entry is chosen. If a key then moves, the client's retry is a second attempt with other clusters.
   */
  const attempts = new Map<string, CrossClusterCommand['clusters']>();
  let isTimerRunning = false;

  const isCoordinator = ({ clusters: [coordinator] }: CrossClusterCommand) => coordinator === ownCluster;
  const otherClusterOf = ({ clusters }: CrossClusterCommand) => clusters.find((name) => name !== ownCluster)!;

  const participant = createCommitParticipant(node, { ...options, members: clusters[ownCluster]! }, store, {
    onServing() {
      ticksOpen.clear();
      // Transactions inherited from an earlier leader have already waited, so retry them on the first tick.
      for (const { tx } of log.open.values()) ticksOpen.set(tx, 1);
      unacknowledged.clear();
      attempts.clear();
      for (const command of log.open.values()) attempts.set(command.tx, (command as CrossClusterCommand).clusters);
      extension.onServing();
    },
    onPrepared(command, share) {
      startResendTimer();
      if (!isCoordinator(command as CrossClusterCommand))
        sendToLeader('2PC-PREPARED', command as CrossClusterCommand, share);
      else if (extension.preparesFirst(command)) sendToCluster('2PC-PREPARE', command as CrossClusterCommand);
    },
    onDecided(command, decision) {
      handleDecided(command as CrossClusterCommand, decision);
    },
    onRefused(command) {
      if ('clusters' in command && !isCoordinator(command as CrossClusterCommand))
        sendToLeader('2PC-ABORT', command as CrossClusterCommand);
    },
  });
  const { log, decide, refuse } = participant;
  const outcome = (tx: string) => participant.outcome(tx) ?? extension.inheritedOutcome(tx);
  const otherLeaderOf = (command: CrossClusterCommand) => leaderHints.get(otherClusterOf(command))!;
  const otherNodesOf = (command: CrossClusterCommand) => clusters[otherClusterOf(command)]!;

  function sendToLeader(type: string, command: CrossClusterCommand, share?: unknown): void {
    node.send(otherLeaderOf(command), extension.encode({ type, command: withoutLogFields(command), share }));
  }

  /** Sends to every node of the other cluster, because its leader may have changed. */
  function sendToCluster(type: string, command: CrossClusterCommand, share?: unknown): void {
    const body = extension.encode({ type, command: withoutLogFields(command), share });
    for (const member of otherNodesOf(command)) node.send(member, body);
  }

  function handleDecided(command: CrossClusterCommand, decision: CommitDecision): void {
    ticksOpen.delete(command.tx);
    attempts.delete(command.tx);
    if (!isCoordinator(command)) return sendToLeader('2PC-ACK', command);
    const type = decision === 'commit' ? '2PC-COMMIT' : '2PC-ABORT';
    unacknowledged.set(command.tx, { type, command, shouldResend: false });
    sendToLeader(type, command);
    startResendTimer();
  }

  /** One timer serves all transactions. It runs while any is open or has an unacknowledged decision. */
  function startResendTimer(): void {
    if (isTimerRunning) return;
    isTimerRunning = true;
    node.after(resendMs, () => {
      isTimerRunning = false;
      if (!log.isServing) return;
      for (const command of log.open.values()) retry(command as CrossClusterCommand);
      for (const pending of unacknowledged.values()) {
        if (pending.shouldResend) sendToCluster(pending.type, pending.command);
        pending.shouldResend = true;
      }
      if (log.open.size > 0 || unacknowledged.size > 0) startResendTimer();
    });
  }

  function retry(command: CrossClusterCommand): void {
    const ticks = ticksOpen.get(command.tx) ?? 0;
    ticksOpen.set(command.tx, ticks + 1);
    if (ticks === 0) return;
    if (!isCoordinator(command)) sendToCluster('2PC-PREPARED', command, outcome(command.tx)!.share);
    else if (ticks > maxPrepareAttempts) decide(command, { decision: 'abort' });
    else sendToCluster('2PC-PREPARE', command);
  }

  function isOtherAttempt({ tx, clusters: [coordinator, voter] }: CrossClusterCommand): boolean {
    const current = attempts.get(tx);
    return current !== undefined && (current[0] !== coordinator || current[1] !== voter);
  }

  function leaderHandler(handle: CommandHandler) {
    return ({ src, body }: Message): void => {
      leaderHints.set(clusterOf(src), src);
      if (!log.isServing) return;
      const { command, share } = body as Body & { command: CrossClusterCommand; share?: unknown };
      if (!isOtherAttempt(command)) handle(command, outcome(command.tx)?.state, share, body);
    };
  }

  const handlers: Handlers = {
    '2PC-PREPARE': leaderHandler((command, state) => {
      if (state === 'abort') sendToLeader('2PC-ABORT', command);
      else if (state !== undefined) sendToLeader('2PC-PREPARED', command, outcome(command.tx)!.share);
      else if (log.isInProgress(command.tx) || !extension.admit(command)) return;
      else if (!begin(command)) refuse(command);
    }),
    '2PC-PREPARED': leaderHandler((command, state, share) => {
      if (state === 'commit') sendToLeader('2PC-COMMIT', command);
      else if (state === 'abort') sendToLeader('2PC-ABORT', command);
      // A participant that has committed repeats its vote without a share. That vote may be for another attempt.
      else if (share !== undefined || state !== undefined || log.isInProgress(command.tx))
        decide(command, { decision: 'commit', share });
    }),
    '2PC-COMMIT': leaderHandler((command, state) => {
      if (state === 'prepared') decide(command, { decision: 'commit' });
      else if (state === 'commit') sendToLeader('2PC-ACK', command);
    }),
    '2PC-ABORT': leaderHandler((command, state) => {
      if (state === 'abort') sendToLeader('2PC-ACK', command);
      else decide(command, { decision: 'abort' });
    }),
    '2PC-ACK': leaderHandler(({ tx }) => void unacknowledged.delete(tx)),
  };

  function begin(command: LogCommand | CrossClusterCommand): boolean {
    const isCrossCluster = 'clusters' in command;
    const status = participant.begin(command, isCrossCluster);
    if (status !== 'begun' || !isCrossCluster) return status !== 'held';
    attempts.set(command.tx, (command as CrossClusterCommand).clusters);
    if (isCoordinator(command as CrossClusterCommand) && !extension.preparesFirst(command))
      sendToLeader('2PC-PREPARE', command as CrossClusterCommand);
    return true;
  }

  const commit: TwoPhaseCommit<Result> = {
    log,
    outcome,
    begin,
    refuse,
    handlePrepare: (command) =>
      handlers['2PC-PREPARE']!({ src: otherLeaderOf(command), dest: node.id, body: { type: '2PC-PREPARE', command } }),
    abort(command) {
      if (attempts.has(command.tx)) decide(command, { decision: 'abort' });
    },
    restartTimeout: (tx) => void ticksOpen.delete(tx),
    otherLeaderOf,
    otherNodesOf,
    leaderHandler,
    handlers: { ...log.handlers, ...handlers },
  };
  const extension = createExtension(commit);
  return commit;
}

/** Removes the fields that have meaning only in this cluster's log. */
function withoutLogFields({
  prepares: _prepares,
  never: _never,
  on: _on,
  fence: _fence,
  ...command
}: CrossClusterCommand): LogCommand {
  return command;
}
