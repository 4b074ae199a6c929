import type { NodeContext } from '../../../hosts/node-api/program.js';
import type { LogCommand } from './accept-log.js';
import type { ReplicatedStateMachine } from './executor.js';
import { createReplicatedLog, type ReplicatedLog, type ReplicatedLogOptions } from './replicated-log.js';

export type CommitDecision = 'commit' | 'abort';

/** One cluster's part of the data that transactions change. */
export interface TransactionStore<Result> {
  /** Returns the keys in this cluster that a transaction changes. */
  keys(command: LogCommand): readonly string[];
  /** Whether the current state allows the transaction. Called only when its keys are unlocked. */
  isAllowed(command: LogCommand): boolean;
  /** Applies a transaction that involves only this cluster. */
  execute(command: LogCommand): Result;
  /** Puts this cluster's changes on hold. Returns the `share`, which is sent to the coordinator with the vote. */
  prepare(command: LogCommand): unknown;
  /** Applies the changes on hold. `share` is the participant's share if this cluster is the coordinator. */
  commit(command: LogCommand, share: unknown): Result;
  /** Aborts a transaction and discards any changes on hold for it. */
  abort(command: LogCommand): Result;
  /** Refuses a transaction that `isAllowed` rejected. Its keys have not changed since that check. */
  refuse(command: LogCommand): Result;
  /**
   * Returns a value that changes with each entry that starts to move keys away. A refusal locks no keys, so it would not
   * move with them. It is therefore skipped if the fence has changed since it was proposed.
   */
  fence?(): number | undefined;
  save(): unknown;
  load(saved: unknown): void;
}

/** The state of a transaction in one cluster. A `prepared` transaction may still commit or abort. */
export interface TransactionOutcome<Result> {
  state: 'prepared' | CommitDecision;
  result?: Result;
  /** What `prepare` returned. */
  share?: unknown;
}

/** A decision to propose for a prepared transaction, with the participant's share if its vote had one. */
export interface ReceivedDecision {
  decision: CommitDecision;
  share?: unknown;
}

/** One cluster's role in transactions. Its replicated log records each prepare and each decision. */
export interface CommitParticipant<Result> {
  readonly log: ReplicatedLog;
  outcome(tx: string): TransactionOutcome<Result> | undefined;
  /** Starts a transaction. Call it only on the serving leader. */
  begin(command: LogCommand, isCrossCluster: boolean): BeginStatus;
  /** Logs that an unknown transaction must never be prepared, even if another leader still proposes it. */
  refuse(command: LogCommand): void;
  /**
   * Proposes the decision if the transaction is prepared, keeps it for later if it is only proposed, and refuses an
   * unknown transaction.
   */
  decide(command: LogCommand, received: ReceivedDecision): void;
}

/**
 * `refused`: the store does not allow it. `held`: another transaction has locked a key. `known`: already in progress.
 */
export type BeginStatus = 'begun' | 'refused' | 'held' | 'known';

/** Callbacks that run only on the cluster's serving leader. */
export interface ParticipantListener {
  /** The transaction is prepared, and no decision has arrived. */
  onPrepared(command: LogCommand, share: unknown): void;
  onDecided?(command: LogCommand, decision: CommitDecision): void;
  /** The transaction was aborted without being prepared. */
  onRefused?(command: LogCommand): void;
  /** This node has started serving. `onPrepared` follows for each open transaction. */
  onServing(): void;
}

export function createCommitParticipant<Result>(
  node: NodeContext,
  options: ReplicatedLogOptions,
  store: TransactionStore<Result>,
  listener: ParticipantListener,
): CommitParticipant<Result> {
  /** Decisions that arrived before this cluster had prepared the transaction. */
  const earlyDecisions = new Map<string, ReceivedDecision>();
  let log: ReplicatedLog | undefined;

  const machine: ReplicatedStateMachine<TransactionOutcome<Result>> = {
    execute(command, number) {
      // `never` marks a refusal: 'allowed' if the store did not allow the transaction, 'prepared' if it must never
      // prepare.
      if (command.never !== undefined) {
        if (log?.isServing) listener.onRefused?.(command);
        return { state: 'abort', result: command.never === 'allowed' ? store.refuse(command) : store.abort(command) };
      }
      if (!command.prepares) return { state: 'commit', result: store.execute(command) };
      const share = store.prepare(command);
      if (log?.isServing) handlePrepared(command, number, share);
      return { state: 'prepared', share };
    },
    decide(prepared, { decision, share }) {
      const state = decision as CommitDecision;
      const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      earlyDecisions.delete(prepared.tx);
      if (log?.isServing) listener.onDecided?.(prepared, state);
      return { state, result };
    },
    isObsolete: ({ never, fence }) => never === 'prepared' && fence !== store.fence?.(),
    save: store.save,
    load: store.load,
  };

  const outcome = (tx: string) => log!.result(tx) as TransactionOutcome<Result> | undefined;

  function proposeDecision(number: number, tx: string, received: ReceivedDecision): void {
    log!.decide(number, { tx, ...received });
  }

  function handlePrepared(command: LogCommand, number: number, share: unknown): void {
    const received = earlyDecisions.get(command.tx);
    if (received === undefined) listener.onPrepared(command, share);
    else proposeDecision(number, command.tx, received);
  }

  function refuse(command: LogCommand): void {
    log!.propose({ ...command, never: 'prepared', fence: store.fence?.() }, []);
  }

  log = createReplicatedLog(node, options, machine, {
    onServing() {
      earlyDecisions.clear();
      listener.onServing();
      for (const command of log!.open.values()) listener.onPrepared(command, outcome(command.tx)!.share);
    },
  });

  return {
    log,
    outcome,
    refuse,
    begin(command, isCrossCluster) {
      const keys = store.keys(command);
      if (log!.isInProgress(command.tx)) return 'known';
      if (!log!.areUnlocked(keys)) return 'held';
      // A decision that arrived while a skipped refusal was in progress is not about this proposal.
      earlyDecisions.delete(command.tx);
      const isAllowed = store.isAllowed(command);
      if (!isAllowed) log!.propose({ ...command, never: 'allowed' }, keys);
      else log!.propose(isCrossCluster ? { ...command, prepares: true } : command, keys);
      return isAllowed ? 'begun' : 'refused';
    },
    decide(command, received) {
      const { tx } = command;
      const state = outcome(tx)?.state;
      if (state === 'prepared') {
        for (const [number, open] of log!.open) if (open.tx === tx) proposeDecision(number, tx, received);
      } else if (state !== undefined) return;
      else if (log!.isInProgress(tx)) earlyDecisions.set(tx, received);
      else refuse(command);
    },
  };
}
