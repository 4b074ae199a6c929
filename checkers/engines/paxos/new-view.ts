/**
 * A new leader must propose the value with the highest ballot among the votes that a quorum of promises reports (Lamport,
 * "Paxos Made Simple", P2c). Ignoring that value is a violation even if it was never chosen, because the leader could not
 * know that.
 *
 * The history does not show which promises the leader used, so a proposal is valid if any quorum allows it. A vote for
 * another value is binding if its ballot is higher than every ballot in which the proposed value appeared. No quorum with a
 * binding vote allows the proposal, so the other nodes must form one. Here n1 leads ballot 3 of three nodes, and proposes x:
 *
 *     n1 has not voted
 *     n2 promises, and reports y in ballot 2     binding, because x appeared only in ballot 1
 *     n3 promises, and reports x in ballot 1
 *
 * n1 and n3 are a quorum, so x is valid. Without the promise of n3, every quorum would include n2, and n1 would have to
 * propose y.
 *
 * The leader's own vote counts like a promise, but the history may lack it. A restarted leader may have voted just before it
 * crashed, which can excuse the proposal. A silent leader never reports its votes, so a verdict that depends on one is unknown.
 */

import { type Explanation, step } from '../../base/findings.js';
import {
  formatDifferingValues,
  isLowerBallot,
  type ObservedBallot,
  type PaxosValue,
  valuesDiffer,
} from '../../evidence/protocols/paxos-fields.js';
import { wasConsumed } from './receipts.js';
import {
  formatBallot,
  latestVoteOf,
  type PaxosEvent,
  type PaxosPromise,
  type PaxosState,
  type VoteTally,
  voteRowOf,
} from './state.js';

interface BallotValue {
  ballot: ObservedBallot;
  value: PaxosValue;
}

/** A node's latest vote for the slot, as the leader can know it. */
interface KnownVote extends BallotValue {
  voter: string;
  /** The promise that reported the vote, or the leader's own vote event. */
  row: number;
}

/** `proposal` is the tally of the value that the leader proposes in `event`. */
export function checkNewLeaderProposal(state: PaxosState, event: PaxosEvent, proposal: VoteTally): void {
  const leader = event.node;
  const { group, instance, ballot, value } = proposal;
  const otherTallies = state.talliesOf(group, instance).filter((tally) => tally !== proposal);
  const promises = [...state.ballotStateOf(group, ballot).promises.values()].filter(({ node }) => node !== leader);
  const supporters = promises.length + 1;
  // The rule `leader` reports a missing quorum.
  if (!state.isMajority(supporters, group)) return;

  // 1. Find the earlier votes for other values. A silent leader may have voted for each of its own proposals.
  const votes = listKnownVotes(state, leader, proposal, promises, otherTallies);
  const isSilent = state.withoutVoteEvents.has(leader);
  const possibleVotes = isSilent ? otherTallies.filter((tally) => tally.proposal?.node === leader) : [];
  const conflicts = (vote: BallotValue) => valuesDiffer(vote.value, value) && isLowerBallot(vote.ballot, ballot);
  if (!votes.some(conflicts) && !possibleVotes.some(conflicts)) return;

  // 2. Find the ballots in which the proposed value appeared, or may have. A conflicting vote above them all is binding.
  const withSameValue = [...otherTallies, ...votes].filter((one) => !valuesDiffer(one.value, value));
  const ballotsInFavor = withSameValue.map((one) => one.ballot);
  if (hasRestarted(state, event)) ballotsInFavor.push(...listUnobservedBallots(state, leader, proposal));
  const isBinding = (vote: BallotValue) =>
    conflicts(vote) && ballotsInFavor.every((one) => isLowerBallot(one, vote.ballot));
  const binding = votes.filter(isBinding);

  // 3. The proposal is valid if the nodes without a binding vote are a quorum, unless the leader hides a binding vote.
  if (state.isMajority(supporters - binding.length, group)) {
    if (possibleVotes.some(isBinding)) state.skipForSilentLeader('new-view', leader);
    return;
  }

  // 4. Otherwise it is a violation, unless the leader hides a vote that outranks the binding ones.
  if (isSilent && mayHaveVotedAbove(state, leader, proposal, highestOf(binding).ballot))
    state.skipForSilentLeader('new-view', leader);
  else state.lazyViolation('new-view', () => explainIgnoredVote(state, event, proposal, binding));
}

