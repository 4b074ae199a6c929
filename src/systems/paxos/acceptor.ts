import type { AcceptLog, LogProgress, PaxosProposal } from './accept-log.js';
import { isLowerBallot, maxBallot, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** The acceptor of Paxos: promises, and votes, each told only when it is safe on the disk. */
export interface Acceptor {
  /** It accepts nothing in a lower ballot. */
  readonly promised: PaxosBallot;
  /** Promises without telling anybody. */
  raisePromise(ballot: PaxosBallot): void;
  /** Phase 1: promises a ballot to its candidate, and tells it what was accepted beyond where it has come. */
  promise(candidate: string, ballot: PaxosBallot, progress: LogProgress): void;
  /** Phase 2: accepts what the ballot's leader proposes. */
  accept(leader: string, ballot: PaxosBallot, proposals: readonly PaxosProposal[]): void;
}

export function createAcceptor(io: PaxosIo, log: AcceptLog, recoveredPromise: PaxosBallot): Acceptor {
  let promised = recoveredPromise;

  function raisePromise(ballot: PaxosBallot): void {
    if (!isLowerBallot(promised, ballot)) return;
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
        // A leader's own vote is no message: an event tells of it.
        if (leader === io.id) io.record('accepted', { ballot, accepted: votes });
        io.send(leader, { type: 'ACCEPTED', ballot, accepted: votes });
      });
    },
  };
}
