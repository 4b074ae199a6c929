import type { AcceptedProposal, LogProgress } from './accept-log.js';
import type { Acceptor } from './acceptor.js';
import { isLowerBallot, isSameBallot, maxBallot, NO_BALLOT, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** Who leads, as far as this node knows, and how it comes to lead itself. */
export interface LeaderElection {
  /** Begins to wait for a leader; if nobody has ever led, this node may stand at once. */
  start(campaignNow: boolean): void;
  /** Undefined: nobody has been heard to lead for a while. */
  readonly leader: string | undefined;
  /** A leader has spoken in this ballot; false if it is not to be listened to any more. */
  onLeaderMessage(leader: string, ballot: PaxosBallot): boolean;
  onPrepare(candidate: ElectionCandidate): void;
  onAck(src: string, ack: PromiseMessage): void;
  /** Somebody has promised a higher ballot than this node's. */
  onNack(ballot: PaxosBallot): void;
  /** This node leads no more. */
  resign(): void;
  /** Asks to lead. */
  campaign(): void;
}

/** Who asks to lead, in which ballot, and how far it has come. */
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
  /** How long a node waits at least for a sign of the leader, in ms; at most twice as long. */
  timeoutMs: number;
  /** Whether this node promises anybody who asks to lead, although it hears somebody who does. */
  preemptive: boolean;
  progress(): LogProgress;
  /** Whether the AcceptLog of this node would tell a candidate all that it lacks; if not, it is helped to catch up first. */
  admitCandidate(src: string, progress: LogProgress): boolean;
  /** A majority has promised. */
  onElected(ballot: PaxosBallot, acceptLogs: (readonly AcceptedProposal[])[]): void;
  /** This node led, and does so no more. */
  onStepDown(): void;
}

export function createLeaderElection(options: ElectionOptions): LeaderElection {
  const { io, acceptor, timeoutMs, preemptive, progress, onElected, onStepDown } = options;
  const quorum = Math.floor(io.members.length / 2) + 1;
  let leader: string | undefined;
  let heardFromLeader = false;
  /** The highest ballot that anybody has spoken of. */
  let highestSeen = acceptor.promised;
  /** The last ballot in which this node came to lead. */
  let lastLedBallot = NO_BALLOT;
  let candidacy: { ballot: PaxosBallot; acks: Map<string, PromiseMessage> } | undefined;
  /** The highest PREPARE that came while there was a leader. */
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

  /** The leader is silent: whoever has asked to lead may, or else this node asks. */
  function onLeaderTimeout(): void {
    setLeader(undefined);
    if (deferredCandidate !== undefined && !isLowerBallot(deferredCandidate.ballot, acceptor.promised))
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

  /** PREPARE. A ballot that nobody has answered is tried again, so that a node that is alone does not drive them up. */
  function campaign(): void {
    const canReuseBallot = candidacy !== undefined && isSameBallot(candidacy.ballot, highestSeen);
    const ballot: PaxosBallot = canReuseBallot ? candidacy!.ballot : [highestSeen[0] + 1, io.id];
    const attempt = { ballot, acks: new Map<string, PromiseMessage>() };
    candidacy = attempt;
    highestSeen = ballot;
    acceptor.raisePromise(ballot);
    // Nobody hears of a ballot that is not on the disk: the next life would use it again, for other proposals.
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
      if (isLowerBallot(ballot, acceptor.promised)) {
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
      if (isLowerBallot(ballot, acceptor.promised)) io.send(src, { type: 'NACK', ballot: acceptor.promised });
      else if (preemptive || leader === undefined || leader === src || src === io.id) grantPromise(candidate);
      else if (deferredCandidate === undefined || isLowerBallot(deferredCandidate.ballot, ballot))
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
      // A leader that one node cannot listen to asks anew; the others promise at once, since it leads them. Where anybody
      // may take over, somebody has. What answers a message of an earlier ballot may name the one that leads now.
      if (leader !== io.id || !isLowerBallot(lastLedBallot, ballot)) return;
      setLeader(undefined);
      if (!preemptive) campaign();
    },
    resign: () => setLeader(undefined),
    campaign,
  };
}
