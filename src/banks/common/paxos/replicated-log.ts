import type { Body, Message } from '../../../hosts/node-api/message.js';
import type { Handlers, NodeContext } from '../../../hosts/node-api/program.js';
import {
  type AcceptedProposal,
  createAcceptLog,
  type LogCommand,
  type LogProgress,
  type PaxosInstanceId,
  type PaxosProposal,
} from './accept-log.js';
import { createAcceptor } from './acceptor.js';
import { maxBallot, NO_BALLOT, type PaxosBallot } from './ballot.js';
import { type CheckpointPart, createCatchUp } from './catch-up.js';
import { createLeaderElection, type ElectionCandidate, type PromiseMessage } from './election.js';
import { createLogExecutor, type ReplicatedStateMachine } from './executor.js';
import { createLeaderHeartbeat, type LeaderHeartbeat } from './heartbeat.js';
import { createPaxosIo } from './io.js';
import { createPaxosLeader, type PaxosLeader } from './leader.js';
import { createLockTable } from './locks.js';
import { computeNewView } from './new-view.js';
import { createWriteAheadLog, type WalRecord } from './write-ahead-log.js';

/** One node's replica of a log that its cluster agrees on with Multi-Paxos. */
export interface ReplicatedLog {
  /** The current leader, as far as this node knows. */
  readonly leader: string | undefined;
  /** Whether this node is the leader and has executed everything that earlier leaders may have committed. */
  readonly isServing: boolean;
  /** Starts an election unless this node is the leader. It displaces a live leader only in `preemptive` mode. */
  campaign(): void;
  /** Runs `action` once a quorum confirms that this node is still the leader. Otherwise it never runs. */
  confirmLeadership(action: () => void): void;
  /** Runs `action` once everything executed so far is durable, so that a restart cannot lose it. */
  whenDurable(action: () => void): void;
  /**
   * Logs that a client's request has arrived. Returns false if this node has seen it or a later request of that client.
   * Once `whenDurable` calls back, the record survives a restart. It is not replicated.
   */
  recordRequest(client: string, msgId: number): boolean;
  /** Whether a transaction is proposed but not yet executed, or prepared but not yet decided. */
  isInProgress(tx: string): boolean;
  /** Whether none of the keys is locked. */
  areUnlocked(keys: readonly string[]): boolean;
  /**
   * Locks the keys and proposes a transaction, unless it is already in progress. Call it only while `isServing`.
   * Returns false if another transaction has locked a key. The state machine is called if the proposal is ever
   * executed.
   */
  propose(command: LogCommand, keys: readonly string[]): boolean;
  /** Proposes the decision on an open transaction. */
  decide(number: number, decision: LogCommand): void;
  /** The prepared transactions that are waiting for a decision, by slot. */
  readonly open: ReadonlyMap<number, LogCommand>;
  /** Returns a transaction's result on this node, or undefined if there is none yet. */
  result(tx: string): unknown;
  /** Handlers for the Paxos messages within the cluster. */
  handlers: Handlers;
}

export interface ReplicatedLogOptions {
  /** The nodes of the cluster, this one included. */
  members: readonly string[];
  /** Interval between a leader's heartbeats. */
  heartbeatMs: number;
  /** Minimum election timeout. */
  patienceMs: number;
  /** Minimum number of entries between checkpoints. */
  checkpointEvery: number;
  /** A candidate may displace a live leader, so that each node can lead for the requests that it receives. */
  preemptive?: true;
}

export interface ReplicatedLogListener {
  /** Called when this node starts serving. It is then responsible for completing the open transactions. */
  onServing(): void;
}

