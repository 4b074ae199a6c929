import type { AcceptedProposal, LogProgress } from './accept-log.js';
import type { Acceptor } from './acceptor.js';
import { isBallotBelow, isSameBallot, maxBallot, NO_BALLOT, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** Tracks the current leader and runs phase 1 of Paxos. */
export interface LeaderElection {
  /** Starts the election timer. `campaignNow` skips the first timeout, for a cluster that has never had a leader. */
  start(campaignNow: boolean): void;
  /** Undefined if this node has not heard from a leader recently. */
  readonly leader: string | undefined;
  /** Handles a message from the leader of `ballot`. Returns false if a higher ballot has been promised. */
  onLeaderMessage(leader: string, ballot: PaxosBallot): boolean;
  onPrepare(candidate: ElectionCandidate): void;
  onAck(src: string, ack: PromiseMessage): void;
  /** Handles an acceptor's report that it has promised `ballot`. */
  onNack(ballot: PaxosBallot): void;
  /** Steps down as leader. */
  resign(): void;
  /** Starts an election with this node as the candidate. */
  campaign(): void;
}

/** The sender of a PREPARE, with its ballot and its progress through the log. */
export interface ElectionCandidate {
  src: string;
  ballot: PaxosBallot;
  progress: LogProgress;
}

export interface PromiseMessage {
  ballot: PaxosBallot;
  accepted: readonly AcceptedProposal[];
}

export interface ElectionOptions {
  io: PaxosIo;
  acceptor: Acceptor;
  /** The minimum election timeout. Each timeout is random, between this and twice this. */
  timeoutMs: number;
  /** Whether to promise any candidate with a higher ballot, even while the current leader is alive. */
  preemptive: boolean;
  progress(): LogProgress;
  /** Whether this node's log can supply all that a candidate lacks. If not, this call starts its catch-up. */
  admitCandidate(src: string, progress: LogProgress): boolean;
  /** Called when a quorum has promised this node's ballot. */
  onElected(ballot: PaxosBallot, acceptLogs: (readonly AcceptedProposal[])[]): void;
  /** Called when this node stops being the leader. */
  onStepDown(): void;
}

export function createLeaderElection(options: ElectionOptions): LeaderElection {
  const { io, acceptor, timeoutMs, preemptive, progress, onElected, onStepDown } = options;
  const quorum = Math.floor(io.members.length / 2) + 1;
  let leader: string | undefined;
  let heardFromLeader = false;
  /** The highest ballot in any message so far. */
  let highestSeen = acceptor.promised;
  /** The last ballot in which this node was elected. */
  let lastLedBallot = NO_BALLOT;
  let candidacy: { ballot: PaxosBallot; acks: Map<string, PromiseMessage> } | undefined;
  /** The highest PREPARE that arrived while there was a leader. */
  let deferredCandidate: ElectionCandidate | undefined;

  function setLeader(next: string | undefined): void {
    const isSteppingDown = leader === io.id && next !== io.id;
    leader = next;
    if (isSteppingDown) onStepDown();
  }

  function startElectionTimer(): void {
    io.after(timeoutMs * (1 + io.random()), () => {
      const isSilent = !heardFromLeader && leader !== io.id;
      heardFromLeader = false;
      if (isSilent) onLeaderTimeout();
      deferredCandidate = undefined;
      startElectionTimer();
    });
  }

  /** Promises the deferred candidate if there is one. Otherwise this node campaigns. */
  function onLeaderTimeout(): void {
    setLeader(undefined);
    if (deferredCandidate !== undefined && !isBallotBelow(deferredCandidate.ballot, acceptor.promised))
      grantPromise(deferredCandidate);
    else campaign();
  }

  function grantPromise({ src, ballot, progress }: ElectionCandidate): void {
    if (!options.admitCandidate(src, progress)) return;
    if (src !== io.id) {
      candidacy = undefined;
      heardFromLeader = true;
    }
    acceptor.promise(src, ballot, progress);
  }

  /** Sends PREPARE. An unanswered ballot is reused, so that an isolated node does not drive the ballot numbers up. */
  function campaign(): void {
    const canReuseBallot = candidacy !== undefined && isSameBallot(candidacy.ballot, highestSeen);
    const ballot: PaxosBallot = canReuseBallot ? candidacy!.ballot : [highestSeen[0] + 1, io.id];
    const attempt = { ballot, acks: new Map<string, PromiseMessage>() };
    candidacy = attempt;
    highestSeen = ballot;
    acceptor.raisePromise(ballot);
    // The ballot must be durable before it is sent. Otherwise the node could reuse it for other proposals after a
    // crash.
    io.whenDurable(() => {
      if (candidacy !== attempt) return;
      for (const member of io.members) io.send(member, { type: 'PREPARE', ballot, progress: progress() });
    });
  }

  return {
    start(campaignNow) {
      startElectionTimer();
      if (campaignNow) campaign();
    },
    get leader() {
      return leader;
    },
    onLeaderMessage(src, ballot) {
      highestSeen = maxBallot(highestSeen, ballot);
      if (isBallotBelow(ballot, acceptor.promised)) {
        io.send(src, { type: 'NACK', ballot: acceptor.promised });
        return false;
      }
      if (src !== io.id) candidacy = undefined;
      acceptor.raisePromise(ballot);
      setLeader(src);
      heardFromLeader = true;
      return true;
    },
    onPrepare(candidate) {
      const { src, ballot } = candidate;
      highestSeen = maxBallot(highestSeen, ballot);
      if (isBallotBelow(ballot, acceptor.promised)) io.send(src, { type: 'NACK', ballot: acceptor.promised });
      else if (preemptive || leader === undefined || leader === src || src === io.id) grantPromise(candidate);
      else if (deferredCandidate === undefined || isBallotBelow(deferredCandidate.ballot, ballot))
        deferredCandidate = candidate;
    },
    onAck(src, ack) {
      if (candidacy === undefined || !isSameBallot(ack.ballot, candidacy.ballot)) return;
      const { ballot, acks } = candidacy;
      acks.set(src, ack);
      if (acks.size < quorum) return;
      candidacy = undefined;
      lastLedBallot = ballot;
      setLeader(io.id);
      onElected(
        ballot,
        [...acks.values()].map(({ accepted }) => accepted),
      );
    },
    onNack(ballot) {
      highestSeen = maxBallot(highestSeen, ballot);
      // A rejected leader campaigns again with a higher ballot, which its followers promise at once. In preemptive mode
      // another node has taken over, so it only steps down. A NACK that is not above its ballot is a late reply: ignore
      // it.
      if (leader !== io.id || !isBallotBelow(lastLedBallot, ballot)) return;
      setLeader(undefined);
      if (!preemptive) campaign();
    },
    resign: () => setLeader(undefined),
    campaign,
  };
}