/** Returns the votes that the promises report for the slot, and the leader's own latest one if its value is clear. */
function listKnownVotes(
  { history }: PaxosState,
  leader: string,
  { instance }: VoteTally,
  promises: readonly PaxosPromise[],
  otherTallies: readonly VoteTally[],
): KnownVote[] {
  const votes: KnownVote[] = [];
  for (const { node, row, reportedVotes } of promises) {
    const reported = reportedVotes.get(instance.key);
    if (reported !== undefined) votes.push({ ...reported, voter: node, row });
  }
  const own = latestVoteOf(history, otherTallies, leader);
  if (own !== undefined && !own.isDisputed)
    votes.push({ ballot: own.ballot, value: own.value, voter: leader, row: voteRowOf(history, own, leader)! });
  return votes;
}

function hasRestarted({ history }: PaxosState, { row }: PaxosEvent): boolean {
  return history.processes[history.process[row]].life > 1;
}

/** Returns the leader's earlier ballots in which the history shows no proposal or vote for the slot. It scans all ballots. */
function listUnobservedBallots(
  state: PaxosState,
  leader: string,
  { group, instance, ballot }: VoteTally,
): ObservedBallot[] {
  const observed = state.talliesOf(group, instance).map((tally) => tally.ballot.key);
  const all = Array.from(state.ballots.values(), (ballotState) => ballotState.ballot);
  return all.filter((one) => one.node === leader && isLowerBallot(one, ballot) && !observed.includes(one.key));
}

/** Whether the leader won a ballot above `floor`, in which it may have voted and been replaced before it sent its proposal. */
function mayHaveVotedAbove(state: PaxosState, leader: string, proposal: VoteTally, floor: ObservedBallot): boolean {
  const { group } = proposal;
  const wasWon = (ballot: ObservedBallot) =>
    state.isMajority(state.ballotStateOf(group, ballot).promises.size + 1, group);
  const won = listUnobservedBallots(state, leader, proposal).filter(wasWon);
  return won.some((ballot) => isLowerBallot(floor, ballot));
}

function highestOf(votes: readonly KnownVote[]): KnownVote {
  return votes.reduce((one, other) => (isLowerBallot(one.ballot, other.ballot) ? other : one));
}

function explainIgnoredVote(
  state: PaxosState,
  { row, node: leader }: PaxosEvent,
  { group, instance, ballot, value }: VoteTally,
  binding: readonly KnownVote[],
): Explanation {
  const { history } = state;
  // Every quorum contains a binding vote. Cite one that the leader had when it took over, not one from a late promise.
  const tookOverAt = state.ballotStateOf(group, ballot).leader?.row ?? row;
  const seen = binding.filter((vote) => vote.voter === leader || wasConsumed(history, vote.row, tookOverAt));
  const ignored = highestOf(seen.length > 0 ? seen : binding);

  const [proposed, voted] = formatDifferingValues(value, ignored.value);
  const slot = state.formatSlot(group, instance);
  const message = history.types[history.type[row]];
  const isOwn = ignored.voter === leader;
  const evidence = isOwn ? 'it had itself voted' : `${ignored.voter}'s promise reported a vote`;
  const voteStep = isOwn ? `${leader} votes` : `${ignored.voter} promises and reports a vote`;
  const when = isOwn && history.process[ignored.row] !== history.process[row] ? ' before it restarted' : '';
  const doubt = seen.length > 0 ? '' : ` ${leader} may not have consumed that promise, but no quorum allows its value.`;
  return [
    `new leader ${leader} proposed ${proposed} for ${slot} in its ${message} for ${formatBallot(ballot)}, but ${evidence} for ${voted} in ${formatBallot(ignored.ballot)}${when}. That value may have been chosen, so it must be proposed again.${doubt}`,
    step(`${voteStep} for ${voted}`, ignored.row),
    step(`${leader} proposes ${proposed}`, row),
  ];
}
