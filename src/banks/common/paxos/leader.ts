import type { LogCommand, PaxosInstanceId, PaxosProposal, SlotPhase } from './accept-log.js';
import { isSameBallot, type PaxosBallot } from './ballot.js';
import type { PaxosIo } from './io.js';

/** The leader of one ballot. Runs phase 2 of Paxos, with pipelining and batching. */
export interface PaxosLeader {
  /** Sends NEW-VIEW. */
  start(): void;
  /** Proposes an entry for the next free slot and returns that slot. */
  propose(value: LogCommand): number;
  /** Proposes the decision for a slot. Later calls are ignored, because a ballot has only one value per instance. */
  decide(number: number, value: LogCommand): void;
  onAccepted(src: string, ballot: PaxosBallot, accepted: readonly PaxosInstanceId[]): void;
  /** Resends the proposals that have been pending since the previous call. */
  resend(): void;
}

export interface PaxosLeaderOptions {
  io: PaxosIo;
  ballot: PaxosBallot;
  /** The NEW-VIEW proposals: every value that may have been chosen in an earlier ballot. */
  view: readonly PaxosProposal[];
  /** The first unused slot. */
  nextSlot: number;
}

/** While this many batches are in flight, new proposals are queued for the next batch. */
const MAX_BATCHES_IN_FLIGHT = 4;

interface PendingProposal {
  proposal: PaxosProposal;
  votes: Set<string>;
  batch: { remaining: number };
  /** Whether the proposal was already pending at the last `resend`. */
  shouldResend: boolean;
}

export function createPaxosLeader({ io, ballot, view, nextSlot: firstFreeSlot }: PaxosLeaderOptions): PaxosLeader {
  const quorum = Math.floor(io.members.length / 2) + 1;
  const pending = new Map<string, PendingProposal>();
  const decided = new Set(view.filter(({ phase }) => phase === 'decision').map(({ number }) => number));
  let nextSlot = firstFreeSlot;
  let queue: PaxosProposal[] = [];
  let batchesInFlight = 0;
  /** Whether the last batch had several proposals. The next one then waits until it is chosen, and so grows larger. */
  let isUnderLoad = false;

  function send(type: 'NEW-VIEW' | 'ACCEPT', proposals: readonly PaxosProposal[]): void {
    const batch = { remaining: proposals.length };
    if (batch.remaining > 0) batchesInFlight++;
    for (const proposal of proposals)
      pending.set(keyOf(proposal), { proposal, votes: new Set(), batch, shouldResend: false });
    for (const member of io.members) io.send(member, { type, ballot, entries: proposals });
  }

  function flush(): void {
    if (queue.length === 0 || batchesInFlight >= (isUnderLoad ? 1 : MAX_BATCHES_IN_FLIGHT)) return;
    const batch = queue;
    isUnderLoad = batch.length > 1;
    queue = [];
    send('ACCEPT', batch);
  }

  function enqueue(number: number, phase: SlotPhase, value: LogCommand): void {
    queue.push({ number, phase, value });
    flush();
  }

  return {
    start: () => send('NEW-VIEW', view),
    propose(value) {
      const number = nextSlot++;
      enqueue(number, 'entry', value);
      return number;
    },
    decide(number, value) {
      if (decided.has(number)) return;
      decided.add(number);
      enqueue(number, 'decision', value);
    },
    onAccepted(src, votedIn, accepted) {
      if (!isSameBallot(votedIn, ballot)) return;
      const chosen: PaxosInstanceId[] = [];
      for (const instance of accepted) {
        const inFlight = pending.get(keyOf(instance));
        if (inFlight === undefined) continue;
        inFlight.votes.add(src);
        if (inFlight.votes.size < quorum) continue;
        pending.delete(keyOf(instance));
        if (--inFlight.batch.remaining === 0) batchesInFlight--;
        chosen.push({ number: instance.number, phase: instance.phase });
      }
      if (chosen.length === 0) return;
      for (const member of io.members) io.send(member, { type: 'COMMIT', ballot, committed: chosen });
      flush();
    },
    resend() {
      for (const member of io.members) {
        const missing = [...pending.values()].filter(({ votes, shouldResend }) => shouldResend && !votes.has(member));
        const entries = missing.map(({ proposal }) => proposal);
        if (entries.length > 0) io.send(member, { type: 'ACCEPT', ballot, entries });
      }
      for (const inFlight of pending.values()) inFlight.shouldResend = true;
    },
  };
}

function keyOf({ number, phase }: PaxosInstanceId): string {
  return `${number} ${phase}`;
}
