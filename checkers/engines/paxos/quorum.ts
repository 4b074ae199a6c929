/**
 * A node may treat a value as chosen only if a quorum has voted for it, and if it can know that. With three nodes, the leader n1
 * may commit x after its own vote once it has consumed the vote of n2. It is not enough that n2 has sent that vote.
 *
 * A tally holds the votes for one slot in one ballot. A silent voter is a leader that does not report its own vote. If that vote
 * would complete the quorum, the rule is left unchecked.
 */

import { addIfAbsent } from '../../../src/support/collections.js';
import { step } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { formatPaxosValue } from '../../evidence/protocols/paxos-fields.js';
import { skipForLostVote } from './lost-votes.js';
import { mayBeConsumed } from './receipts.js';
import { isChosen, type PaxosState, proposerOf, quorumStep, type VoteTally } from './state.js';

/** An event by which a node treats a value as chosen. */
export interface ChosenClaim {
  row: number;
  group: number;
  /** The key of the slot, or the transaction if no slot is known. Each is reported once. */
  subject: string;
  /** The tallies that would justify the claim, if one of them has a quorum. */
  tallies: readonly VoteTally[];
  /** The tally that chose a different value for the slot, if there is one. */
  rival?: VoteTally;
  describe(): {
    past: string;
    present: string;
    /** What the event lacked, if there is more to say than the number of votes or the rival's transaction. */
    missing?: string;
  };
}

/** Checks that a quorum had voted for the value, and that the node can have known it. */
export function checkChosenClaim(state: PaxosState, claim: ChosenClaim): void {
  const { row, group, tallies, rival } = claim;
  const node = nodeAt(state.history, row);
  if (!tallies.some(isChosen)) {
    const silent = rival === undefined ? state.findSilentVoter(group, tallies) : undefined;
    if (silent !== undefined) state.skipForSilentLeader('unchosen', silent);
    else if (rival !== undefined || !skipForLostVote(state, 'unchosen', claim)) return reportNoQuorum(state, claim);
  }
  if (tallies.some(({ isLearned }) => isLearned)) return;
  // Votes go to the leader. Other nodes may learn the result from any message, so only the leader's knowledge is checked.
  const own = tallies.findLast((tally) => proposerOf(tally) === node);
  if (own === undefined || tallies.some((tally) => mayKnowQuorum(state, tally, row))) {
    for (const tally of tallies) tally.isLearned = true;
    return;
  }
  if (!addIfAbsent(state.reportedKeys, `unchosen ${group} ${claim.subject}`)) return;
  const { past, present } = claim.describe();
  const received = consumedVotes(state, own, state.history.participantOf(node), row);
  const known = new Map(received.map((send) => [nodeAt(state.history, send), send]));
  const unseen = own.votes
    .map((vote) => [nodeAt(state.history, vote), vote] as const)
    .filter(([voter]) => voter !== node && !known.has(voter));
  const count = state.formatFraction(known.size + Number(!known.has(node)), group);
  state.violation(
    'unchosen',
    `${past}, but it had consumed no quorum of votes (${count}, counting itself).`,
    ...(known.size === 0 ? [] : [quorumStep(state, 'vote', known.values())]),
    ...unseen.map(([voter, vote]) => step(`${voter} votes, but ${node} has not consumed that vote yet`, vote)),
    step(present, row),
  );
}

/** Whether some node may have consumed a quorum of the tally's votes by the event `row`. Its own vote needs no message. */
function mayKnowQuorum(state: PaxosState, tally: VoteTally, row: number): boolean {
  const { history, isMajority } = state;
  if (isMajority(1, tally.group)) return true;
  return [...new Set(tally.messages.map((send) => history.to[send]))].some((receiver) => {
    const sends = consumedVotes(state, tally, receiver, row);
    const voters = new Set([history.participants[receiver], ...sends.map((send) => nodeAt(history, send))]);
    return isMajority(voters.size, tally.group);
  });
}

/** Returns the tally's vote messages that `receiver` may have consumed by the event `row`. */
function consumedVotes({ history }: PaxosState, { messages }: VoteTally, receiver: number, row: number): number[] {
  return messages.filter((send) => history.to[send] === receiver && mayBeConsumed(history, send, row));
}

function reportNoQuorum(state: PaxosState, { row, group, subject, tallies, rival, describe }: ChosenClaim): void {
  if (!addIfAbsent(state.reportedKeys, `unchosen ${group} ${subject}`)) return;
  const { past, present, missing } = describe();
  // Votes from different ballots do not add up, so show the ballot that came closest.
  const { votes } = rival ?? tallies.toSorted((a, b) => a.votes.length - b.votes.length).at(-1) ?? { votes: [] };
  const why =
    rival === undefined
      ? `the slot had no quorum (votes from ${state.formatFraction(votes.length, group)})`
      : `the cluster had chosen ${formatPaxosValue(rival.value)}`;
  state.violation('unchosen', `${past}, but ${missing ?? why}.`, quorumStep(state, 'vote', votes), step(present, row));
}