export function createReplicatedLog(
  node: NodeContext,
  options: ReplicatedLogOptions,
  machine: ReplicatedStateMachine,
  listener: ReplicatedLogListener,
): ReplicatedLog {
  const { members, heartbeatMs, patienceMs } = options;
  const wal = createWriteAheadLog(node.disk, compactedRecords);
  const io = createPaxosIo(node, members, wal, (src, body) => handlers[body.type]!({ src, dest: node.id, body }));
  const log = createAcceptLog();
  const locks = createLockTable();
  const executor = createLogExecutor(io, log, locks, machine);
  /** The highest msg_id that `recordRequest` has seen, by client. */
  const lastRequests = new Map<string, number>();
  const acceptor = createAcceptor(io, log, recover(wal.recovered));
  const catchUp = createCatchUp(io, log, executor, patienceMs);
  let lastCheckpoint = executor.progress().executed;
  let leadership: { leader: PaxosLeader; heartbeat: LeaderHeartbeat; viewEnd: number; isServing: boolean } | undefined;
  const election = createLeaderElection({
    io,
    acceptor,
    timeoutMs: patienceMs,
    preemptive: options.preemptive === true,
    progress: executor.progress,
    admitCandidate(src, progress) {
      if (catchUp.canCatchUpFromLog(progress)) return true;
      catchUp.sendMissing(src, progress);
      return false;
    },
    onElected,
    onStepDown() {
      leadership?.heartbeat.stop();
      leadership = undefined;
      executor.resetLocks();
      node.record('resign');
    },
  });

  /** Replays the write-ahead log and returns the promised ballot. */
  function recover(records: readonly WalRecord[]): PaxosBallot {
    let promised = NO_BALLOT;
    for (const record of records) {
      if ('promised' in record) promised = maxBallot(promised, record.promised);
      else if ('accepted' in record) for (const entry of record.accepted) log.put(entry);
      else if ('request' in record) lastRequests.set(...record.request);
      else if ('chosen' in record) for (const entry of record.chosen) log.markChosen(entry, record.ballot);
      else {
        executor.load(record.checkpoint);
        log.trim(record.checkpoint.executed);
      }
    }
    executor.advance();
    return promised;
  }

  /** Returns the records that represent the whole current state, to replace the write-ahead log. */
  function compactedRecords(): WalRecord[] {
    const { accepted, chosen } = log.all();
    return [
      { checkpoint: executor.checkpoint() },
      { promised: acceptor.promised },
      { accepted },
      { chosen, ballot: NO_BALLOT },
      ...[...lastRequests].map((request) => ({ request })),
    ];
  }

  function onElected(ballot: PaxosBallot, acceptLogs: (readonly AcceptedProposal[])[]): void {
    const { executed } = executor.progress();
    const view = computeNewView(executed, acceptLogs);
    const viewEnd = view.reduce((last, { number }) => Math.max(last, number), executed);
    const leader = createPaxosLeader({ io, ballot, view, nextSlot: viewEnd + 1 });
    const heartbeat = createLeaderHeartbeat({
      io,
      ballot,
      intervalMs: heartbeatMs,
      maxMissedRounds: Math.ceil(patienceMs / heartbeatMs),
      progress: executor.progress,
      onTick: leader.resend,
      onFollowerLag: catchUp.sendMissing,
      onQuorumLost: election.resign,
    });
    leadership = { leader, heartbeat, viewEnd, isServing: false };
    node.record('lead', { ballot });
    leader.start();
    advance();
  }

  function advance(): void {
    executor.advance();
    const { executed } = executor.progress();
    // A checkpoint holds every result so far and keeps growing, so the interval doubles with the log.
    if (executed >= lastCheckpoint + Math.max(options.checkpointEvery, lastCheckpoint)) {
      // Keep the entries since the previous checkpoint, for nodes that are only slightly behind.
      log.trim(lastCheckpoint);
      lastCheckpoint = executed;
      wal.replace(compactedRecords());
    }
    if (leadership === undefined || leadership.isServing || executed < leadership.viewEnd) return;
    leadership.isServing = true;
    listener.onServing();
  }

  /** Handles ACCEPT and NEW-VIEW, which an acceptor treats alike. */
  function onProposals({ src, body }: Message): void {
    const { ballot, entries } = body as Body & { ballot: PaxosBallot; entries: PaxosProposal[] };
    if (election.onLeaderMessage(src, ballot)) acceptor.accept(src, ballot, entries);
  }

  const handlers: Handlers = {
    PREPARE({ src, body }) {
      const { ballot, progress } = body as Body & ElectionCandidate;
      election.onPrepare({ src, ballot, progress });
    },
    ACK: ({ src, body }) => election.onAck(src, body as Body & PromiseMessage),
    NACK: ({ body }) => election.onNack((body as Body & { ballot: PaxosBallot }).ballot),
    'NEW-VIEW': onProposals,
    ACCEPT: onProposals,
    ACCEPTED({ src, body }) {
      const { ballot, accepted } = body as Body & { ballot: PaxosBallot; accepted: PaxosInstanceId[] };
      leadership?.leader.onAccepted(src, ballot, accepted);
    },
    COMMIT({ body }) {
      const { ballot, committed } = body as Body & { ballot: PaxosBallot; committed: PaxosInstanceId[] };
      const chosen = committed.filter((instance) => log.markChosen(instance, ballot));
      if (chosen.length > 0) io.write({ chosen, ballot });
      advance();
    },
    HEARTBEAT({ src, body }) {
      const { ballot, round } = body as Body & { ballot: PaxosBallot; round: number };
      if (!election.onLeaderMessage(src, ballot)) return;
      io.send(src, { type: 'HEARTBEAT_OK', ballot, round, progress: executor.progress() });
    },
    HEARTBEAT_OK({ src, body }) {
      leadership?.heartbeat.onReply(src, body as Body & { ballot: PaxosBallot; round: number; progress: LogProgress });
    },
    'CATCH-UP'({ body }) {
      const { chosen } = body as Body & { chosen: AcceptedProposal[] };
      for (const entry of chosen) log.learn(entry);
      io.write({ accepted: chosen });
      io.write({ chosen: chosen.map(({ number, phase }) => ({ number, phase })), ballot: NO_BALLOT });
      advance();
    },
    CHECKPOINT({ src, body }) {
      const checkpoint = catchUp.receivePart(src, body as Body & CheckpointPart);
      if (checkpoint === undefined) return;
      executor.load(checkpoint);
      log.trim(checkpoint.executed);
      lastCheckpoint = checkpoint.executed;
      wal.replace(compactedRecords());
      advance();
    },
  };

  election.start(wal.recovered.length === 0 && members[0] === node.id);
  return {
    handlers,
    get leader() {
      return election.leader;
    },
    get isServing() {
      return leadership?.isServing ?? false;
    },
    campaign() {
      if (leadership === undefined) election.campaign();
    },
    confirmLeadership: (action) => leadership?.heartbeat.confirmLeadership(action),
    whenDurable: wal.whenDurable,
    recordRequest(client, msgId) {
      if (msgId <= (lastRequests.get(client) ?? -1)) return false;
      lastRequests.set(client, msgId);
      io.write({ request: [client, msgId] });
      return true;
    },
    isInProgress: locks.holds,
    areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
    propose(command, keys) {
      if (locks.holds(command.tx)) return true;
      if (!locks.acquire(command.tx, keys)) return false;
      leadership!.leader.propose({ ...command, on: executor.lastChanges(keys) });
      return true;
    },
    decide: (number, decision) => leadership?.leader.decide(number, decision),
    get open() {
      return executor.open;
    },
    result: executor.result,
  };
}
