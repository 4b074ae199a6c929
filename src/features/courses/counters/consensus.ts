import type { History } from '../../../history/history.js';
import { type CounterSource, matchLocalEvent, matchSend, readField, toKey } from './source.js';

export interface ConsensusCounters {
  /** Distinct ballots in the node's prepare messages and `lead` events. */
  electionsStarted: number | null;
  electionsWon: number | null;
  /** Distinct proposals in the node's messages that propose, and in its votes in its own ballots. */
  proposalsMade: number | null;
  proposalsAccepted: number | null;
}

/** Slot numbers, keyed by ballot and phase. Broadcasts and retransmissions repeat a proposal, and it counts once. */
type ProposalSet = Map<string, Set<unknown>>;

/** Counts each node's elections and proposals. `clusterOf` has the cluster of each participant. */
export function countConsensus(history: History, clusterOf: readonly number[]): CounterSource<ConsensusCounters> {
  const { messages, events } = history.header.spec.consensus ?? {};
  const isPrepare = matchSend(history, messages?.prepare);
  const isProposal = matchSend(history, ...(messages?.propose ?? []));
  const isVote = matchSend(history, messages?.vote);
  const isOwnVote = matchLocalEvent(history, events?.vote);
  const isLead = matchLocalEvent(history, events?.lead);
  const states = history.participants.map(() => ({
    started: new Set<string>(),
    won: new Set<string>(),
    made: new Map() as ProposalSet,
    accepted: new Map() as ProposalSet,
    hasLed: false,
    reportsOwnVotes: false,
  }));
  /** The clusters in which some node has shown that it uses the spec's protocol. */
  const activeClusters = new Set<number>();

  return {
    observe(row, actor) {
      if (!isProposal(row) && !isVote(row) && !isOwnVote(row) && !isPrepare(row) && !isLead(row)) return;
      activeClusters.add(clusterOf[actor]!);
      const state = states[actor]!;
      const body = history.body(row);
      const owner = readField(body.ballot, '1');
      const ballot = `${toKey(readField(body.ballot, '0'))} ${toKey(owner)}`;
      if (isProposal(row)) {
        state.hasLed = true;
        addProposals(state.made, ballot, body.entries);
      } else if (isVote(row) || isOwnVote(row)) {
        addProposals(state.accepted, ballot, body.accepted);
        if (owner !== history.participants[actor]) return;
        state.hasLed = state.reportsOwnVotes = true;
        // The only node of a cluster sends no messages, so its votes are the only evidence of its proposals.
        addProposals(state.made, ballot, body.accepted);
      } else {
        state.started.add(ballot);
        if (isLead(row)) state.won.add(ballot);
      }
    },
    countersOf(node) {
      const { started, won, made, accepted, hasLed, reportsOwnVotes } = states[node]!;
      const ifKnown = (value: number, isReported = true) =>
        isReported && activeClusters.has(clusterOf[node]!) ? value : null;
      return {
        electionsStarted: ifKnown(started.size, started.size > 0 || !hasLed),
        electionsWon: ifKnown(won.size, won.size > 0 || !hasLed),
        proposalsMade: ifKnown(sizeOf(made)),
        proposalsAccepted: ifKnown(sizeOf(accepted), reportsOwnVotes || made.size === 0),
      };
    },
  };
}

function addProposals(set: ProposalSet, ballot: string, instances: unknown): void {
  if (!Array.isArray(instances)) return;
  for (const instance of instances) {
    const number = readField(instance, 'number');
    if (typeof number !== 'number') continue;
    const key = `${ballot} ${toKey(readField(instance, 'phase'))}`;
    set.set(key, (set.get(key) ?? new Set()).add(number));
  }
}

function sizeOf(set: ProposalSet): number {
  return [...set.values()].reduce((sum, slots) => sum + slots.size, 0);
}
