import { isBallotBelow, type PaxosBallot } from './ballot.js';

/**
 * A slot of the log holds up to two Paxos instances: the `entry` and, if the entry only prepares a transaction, the
 * `decision` on that transaction. Messages and log records call the slot `number`.
 */
export type SlotPhase = 'entry' | 'decision';

/** The value of a Paxos instance. */
export interface LogCommand {
  tx: string;
  /** The entry only prepares the transaction, which stays open until the decision in the same slot is executed. */
  prepares?: true;
  /** The keys that the command changes, each with the slot that had last changed it when the command was proposed. */
  on?: Readonly<Record<string, number>>;
  [field: string]: unknown;
}

/** Identifies one Paxos instance by slot and phase. */
export interface PaxosInstanceId {
  number: number;
  phase: SlotPhase;
}

/** A proposed value for an instance. `null` is a no-op, which fills a gap in the log. */
export interface PaxosProposal extends PaxosInstanceId {
  value: LogCommand | null;
}

/** A proposal that a node has accepted, with the ballot in which it did so. */
export interface AcceptedProposal extends PaxosProposal {
  ballot: PaxosBallot;
}

/** A node has executed all slots up to `executed`. Those in `open` are still waiting for their decisions. */
export interface LogProgress {
  executed: number;
  open: readonly number[];
}

/** The proposals that a node has accepted, and which of them it knows to be chosen. */
export interface AcceptLog {
  /** Entries up to this slot have been discarded. Their effects are in a checkpoint. */
  readonly trimmedTo: number;
  find(number: number, phase: SlotPhase): AcceptedProposal | undefined;
  isChosen(number: number, phase: SlotPhase): boolean;
  put(accepted: AcceptedProposal): void;
  /** Records that a quorum accepted the instance in `ballot`. Returns false if this node lacks the chosen value. */
  markChosen(instance: PaxosInstanceId, ballot: PaxosBallot): boolean;
  /** Stores a proposal that another node knows to be chosen. */
  learn(accepted: AcceptedProposal): void;
  /** Returns every retained proposal, and the instances among them that are chosen. */
  all(): { accepted: AcceptedProposal[]; chosen: PaxosInstanceId[] };
  /** Returns the proposals that a node with the given progress may lack, in slot order. */
  acceptedAfter(progress: LogProgress): AcceptedProposal[];
  /**
   * Discards entries up to this slot. Decisions are kept: a node that executed the entry may still need its decision.
   */
  trim(number: number): void;
}

/**
 * An accepted proposal with its value as JSON text. The object would be many times larger, because V8 stores numeric
 * keys, such as the accounts in `on`, in an array that is as long as the highest key.
 */
interface StoredProposal extends PaxosInstanceId {
  json: string;
  ballot: PaxosBallot;
}

function parseProposal({ number, phase, json, ballot }: StoredProposal): AcceptedProposal {
  return { number, phase, ballot, value: JSON.parse(json) };
}

export function createAcceptLog(initialTrimmedTo = 0): AcceptLog {
  const slots = { entry: new Map<number, StoredProposal>(), decision: new Map<number, StoredProposal>() };
  const chosen = { entry: new Set<number>(), decision: new Set<number>() };
  let trimmedTo = initialTrimmedTo;

  function put({ number, phase, ballot, value }: AcceptedProposal): void {
    if (phase === 'entry' && number <= trimmedTo) return;
    slots[phase].set(number, { number, phase, ballot, json: JSON.stringify(value) });
  }

  return {
    get trimmedTo() {
      return trimmedTo;
    },
    find(number, phase) {
      const stored = slots[phase].get(number);
      return stored && parseProposal(stored);
    },
    isChosen: (number, phase) => chosen[phase].has(number),
    put,
    learn(accepted) {
      const { number, phase, ballot } = accepted;
      const stored = slots[phase].get(number);
      if (stored === undefined || isBallotBelow(stored.ballot, ballot)) put(accepted);
      if (slots[phase].has(number)) chosen[phase].add(number);
    },
    markChosen({ number, phase }, ballot) {
      const stored = slots[phase].get(number);
      // A value stored in `ballot` or later must be the chosen one. A value from an earlier ballot may differ.
      if (stored === undefined || isBallotBelow(stored.ballot, ballot)) return false;
      chosen[phase].add(number);
      return true;
    },
    all() {
      const accepted = [...slots.entry.values(), ...slots.decision.values()].map(parseProposal);
      const isChosen = ({ number, phase }: PaxosInstanceId) => chosen[phase].has(number);
      return { accepted, chosen: accepted.filter(isChosen).map(({ number, phase }) => ({ number, phase })) };
    },
    acceptedAfter({ executed, open }) {
      const found = [...slots.entry.values()].filter(({ number }) => number > executed);
      const awaited = new Set(open);
      for (const decision of slots.decision.values())
        if (decision.number > executed || awaited.has(decision.number)) found.push(decision);
      return found.sort((a, b) => a.number - b.number).map(parseProposal);
    },
    trim(number) {
      for (; trimmedTo < number; trimmedTo++) {
        slots.entry.delete(trimmedTo + 1);
        chosen.entry.delete(trimmedTo + 1);
      }
    },
  };
}
