import { isNew } from '../evidence/kept.js';
import { nameOf } from '../evidence/lives.js';
import { differ, isBelow, nameValue, proposedOf, tellApart, type Value, votedOf } from '../evidence/paxos-words.js';
import { step } from '../verdict/findings.js';
import { judgeProposal } from './new-view.js';
import { hasTold, nameBallot, type Poll, stepOf, type Told, type Watch } from './watch.js';

/** A node leads a ballot: it says so, or proposes in it. */
export function onLead(watch: Watch, { row, node, group, ballot }: Told): void {
  const round = watch.roundOf(group, ballot);
  const { leader, promises } = round;
  const [cluster, name] = [watch.nameCluster(group), nameBallot(ballot)];
  if (leader?.node === node) return;
  if (leader !== undefined) {
    if (!isNew(watch.told, `two leaders ${group} ${ballot.key}`)) return;
    return watch.tell('leader', () => [
      `${leader.node} and ${node} both led ${cluster} in ${name}: their votes cannot be told apart`,
      step(`${leader.node} leads in ${name}`, leader.row),
      step(`${node} leads in the same ballot`, row),
    ]);
  }
  round.leader = { node, row };
  if (watch.untold.has(node)) watch.silent.set(group, node);
  // Its own promise is no message.
  const promised = promises.size + Number(!promises.has(node));
  if (watch.isMajority(promised, group)) return;
  watch.tell('leader', () => [
    `${node} led ${cluster} in ${name} when only ${watch.shareOf(promised, group)} had promised it that ballot`,
    stepOf(
      'promises',
      Array.from(promises.values(), (one) => one.row),
    ),
    step(`${node} leads all the same`, row),
  ]);
}

export function onProposals(watch: Watch, told: Told): void {
  const { row, node, group, ballot, instances } = told;
  onLead(watch, told);
  for (const [instance, entry] of instances) {
    const value = proposedOf(entry.value);
    const poll = watch.pollOf(group, instance, ballot, value);
    if (!isOfPoll(watch, told, poll, value, ['proposed', 'proposes'])) poll.isDisputed = true;
    if (poll.proposal !== undefined) continue;
    Object.assign(poll, { proposal: { node, row }, value });
    judgeProposal(watch, told, poll);
  }
}

/** Whether a value is the one of its poll: a ballot has one for each instance. */
function isOfPoll(watch: Watch, { row, node }: Told, poll: Poll, value: Value, [did, does]: [string, string]): boolean {
  const { group, instance, ballot, votes, proposal } = poll;
  if (!differ(poll.value, value)) return true;
  if (!isNew(watch.told, `${did} ${group} ${instance.key} ${ballot.key}`)) return false;
  const [first, second] = tellApart(poll.value, value);
  const name = nameBallot(ballot);
  const by = proposal === undefined ? '' : `, by its ${watch.history.types[watch.history.type[proposal.row]]}`;
  watch.tell('value', () => [
    `${node} ${did} ${second} as ${watch.nameInstance(group, instance)} in ${name}, which had ${first} for it already${by}`,
    step(`${name} has ${first}`, proposal?.row ?? [...votes.values()][0]),
    step(`${node} ${does} ${second} in the same ballot`, row),
  ]);
  return false;
}

/** An acceptor votes, for a leader who has to be of its own cluster for the vote to count. */
export function onVotes(watch: Watch, told: Told, leader: string): void {
  const { history } = watch;
  const { row, node, group, ballot, instances } = told;
  const promise = watch.promised.get(node);
  const isLate = promise !== undefined && isBelow(ballot, promise.ballot);
  const led = watch.groupOf(leader);
  for (const [instance, { tx }] of instances) {
    const value = votedOf(tx);
    const poll = watch.pollOf(led, instance, ballot, value);
    if (!isOfPoll(watch, told, poll, value, ['voted for', 'votes for'])) continue;
    // A vote that was given before the promise, and told with it, may be sent after it.
    const isBroken = isLate && !hasTold(promise, instance, ballot);
    if (isBroken && isNew(watch.told, `late ${node} ${promise.row}`)) {
      const higher = nameBallot(promise.ballot);
      const when = history.process[promise.row] === history.process[row] ? '' : ' before it was started again';
      const what = `${nameValue(value)} as ${watch.nameInstance(led, instance)} in ${nameBallot(ballot)}`;
      watch.tell('promise', () => [
        `${nameOf(history, history.process[row])} voted for ${what}, although it had promised the higher ${higher}${when}`,
        step(`${node} promises ${promise.to} to vote in no ballot below ${higher}`, promise.row),
        step(`${node} votes in ${nameBallot(ballot)}`, row),
      ]);
    }
    if (led !== group || poll.votes.has(node)) continue;
    poll.votes.set(node, row);
    if (watch.isMajority(poll.votes.size, group)) poll.chosen ??= row;
  }
}
