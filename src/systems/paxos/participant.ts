import type { NodeContext } from '../../node-api/program.js';
import type { LogCommand } from './accept-log.js';
import type { ReplicatedStateMachine } from './executor.js';
import { createReplicatedLog, type ReplicatedLog, type ReplicatedLogOptions } from './replicated-log.js';

export type CommitDecision = 'commit' | 'abort';

/** What transactions change: one cluster's share of it. */
export interface TransactionStore<Result> {
  /** The items of this cluster that a transaction changes. */
  keys(command: LogCommand): readonly string[];
  /** Whether a transaction can be carried out as its items are now. Nobody else holds them. */
  isAllowed(command: LogCommand): boolean;
  /** Carries out a transaction of this cluster alone. */
  execute(command: LogCommand): Result;
  /** Holds ready this cluster's share of a transaction, which may still be aborted. What it tells, the coordinator hears. */
  prepare(command: LogCommand): unknown;
  /** Carries out what was prepared. `share`: what the participant told of its own, where this cluster coordinates. */
  commit(command: LogCommand, share: unknown): Result;
  /** A transaction is never to be carried out. What was held ready for it, if anything, is given up. */
  abort(command: LogCommand): Result;
  /** A transaction was not allowed. Its items are as they were then. */
  refuse(command: LogCommand): Result;
  save(): unknown;
  load(saved: unknown): void;
}

/** What has become of a transaction in one cluster. `prepared`: it can go either way. */
export interface TransactionOutcome<Result> {
  state: 'prepared' | CommitDecision;
  result?: Result;
  /** What was told when it was prepared. */
  share?: unknown;
}

/** A decision on a prepared transaction, as somebody else has told it. */
export interface ReceivedDecision {
  decision: CommitDecision;
  share?: unknown;
}

/** One cluster's part in transactions: its replicated log remembers what it has prepared, and what was decided. */
export interface CommitParticipant<Result> {
  readonly log: ReplicatedLog;
  outcome(tx: string): TransactionOutcome<Result> | undefined;
  /** Begins a transaction where this node serves. `isShare`: another cluster has to do with it, too. */
  begin(command: LogCommand, isCrossCluster: boolean): BeginStatus;
  /** Sees to it that a transaction of which nothing is known here is never prepared, whoever may still propose it. */
  refuse(command: LogCommand): void;
  /** What was prepared is decided; of what is on its way the verdict is kept. What nobody here has heard of must never be. */
  decide(command: LogCommand, received: ReceivedDecision): void;
}

/** `held`: another transaction holds one of its items. `refused`: its items do not allow it. `known`: it is on its way. */
export type BeginStatus = 'begun' | 'refused' | 'held' | 'known';

/** What the cluster's speaker, the node that serves, hears of its transactions. */
export interface ParticipantListener {
  /** Its share is prepared, and nobody has told what is decided. */
  onPrepared(command: LogCommand, share: unknown): void;
  onDecided?(command: LogCommand, decision: CommitDecision): void;
  /** It will never be carried out, and was never prepared. */
  onRefused?(command: LogCommand): void;
  /** This node begins to speak for its cluster: what is open is told as prepared. */
  onServing(): void;
}

export function createCommitParticipant<Result>(
  node: NodeContext,
  options: ReplicatedLogOptions,
  store: TransactionStore<Result>,
  listener: ParticipantListener,
): CommitParticipant<Result> {
  /** What was told of transactions before this cluster had prepared its share. */
  const earlyDecisions = new Map<string, ReceivedDecision>();
  let log: ReplicatedLog | undefined;

  const machine: ReplicatedStateMachine<TransactionOutcome<Result>> = {
    execute(command, number) {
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
    log!.propose({ ...command, never: 'prepared' }, []);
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
