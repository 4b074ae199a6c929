import { formatDifferingValues, isLowerBallot, valuesDiffer } from '../analysis/paxos-fields.js';
import { step } from '../core/findings.js';
import { formatBallot, latestVoteOf, type PaxosEvent, type PaxosState, type VoteTally } from './state.js';

/**
 * A leader must propose the value accepted in the highest ballot among a quorum of promises (Lamport, "Paxos Made
 * Simple", P2c). The history does not show which promises the leader used, so a value is valid if any quorum allows it.
 * Ignoring a value is a violation even if that value was never chosen, because the leader could not know that.
 */
export function checkNewLeaderProposal(state: PaxosState, { row, node }: PaxosEvent, tally: VoteTally): void {
  const { group, instance, ballot, value } = tally;
  const earlier = state.talliesOf(group, instance).filter((other) => other !== tally);
  const { promises } = state.ballotStateOf(group, ballot);
  const others = [...promises.values()].filter((promise) => promise.node !== node);
  const own = latestVoteOf(earlier, node);
  const votes = others.flatMap(({ node: voter, row: at, reportedVotes }) => {
    const reported = reportedVotes.get(instance.key);
    return reported === undefined ? [] : [{ ...reported, at, voter }];
  });
  if (own !== undefined && !own.isDisputed) votes.push({ ...own, at: own.votes.get(node)!, voter: node });
  const against = votes.filter((vote) => valuesDiffer(vote.value, value) && isLowerBallot(vote.ballot, ballot));
  if (against.length === 0 || !state.isMajority(others.length + 1, group)) return;

  const inFavor = [...earlier, ...votes].filter((one) => !valuesDiffer(one.value, value)).map((one) => one.ballot);
  const possible = [...inFavor, ...unobservedBallots(state, row, tally)];
  const binding = against.filter((vote) => possible.every((other) => isLowerBallot(other, vote.ballot)));
  if (state.isMajority(others.length + 1 - binding.length, group)) return;
  const required = binding.reduce((one, other) => (isLowerBallot(one.ballot, other.ballot) ? other : one));
  const [proposed, voted] = formatDifferingValues(value, required.value);
  const message = state.history.types[state.history.type[row]];
  const [evidence, voteStep] =
    required.voter === node
      ? ['it had itself voted', `${node} votes`]
      : [`${required.voter}'s promise reported a vote`, `${required.voter} promises and reports a vote`];
  state.lazyViolation('new-view', () => [
    `new leader ${node} proposed ${proposed} for ${state.formatSlot(group, instance)} in its ${message} for ${formatBallot(ballot)}, but ${evidence} for ${voted} in ${formatBallot(required.ballot)}. That value may have been chosen, so it must be proposed again.`,
    step(`${voteStep} for ${voted}`, required.at),
    step(`${node} proposes ${proposed}`, row),
  ]);
}

/**
 * Returns the earlier ballots in which a restarted leader may have accepted its own proposal and crashed before sending
 * it.
 */
function unobservedBallots(state: PaxosState, row: number, { group, instance, ballot }: VoteTally) {
  const { participant, life } = state.history.processes[state.history.process[row]];
  const observed = state.talliesOf(group, instance).map((tally) => tally.ballot.key);
  const all = life === 1 ? [] : Array.from(state.ballots.values(), (ballotState) => ballotState.ballot);
  return all.filter((one) => one.node === participant && isLowerBallot(one, ballot) && !observed.includes(one.key));
}
