import { differ, isBelow, tellApart } from '../evidence/paxos-words.js';
import { step } from '../verdict/findings.js';
import { latestVote, nameBallot, type Poll, type Told, type Watch } from './watch.js';

/**
 * A leader proposes what was accepted in the highest ballot among a majority that has promised (Lamport, "Paxos Made Simple",
 * P2c). Nobody knows which promises it went by, so a value is right if any majority of them allows it. This fails whether or not
 * the value that is passed over had been chosen: the leader could not know.
 */
export function judgeProposal(watch: Watch, { row, node }: Told, poll: Poll): void {
  const { group, instance, ballot, value } = poll;
  const earlier = watch.pollsOf(group, instance).filter((other) => other !== poll);
  const { promises } = watch.roundOf(group, ballot);
  const others = [...promises.values()].filter((pledge) => pledge.node !== node);
  const own = latestVote(earlier, node);
  const votes = others.flatMap(({ node: voter, row: at, tells }) => {
    const told = tells.get(instance.key);
    return told === undefined ? [] : [{ ...told, at, how: `${voter} had told it with its promise of a vote` }];
  });
  if (own !== undefined && !own.isDisputed)
    votes.push({ ...own, at: own.votes.get(node)!, how: 'it had itself voted' });
  const against = votes.filter((vote) => differ(vote.value, value) && isBelow(vote.ballot, ballot));
  if (against.length === 0 || !watch.isMajority(others.length + 1, group)) return;

  const inFavour = [...earlier, ...votes].filter((one) => !differ(one.value, value)).map((one) => one.ballot);
  const possible = [...inFavour, ...unheardBallots(watch, row, poll)];
  const binding = against.filter((vote) => possible.every((other) => isBelow(other, vote.ballot)));
  if (watch.isMajority(others.length + 1 - binding.length, group)) return;
  const due = binding.reduce((one, other) => (isBelow(one.ballot, other.ballot) ? other : one));
  const [proposed, voted] = tellApart(value, due.value);
  const message = watch.history.types[watch.history.type[row]];
  watch.tell('new-view', () => [
    `${node}, the new leader in ballot ${ballot.number}, proposed ${proposed} as ${watch.nameInstance(group, instance)} by ${message}, although ${due.how} for ${voted} there, in ${nameBallot(due.ballot)}: that may have been chosen, and has to be proposed again`,
    step(`the vote for ${voted}`, due.at),
    step(`${node} proposes ${proposed}`, row),
  ]);
}

/** A leader that is killed may have accepted a proposal of its own of which no word has left it: in these ballots. */
function unheardBallots(watch: Watch, row: number, { group, instance, ballot }: Poll) {
  const { participant, life } = watch.history.processes[watch.history.process[row]];
  const heard = watch.pollsOf(group, instance).map((poll) => poll.ballot.key);
  const all = life === 1 ? [] : Array.from(watch.rounds.values(), (round) => round.ballot);
  return all.filter((one) => one.node === participant && isBelow(one, ballot) && !heard.includes(one.key));
}
