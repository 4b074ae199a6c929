import type { AcceptLog, LogProgress, PaxosProposal } from './accept-log.js';
import { isBallotBelow, maxBallot, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** The Paxos acceptor. It sends a promise or a vote only after that is durable on disk. */
export interface Acceptor {
  /** The acceptor must not accept a proposal from a lower ballot. */
  readonly promised: PaxosBallot;
  /** Raises the promised ballot without sending a message. */
  raisePromise(ballot: PaxosBallot): void;
  /** Phase 1: promises the ballot and sends the candidate the accepted proposals beyond its progress. */
  promise(candidate: string, ballot: PaxosBallot, progress: LogProgress): void;
  /** Phase 2: accepts the leader's proposals and votes for them. */
  accept(leader: string, ballot: PaxosBallot, proposals: readonly PaxosProposal[]): void;
}

export function createAcceptor(io: PaxosIo, log: AcceptLog, recoveredPromise: PaxosBallot): Acceptor {
  let promised = recoveredPromise;

  function raisePromise(ballot: PaxosBallot): void {
    if (!isBallotBelow(promised, ballot)) return;
    promised = maxBallot(promised, ballot);
    io.write({ promised });
  }

  return {
    get promised() {
      return promised;
    },
    raisePromise,
    promise(candidate, ballot, progress) {
      raisePromise(ballot);
      const ack = { type: 'ACK', ballot, accepted: log.acceptedAfter(progress) };
      io.whenDurable(() => io.send(candidate, ack));
    },
    accept(leader, ballot, proposals) {
      raisePromise(ballot);
      const accepted = proposals.map(({ number, phase, value }) => ({ number, phase, ballot, value }));
      for (const proposal of accepted) log.put(proposal);
      if (accepted.length > 0) io.write({ accepted });
      const votes = accepted.map(({ number, phase, value }) => ({ number, phase, tx: value?.tx ?? null }));
      io.whenDurable(() => {
        // The leader's own vote does not cross the network, so the history needs a local event for it.
        if (leader === io.id) io.record('accepted', { ballot, accepted: votes });
        io.send(leader, { type: 'ACCEPTED', ballot, accepted: votes });
      });
    },
  };
}
