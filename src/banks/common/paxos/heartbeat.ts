import type { LogProgress } from './accept-log.js';
import { isSameBallot, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** Sends a leader's heartbeats and handles the followers' replies. */
export interface LeaderHeartbeat {
  onReply(src: string, reply: { ballot: PaxosBallot; round: number; progress: LogProgress }): void;
  /**
   * Runs `action` once a quorum has acknowledged a heartbeat sent after this call, which proves that no other leader
   * had been elected.
   */
  confirmLeadership(action: () => void): void;
  stop(): void;
}

export interface HeartbeatOptions {
  io: PaxosIo;
  ballot: PaxosBallot;
  intervalMs: number;
  /** Heartbeat rounds without a quorum before the leader steps down. */
  maxMissedRounds: number;
  progress(): LogProgress;
  /** Called before each periodic heartbeat. */
  onTick(): void;
  /** Called when a follower is behind the progress that the leader had at the start of the round. */
  onFollowerLag(member: string, progress: LogProgress): void;
  /** Called when no quorum has replied for too long. Another node may be the leader by now. */
  onQuorumLost(): void;
}

export function createLeaderHeartbeat(options: HeartbeatOptions): LeaderHeartbeat {
  const { io, ballot } = options;
  const followers = io.members.filter((member) => member !== io.id);
  const repliesNeeded = Math.floor(io.members.length / 2);
  let round = 0;
  /** The highest round that each follower has acknowledged, and the highest that a quorum has. */
  const acknowledged = new Map<string, number>();
  let confirmedRound = 0;
  let progressAtRoundStart = options.progress();
  let missedRounds = 0;
  /** Each action with the first round that starts after it was added, in ascending order. */
  let callbacks: { round: number; action: () => void }[] = [];
  let timer = io.after(options.intervalMs, tick);

  function tick(): void {
    missedRounds = confirmedRound === round ? 0 : missedRounds + 1;
    if (missedRounds > options.maxMissedRounds) return options.onQuorumLost();
    options.onTick();
    startRound();
    timer = io.after(options.intervalMs, tick);
  }

  function startRound(): void {
    round++;
    progressAtRoundStart = options.progress();
    for (const member of followers) io.send(member, { type: 'HEARTBEAT', ballot, round });
    // A single node is its own quorum.
    if (repliesNeeded === 0) confirmRound(round);
  }

  function confirmRound(confirmed: number): void {
    confirmedRound = confirmed;
    missedRounds = 0;
    const due = callbacks.filter((callback) => callback.round <= confirmed);
    callbacks = callbacks.slice(due.length);
    for (const { action } of due) action();
    if (callbacks[0]?.round === round + 1) startRound();
  }

  function isLagging({ executed, open }: LogProgress): boolean {
    const isDecided = (number: number) =>
      number <= progressAtRoundStart.executed && !progressAtRoundStart.open.includes(number);
    return executed < progressAtRoundStart.executed || open.some(isDecided);
  }

  return {
    onReply(src, reply) {
      if (!isSameBallot(reply.ballot, ballot)) return;
      if (reply.round === round && isLagging(reply.progress)) options.onFollowerLag(src, reply.progress);
      // A reply to an earlier round still counts for that round. Under load, replies take longer than the interval.
      acknowledged.set(src, Math.max(reply.round, acknowledged.get(src) ?? 0));
      const quorumRound = [...acknowledged.values()].sort((a, b) => b - a)[repliesNeeded - 1] ?? 0;
      if (quorumRound > confirmedRound) confirmRound(quorumRound);
    },
    confirmLeadership(action) {
      callbacks.push({ round: round + 1, action });
      // Calls that arrive during a confirmation round share the next one.
      if (callbacks.length === 1) startRound();
    },
    stop: () => timer.cancel(),
  };
}
