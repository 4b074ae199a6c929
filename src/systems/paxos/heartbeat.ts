import type { LogProgress } from './accept-log.js';
import { isSameBallot, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** A leader's signs of life, and its members' answers. */
export interface LeaderHeartbeat {
  onReply(src: string, reply: { ballot: PaxosBallot; round: number; progress: LogProgress }): void;
  /** Does something once a majority has said, after this call, that it still follows: nobody else can lead until then. */
  confirmLeadership(action: () => void): void;
  stop(): void;
}

export interface HeartbeatOptions {
  io: PaxosIo;
  ballot: PaxosBallot;
  /** Time between two, in ms. */
  intervalMs: number;
  /** So many may pass without an answer of a majority before the node leads no more. */
  maxMissedRounds: number;
  progress(): LogProgress;
  /** It is time for another one. */
  onTick(): void;
  /** A member has come less far than the leader had when it asked. */
  onFollowerLag(member: string, progress: LogProgress): void;
  /** A majority cannot be reached: somebody else may lead by now. */
  onQuorumLost(): void;
}

export function createLeaderHeartbeat(options: HeartbeatOptions): LeaderHeartbeat {
  const { io, ballot } = options;
  const followers = io.members.filter((member) => member !== io.id);
  const repliesNeeded = Math.floor(io.members.length / 2);
  let round = 0;
  let replied = new Set<string>();
  let progressAtRoundStart = options.progress();
  let missedRounds = 0;
  /** What waits for the answers to a round that has not begun. */
  let nextRoundCallbacks: (() => void)[] = [];
  let currentRoundCallbacks: (() => void)[] = [];
  let timer = io.after(options.intervalMs, tick);

  function tick(): void {
    missedRounds = replied.size >= repliesNeeded ? 0 : missedRounds + 1;
    if (missedRounds > options.maxMissedRounds) return options.onQuorumLost();
    options.onTick();
    startRound();
    timer = io.after(options.intervalMs, tick);
  }

  function startRound(): void {
    round++;
    replied = new Set();
    progressAtRoundStart = options.progress();
    currentRoundCallbacks.push(...nextRoundCallbacks);
    nextRoundCallbacks = [];
    for (const member of followers) io.send(member, { type: 'HEARTBEAT', ballot, round });
    // A cluster of one node is a majority by itself.
    if (repliesNeeded === 0) runConfirmedCallbacks();
  }

  function runConfirmedCallbacks(): void {
    const confirmed = currentRoundCallbacks;
    currentRoundCallbacks = [];
    for (const action of confirmed) action();
    if (nextRoundCallbacks.length > 0) startRound();
  }

  return {
    onReply(src, reply) {
      if (!isSameBallot(reply.ballot, ballot) || reply.round !== round) return;
      replied.add(src);
      const { executed, open } = reply.progress;
      const isDecided = (number: number) =>
        number <= progressAtRoundStart.executed && !progressAtRoundStart.open.includes(number);
      if (executed < progressAtRoundStart.executed || open.some(isDecided)) options.onFollowerLag(src, reply.progress);
      if (replied.size >= repliesNeeded) runConfirmedCallbacks();
    },
    confirmLeadership(action) {
      nextRoundCallbacks.push(action);
      // Those who come while others are being confirmed share the next round.
      if (currentRoundCallbacks.length === 0) startRound();
    },
    stop: () => timer.cancel(),
  };
}
