import { formatDifferingValues, isLowerBallot, valuesDiffer } from '../analysis/paxos-fields.js';
import { step } from '../core/findings.js';
import { formatBallot, latestVoteOf, type PaxosEvent, type PaxosState, type VoteTally } from './state.js';

/**
 * A leader proposes what was accepted in the highest ballot among a majority that has promised (Lamport, "Paxos Made Simple",
 * P2c). Nobody knows which promises it went by, so a value is right if any majority of them allows it. This fails whether or not
 * the value that is passed over had been chosen: the leader could not know.
 */
export function checkNewLeaderProposal(state: PaxosState, { row, node }: PaxosEvent, tally: VoteTally): void {
  const { group, instance, ballot, value } = tally;
  const earlier = state.talliesOf(group, instance).filter((other) => other !== tally);
  const { promises } = state.ballotStateOf(group, ballot);
  const others = [...promises.values()].filter((promise) => promise.node !== node);
  const own = latestVoteOf(earlier, node);
  const votes = others.flatMap(({ node: voter, row: at, reportedVotes }) => {
    const reported = reportedVotes.get(instance.key);
    return reported === undefined ? [] : [{ ...reported, at, how: `${voter} had told it with its promise of a vote` }];
  });
  if (own !== undefined && !own.isDisputed)
    votes.push({ ...own, at: own.votes.get(node)!, how: 'it had itself voted' });
  const against = votes.filter((vote) => valuesDiffer(vote.value, value) && isLowerBallot(vote.ballot, ballot));
  if (against.length === 0 || !state.isMajority(others.length + 1, group)) return;

  const inFavor = [...earlier, ...votes].filter((one) => !valuesDiffer(one.value, value)).map((one) => one.ballot);
  const possible = [...inFavor, ...unobservedBallots(state, row, tally)];
  const binding = against.filter((vote) => possible.every((other) => isLowerBallot(other, vote.ballot)));
  if (state.isMajority(others.length + 1 - binding.length, group)) return;
  const required = binding.reduce((one, other) => (isLowerBallot(one.ballot, other.ballot) ? other : one));
  const [proposed, voted] = formatDifferingValues(value, required.value);
  const message = state.history.types[state.history.type[row]];
  state.tell('new-view', () => [
    `${node}, the new leader in ballot ${ballot.number}, proposed ${proposed} as ${state.formatSlot(group, instance)} by ${message}, although ${required.how} for ${voted} there, in ${formatBallot(required.ballot)}: that may have been chosen, and has to be proposed again`,
    step(`the vote for ${voted}`, required.at),
    step(`${node} proposes ${proposed}`, row),
  ]);
}

/** A leader that is killed may have accepted a proposal of its own of which no word has left it: in these ballots. */
function unobservedBallots(state: PaxosState, row: number, { group, instance, ballot }: VoteTally) {
  const { participant, life } = state.history.processes[state.history.process[row]];
  const observed = state.talliesOf(group, instance).map((tally) => tally.ballot.key);
  const all = life === 1 ? [] : Array.from(state.ballots.values(), (ballotState) => ballotState.ballot);
  return all.filter((one) => one.node === participant && isLowerBallot(one, ballot) && !observed.includes(one.key));
}
