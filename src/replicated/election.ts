import type { Accepted, Progress } from './accept-log.js';
import type { Acceptor } from './acceptor.js';
import { type Ballot, highest, isBelow, isSame, NO_BALLOT } from './ballot.js';
import type { Edge } from './edge.js';

/** Who leads, as far as this node knows, and how it comes to lead itself. */
export interface Election {
  /** Begins to wait for a leader; if nobody has ever led, this node may stand at once. */
  begin(isFirst: boolean): void;
  /** Undefined: nobody has been heard to lead for a while. */
  readonly leader: string | undefined;
  /** A leader has spoken in this ballot; false if it is not to be listened to any more. */
  hears(leader: string, ballot: Ballot): boolean;
  onPrepare(candidate: Candidate): void;
  onAck(src: string, ack: Ack): void;
  /** Somebody has promised a higher ballot than this node's. */
  onNack(ballot: Ballot): void;
  /** This node leads no more. */
  resign(): void;
  /** Asks to lead. */
  stand(): void;
}

/** Who asks to lead, in which ballot, and how far it has come. */
export interface Candidate {
  src: string;
  ballot: Ballot;
  progress: Progress;
}

export interface Ack {
  ballot: Ballot;
  accepted: readonly Accepted[];
}

export interface ElectionPorts {
  edge: Edge;
  acceptor: Acceptor;
  /** How long a node waits at least for a sign of the leader, in ms; at most twice as long. */
  patience: number;
  /** Whether this node promises anybody who asks to lead, although it hears somebody who does. */
  yields: boolean;
  progress(): Progress;
  /** Whether the AcceptLog of this node would tell a candidate all that it lacks; if not, it is helped to catch up first. */
  mayLead(src: string, progress: Progress): boolean;
  /** A majority has promised. */
  lead(ballot: Ballot, acceptLogs: (readonly Accepted[])[]): void;
  /** This node led, and does so no more. */
  deposed(): void;
}

export function createElection(ports: ElectionPorts): Election {
  const { edge, acceptor, patience, yields, progress, lead, deposed } = ports;
  const majority = Math.floor(edge.members.length / 2) + 1;
  let leader: string | undefined;
  let hasHeard = false;
  /** The highest ballot that anybody has spoken of. */
  let known = acceptor.promised;
  /** The last ballot in which this node came to lead. */
  let led = NO_BALLOT;
  let candidacy: { ballot: Ballot; acks: Map<string, Ack> } | undefined;
  /** The highest PREPARE that came while there was a leader. */
  let asked: Candidate | undefined;

  function follow(next: string | undefined): void {
    const hasLed = leader === edge.id && next !== edge.id;
    leader = next;
    if (hasLed) deposed();
  }

  function wait(): void {
    edge.after(patience * (1 + edge.random()), () => {
      const isSilent = !hasHeard && leader !== edge.id;
      hasHeard = false;
      if (isSilent) expire();
      asked = undefined;
      wait();
    });
  }

  /** The leader is silent: whoever has asked to lead may, or else this node asks. */
  function expire(): void {
    follow(undefined);
    if (asked !== undefined && !isBelow(asked.ballot, acceptor.promised)) grant(asked);
    else stand();
  }

  function grant({ src, ballot, progress }: Candidate): void {
    if (!ports.mayLead(src, progress)) return;
    if (src !== edge.id) {
      candidacy = undefined;
      hasHeard = true;
    }
    acceptor.promise(src, ballot, progress);
  }

  /** PREPARE. A ballot that nobody has answered is tried again, so that a node that is alone does not drive them up. */
  function stand(): void {
    const isOpen = candidacy !== undefined && isSame(candidacy.ballot, known);
    const ballot: Ballot = isOpen ? candidacy!.ballot : [known[0] + 1, edge.id];
    const standing = { ballot, acks: new Map<string, Ack>() };
    candidacy = standing;
    known = ballot;
    acceptor.raise(ballot);
    // Nobody hears of a ballot that is not on the disk: the next life would use it again, for other proposals.
    edge.whenSafe(() => {
      if (candidacy !== standing) return;
      for (const member of edge.members) edge.send(member, { type: 'PREPARE', ballot, progress: progress() });
    });
  }

  return {
    begin(isFirst) {
      wait();
      if (isFirst) stand();
    },
    get leader() {
      return leader;
    },
    hears(src, ballot) {
      known = highest(known, ballot);
      if (isBelow(ballot, acceptor.promised)) {
        edge.send(src, { type: 'NACK', ballot: acceptor.promised });
        return false;
      }
      if (src !== edge.id) candidacy = undefined;
      acceptor.raise(ballot);
      follow(src);
      hasHeard = true;
      return true;
    },
    onPrepare(candidate) {
      const { src, ballot } = candidate;
      known = highest(known, ballot);
      if (isBelow(ballot, acceptor.promised)) edge.send(src, { type: 'NACK', ballot: acceptor.promised });
      else if (yields || leader === undefined || leader === src || src === edge.id) grant(candidate);
      else if (asked === undefined || isBelow(asked.ballot, ballot)) asked = candidate;
    },
    onAck(src, ack) {
      if (candidacy === undefined || !isSame(ack.ballot, candidacy.ballot)) return;
      const { ballot, acks } = candidacy;
      acks.set(src, ack);
      if (acks.size < majority) return;
      candidacy = undefined;
      led = ballot;
      follow(edge.id);
      lead(
        ballot,
        [...acks.values()].map(({ accepted }) => accepted),
      );
    },
    onNack(ballot) {
      known = highest(known, ballot);
      // A leader that one node cannot listen to asks anew; the others promise at once, since it leads them. Where anybody
      // may take over, somebody has. What answers a message of an earlier ballot may name the one that leads now.
      if (leader !== edge.id || !isBelow(led, ballot)) return;
      follow(undefined);
      if (!yields) stand();
    },
    resign: () => follow(undefined),
    stand,
  };
}
