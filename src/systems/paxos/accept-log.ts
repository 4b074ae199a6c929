import { isLowerBallot, type PaxosBallot } from './ballot.js';

/**
 * A number of the log holds two things to agree on, each an instance of Paxos: its entry, and where the entry only
 * prepares a transaction, the decision on it.
 */
export type SlotPhase = 'entry' | 'decision';

/** What is agreed on. */
export interface LogCommand {
  tx: string;
  /** It only prepares its transaction, which stays open until the decision on the same number. */
  prepares?: true;
  /** The items that it changes, each with the number that had changed it last when this was proposed. */
  on?: Readonly<Record<string, number>>;
  [field: string]: unknown;
}

export interface PaxosInstance {
  number: number;
  phase: SlotPhase;
}

/** `null` is a no-op, which fills a gap. */
export interface PaxosProposal extends PaxosInstance {
  value: LogCommand | null;
}

/** What a node has accepted, and in which ballot. */
export interface AcceptedProposal extends PaxosProposal {
  ballot: PaxosBallot;
}

/** How far a node has come: it has carried out all numbers up to `executed`, of which `open` await their decisions. */
export interface LogProgress {
  executed: number;
  open: readonly number[];
}

/** A node's AcceptLog, with what it knows to be chosen. */
export interface AcceptLog {
  /** Entries up to this number are gone: what they did is in a checkpoint. */
  readonly trimmedTo: number;
  find(number: number, phase: SlotPhase): AcceptedProposal | undefined;
  isChosen(number: number, phase: SlotPhase): boolean;
  put(accepted: AcceptedProposal): void;
  /** Marks as chosen what a majority has accepted in this ballot; false where this node does not know the value. */
  markChosen(instance: PaxosInstance, ballot: PaxosBallot): boolean;
  /** Takes over what another node knows to be chosen. */
  learn(accepted: AcceptedProposal): void;
  /** All that is kept, and which of it is chosen. */
  all(): { accepted: AcceptedProposal[]; chosen: PaxosInstance[] };
  /** What a node that has come so far may lack. */
  acceptedAfter(progress: LogProgress): AcceptedProposal[];
  /** Forgets entries up to this number. Decisions stay: somebody may have carried out the entry and still wait. */
  trim(number: number): void;
}

export function createAcceptLog(initialTrimmedTo = 0): AcceptLog {
  const slots = { entry: new Map<number, AcceptedProposal>(), decision: new Map<number, AcceptedProposal>() };
  const chosen = { entry: new Set<number>(), decision: new Set<number>() };
  let trimmedTo = initialTrimmedTo;

  function put(accepted: AcceptedProposal): void {
    if (accepted.phase === 'entry' && accepted.number <= trimmedTo) return;
    slots[accepted.phase].set(accepted.number, accepted);
  }

  return {
    get trimmedTo() {
      return trimmedTo;
    },
    find: (number, phase) => slots[phase].get(number),
    isChosen: (number, phase) => chosen[phase].has(number),
    put,
    learn(accepted) {
      const { number, phase, ballot } = accepted;
      const stored = slots[phase].get(number);
      if (stored === undefined || isLowerBallot(stored.ballot, ballot)) put(accepted);
      if (slots[phase].has(number)) chosen[phase].add(number);
    },
    markChosen({ number, phase }, ballot) {
      const stored = slots[phase].get(number);
      // What is accepted in a later ballot than a chosen value is that value.
      if (stored === undefined || isLowerBallot(stored.ballot, ballot)) return false;
      chosen[phase].add(number);
      return true;
    },
    all() {
      const accepted = [...slots.entry.values(), ...slots.decision.values()];
      const isChosen = ({ number, phase }: PaxosInstance) => chosen[phase].has(number);
      return { accepted, chosen: accepted.filter(isChosen).map(({ number, phase }) => ({ number, phase })) };
    },
    acceptedAfter({ executed, open }) {
      const found = [...slots.entry.values()].filter(({ number }) => number > executed);
      const awaited = new Set(open);
      for (const decision of slots.decision.values())
        if (decision.number > executed || awaited.has(decision.number)) found.push(decision);
      return found.sort((a, b) => a.number - b.number);
    },
    trim(number) {
      for (; trimmedTo < number; trimmedTo++) {
        slots.entry.delete(trimmedTo + 1);
        chosen.entry.delete(trimmedTo + 1);
      }
    },
  };
}
