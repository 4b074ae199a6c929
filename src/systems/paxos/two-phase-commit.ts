import type { Body, Message } from '../../node-api/message.js';
import type { Handlers, NodeContext } from '../../node-api/program.js';
import type { LogCommand } from './accept-log.js';
import {
  type CommitDecision,
  type CommitParticipant,
  createCommitParticipant,
  type TransactionOutcome,
  type TransactionStore,
} from './participant.js';
import type { ReplicatedLogOptions } from './replicated-log.js';

/** A transaction that changes items of two clusters. */
export interface CrossClusterCommand extends LogCommand {
  clusters: readonly [coordinator: string, participant: string];
}

export interface TwoPhaseCommit<Result> extends Pick<CommitParticipant<Result>, 'log' | 'outcome'> {
  /** Begins a transaction where this node serves, unless it is on its way; false: another one holds one of its items. */
  begin(command: LogCommand | CrossClusterCommand): boolean;
  handlers: Handlers;
}

export interface TwoPhaseCommitOptions extends Omit<ReplicatedLogOptions, 'members'> {
  /** All clusters, by name. */
  clusters: Readonly<Record<string, readonly string[]>>;
  /** Time until what is not answered is sent again, in ms. */
  resendMs: number;
  /** So often a coordinator asks for a vote before it aborts. */
  maxPrepareAttempts: number;
}

/**
 * Two-phase commit between clusters, of which the first coordinates. Whoever leads a cluster speaks for it. A participant
 * that has prepared tells so until it hears the decision, which is also how it asks for one.
 */
export function createTwoPhaseCommit<Result>(
  node: NodeContext,
  options: TwoPhaseCommitOptions,
  store: TransactionStore<Result>,
): TwoPhaseCommit<Result> {
  const { clusters, resendMs, maxPrepareAttempts } = options;
  const clusterOf = (id: string) => Object.keys(clusters).find((name) => clusters[name]!.includes(id))!;
  const ownCluster = clusterOf(node.id);
  /** Who spoke last for each other cluster. */
  const leaderHints = new Map(Object.entries(clusters).map(([name, members]) => [name, members[0]!]));
  /** How often the timer has found a transaction open. */
  const ticksOpen = new Map<string, number>();
  /** Decisions that the participant has not acknowledged. */
  const unacknowledged = new Map<string, { type: string; command: CrossClusterCommand; shouldResend: boolean }>();
  let isTimerRunning = false;

  const isCoordinator = ({ clusters: [coordinator] }: CrossClusterCommand) => coordinator === ownCluster;
  const otherClusterOf = ({ clusters }: CrossClusterCommand) => clusters.find((name) => name !== ownCluster)!;

  const participant = createCommitParticipant(node, { ...options, members: clusters[ownCluster]! }, store, {
    onServing() {
      ticksOpen.clear();
      // What was left open has waited long enough.
      for (const { tx } of log.open.values()) ticksOpen.set(tx, 1);
      unacknowledged.clear();
    },
    onPrepared(command, share) {
      startResendTimer();
      if (!isCoordinator(command as CrossClusterCommand))
        sendToLeader('2PC-PREPARED', command as CrossClusterCommand, share);
    },
    onDecided(command, decision) {
      handleDecided(command as CrossClusterCommand, decision);
    },
    onRefused(command) {
      if ('clusters' in command && !isCoordinator(command as CrossClusterCommand))
        sendToLeader('2PC-ABORT', command as CrossClusterCommand);
    },
  });
  const { log, outcome, decide, refuse } = participant;

  function sendToLeader(type: string, command: CrossClusterCommand, share?: unknown): void {
    node.send(leaderHints.get(otherClusterOf(command))!, { type, command: withoutLogFields(command), share });
  }

  /** The speaker may have changed: whoever leads now is among them all. */
  function sendToCluster(type: string, command: CrossClusterCommand, share?: unknown): void {
    for (const member of clusters[otherClusterOf(command)]!)
      node.send(member, { type, command: withoutLogFields(command), share });
  }

  function handleDecided(command: CrossClusterCommand, decision: CommitDecision): void {
    ticksOpen.delete(command.tx);
    if (!isCoordinator(command)) return sendToLeader('2PC-ACK', command);
    const type = decision === 'commit' ? '2PC-COMMIT' : '2PC-ABORT';
    unacknowledged.set(command.tx, { type, command, shouldResend: false });
    sendToLeader(type, command);
    startResendTimer();
  }

  /** One timer for all, which runs as long as anything is open or unacknowledged. */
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

  /** Only who serves speaks for the cluster, and hears for it. */
  function leaderHandler(
    handle: (
      command: CrossClusterCommand,
      state: TransactionOutcome<Result>['state'] | undefined,
      share: unknown,
    ) => void,
  ) {
    return ({ src, body }: Message): void => {
      leaderHints.set(clusterOf(src), src);
      if (!log.isServing) return;
      const { command, share } = body as Body & { command: CrossClusterCommand; share?: unknown };
      handle(command, outcome(command.tx)?.state, share);
    };
  }

  const handlers: Handlers = {
    '2PC-PREPARE': leaderHandler((command, state) => {
      if (state === 'abort') sendToLeader('2PC-ABORT', command);
      else if (state !== undefined) sendToLeader('2PC-PREPARED', command, outcome(command.tx)!.share);
      else if (!begin(command)) refuse(command);
    }),
    '2PC-PREPARED': leaderHandler((command, state, share) => {
      if (state === 'commit') sendToLeader('2PC-COMMIT', command);
      else if (state === 'abort') sendToLeader('2PC-ABORT', command);
      else decide(command, { decision: 'commit', share });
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
    if (status === 'begun' && isCrossCluster && isCoordinator(command as CrossClusterCommand))
      sendToLeader('2PC-PREPARE', command as CrossClusterCommand);
    return status !== 'held';
  }

  return { log, outcome, begin, handlers: { ...log.handlers, ...handlers } };
}

/** A transaction without what one cluster's log says of it. */
function withoutLogFields({
  prepares: _prepares,
  never: _never,
  on: _on,
  ...command
}: CrossClusterCommand): LogCommand {
  return command;
}
