import { step } from '../../base/findings.js';
import { formatDifferingValues, isLowerBallot, valuesDiffer } from '../../evidence/protocols/paxos-fields.js';
import { wasConsumed } from './receipts.js';
import { formatBallot, latestVoteOf, type PaxosEvent, type PaxosState, type VoteTally, voteRowOf } from './state.js';

/**
 * A leader must propose the value accepted in the highest ballot among a quorum of promises (Lamport, "Paxos Made
 * Simple", P2c). The history does not show which promises the leader used, so a value is valid if any quorum allows it.
 * Ignoring a value is a violation even if that value was never chosen, because the leader could not know that.
 */
export function checkNewLeaderProposal(state: PaxosState, { row, node }: PaxosEvent, tally: VoteTally): void {
  const { group, instance, ballot, value } = tally;
  const earlier = state.talliesOf(group, instance).filter((other) => other !== tally);
  const { promises, leader } = state.ballotStateOf(group, ballot);
  const others = [...promises.values()].filter((promise) => promise.node !== node);
  const own = latestVoteOf(state.history, earlier, node);
  const votes = others.flatMap(({ node: voter, row: at, reportedVotes }) => {
    const reported = reportedVotes.get(instance.key);
    return reported === undefined ? [] : [{ ...reported, at, voter }];
  });
  if (own !== undefined && !own.isDisputed)
    votes.push({ ...own, at: voteRowOf(state.history, own, node)!, voter: node });
  const against = votes.filter((vote) => valuesDiffer(vote.value, value) && isLowerBallot(vote.ballot, ballot));
  // A leader that does not report its own votes may have voted for each of its earlier proposals.
  const isSilent = state.withoutVoteEvents.has(node);
  const unreported = isSilent ? earlier.filter((one) => one.proposal?.node === node) : [];
  const mayBeAgainst = unreported.filter((one) => valuesDiffer(one.value, value) && isLowerBallot(one.ballot, ballot));
  if (against.length + mayBeAgainst.length === 0 || !state.isMajority(others.length + 1, group)) return;

  const inFavor = [...earlier, ...votes].filter((one) => !valuesDiffer(one.value, value)).map((one) => one.ballot);
  // A restarted leader may have accepted its own proposal and crashed before sending or reporting it.
  const hasRestarted = state.history.processes[state.history.process[row]].life > 1;
  // This scans all ballots, so avoid it where they cannot matter.
  const unobserved = hasRestarted || isSilent ? unobservedBallots(state, node, tally) : [];
  const possible = hasRestarted ? [...inFavor, ...unobserved] : inFavor;
  const isBinding = (vote: Pick<VoteTally, 'ballot'>) => possible.every((other) => isLowerBallot(other, vote.ballot));
  const binding = against.filter(isBinding);
  if (state.isMajority(others.length + 1 - binding.length, group))
    return mayBeAgainst.some(isBinding) ? state.skipForSilentLeader('new-view', node) : undefined;
  // It may also have won an earlier ballot, and voted for a proposal that it had not yet sent when it was replaced.
  const won = unobserved.filter((one) => state.isMajority(state.ballotStateOf(group, one).promises.size + 1, group));
  if (isSilent && won.some((one) => isLowerBallot(highestOf(binding).ballot, one)))
    return state.skipForSilentLeader('new-view', node);
  state.lazyViolation('new-view', () => {
    const { history } = state;
    // Every quorum contains a binding vote. Cite one that the leader had when it took over, not one from a late promise.
    const known = binding.filter(({ voter, at }) => voter === node || wasConsumed(history, at, leader?.row ?? row));
    const required = highestOf(known.length > 0 ? known : binding);
    const [proposed, voted] = formatDifferingValues(value, required.value);
    const message = history.types[history.type[row]];
    const isOwn = required.voter === node;
    const [evidence, voteStep] = isOwn
      ? ['it had itself voted', `${node} votes`]
      : [`${required.voter}'s promise reported a vote`, `${required.voter} promises and reports a vote`];
    const when = isOwn && history.process[required.at] !== history.process[row] ? ' before it restarted' : '';
    const doubt =
      known.length > 0 ? '' : ` ${node} may not have consumed that promise, but no quorum allows its value.`;
    return [
      `new leader ${node} proposed ${proposed} for ${state.formatSlot(group, instance)} in its ${message} for ${formatBallot(ballot)}, but ${evidence} for ${voted} in ${formatBallot(required.ballot)}${when}. That value may have been chosen, so it must be proposed again.${doubt}`,
      step(`${voteStep} for ${voted}`, required.at),
      step(`${node} proposes ${proposed}`, row),
    ];
  });
}

function highestOf<Vote extends Pick<VoteTally, 'ballot'>>(votes: readonly Vote[]): Vote {
  return votes.reduce((one, other) => (isLowerBallot(one.ballot, other.ballot) ? other : one));
}

/** Returns the node's earlier ballots in which the history shows no proposal or vote for the slot. */
function unobservedBallots(state: PaxosState, node: string, { group, instance, ballot }: VoteTally) {
  const observed = state.talliesOf(group, instance).map((tally) => tally.ballot.key);
  const all = Array.from(state.ballots.values(), (ballotState) => ballotState.ballot);
  return all.filter((one) => one.node === node && isLowerBallot(one, ballot) && !observed.includes(one.key));
}
