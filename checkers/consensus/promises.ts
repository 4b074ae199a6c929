import { isNew, kept } from '../evidence/kept.js';
import { nameOf } from '../evidence/lives.js';
import { ballotOf, differ, type Instance, isBelow, nameValue, proposedOf, tellApart } from '../evidence/paxos-words.js';
import { step } from '../verdict/findings.js';
import { isChosen, latestVote, nameBallot, type Pledge, type Told, type Watch } from './watch.js';

/** A candidate asks for promises, and says how far it has come. Who says nothing of that is owed nothing. */
export function onPrepare(watch: Watch, { row, group, ballot }: Told): void {
  const { executed, open } = (watch.history.body(row).progress ?? {}) as Record<string, unknown>;
  const round = watch.roundOf(group, ballot);
  const beyond = typeof executed === 'number' ? executed : Number.POSITIVE_INFINITY;
  const awaited = new Set(Array.isArray(open) ? open : []);
  // Nobody knows which of several questions a promise answers: it owes what all of them lack.
  const before = round.lacks ?? { beyond, open: awaited };
  round.lacks = {
    beyond: Math.max(beyond, before.beyond),
    open: new Set([...awaited].filter((number) => before.open.has(number))),
  };
}

/** An acceptor promises a ballot to its candidate, and tells how it has voted. */
export function onPromise(watch: Watch, { row, node, group, ballot, instances }: Told, to: string): void {
  const pledge: Pledge = { row, node, to, ballot, tells: new Map() };
  for (const [instance, entry] of instances) {
    const votedIn = ballotOf(entry.ballot);
    pledge.tells.set(instance.key, votedIn && { ballot: votedIn, value: proposedOf(entry.value) });
    if (isLatest(watch, group, pledge, instance)) judgeInvented(watch, group, pledge, instance);
  }
  judgeUntold(watch, group, pledge);
  kept(watch.roundOf(group, ballot).promises, node, () => pledge);
  const known = watch.promised.get(node);
  if (known === undefined || isBelow(known.ballot, ballot)) watch.promised.set(node, pledge);
}

/** Of each instance the latest vote is told. What has been chosen may be told as it was chosen. */
function isLatest(watch: Watch, group: number, { row, node, to, tells }: Pledge, instance: Instance): boolean {
  const polls = watch.pollsOf(group, instance);
  const [latest, told] = [latestVote(polls, node), tells.get(instance.key)];
  if (latest === undefined || told === undefined || latest.isDisputed) return true;
  const { ballot, value } = told;
  // Where leaders do not tell their own votes, nobody knows what was chosen.
  const mayBeChosen = watch.silent.has(group) || polls.some((poll) => poll.ballot.key === ballot.key && isChosen(poll));
  const isOther = ballot.key === latest.ballot.key && value.tx !== latest.value.tx;
  if (!isOther && (mayBeChosen || !isBelow(ballot, latest.ballot))) return true;
  const vote = nameValue(latest.value);
  watch.tell('promise', () => [
    `${node} told ${to} that it had voted for ${nameValue(value)} as ${watch.nameInstance(group, instance)} in ${nameBallot(ballot)}; its latest vote was for ${vote} in ${nameBallot(latest.ballot)}`,
    step(`${node} votes for ${vote}`, latest.votes.get(node)),
    step(`what ${node} tells when it promises`, row),
  ]);
  return false;
}

/** What is told as accepted in a ballot was proposed in it. What is chosen may have been learnt from a later leader. */
function judgeInvented(watch: Watch, group: number, pledge: Pledge, instance: Instance): void {
  const { row, node, to, tells } = pledge;
  const told = tells.get(instance.key);
  if (told === undefined) return;
  const polls = watch.pollsOf(group, instance);
  const poll = polls.find(({ ballot }) => ballot.key === told.ballot.key);
  // A leader may have accepted a proposal of its own of which no word has left it.
  if (poll === undefined ? told.ballot.node === node : poll.isDisputed || !differ(poll.value, told.value)) return;
  const mayBeLed = isBelow(told.ballot, pledge.ballot) || watch.roundOf(group, told.ballot).leader !== undefined;
  if ((mayBeLed && watch.mayBeChosen(group, instance, told.value)) || !isNew(watch.told, `invented ${row}`)) return;
  const [said, proposed] = poll === undefined ? [nameValue(told.value), 'nothing'] : tellApart(told.value, poll.value);
  watch.tell('promise', () => [
    `${node} told ${to} that it had voted for ${said} as ${watch.nameInstance(group, instance)} in ${nameBallot(told.ballot)}, in which ${proposed} had been proposed there`,
    step('what was proposed', poll?.proposal?.row),
    step(`what ${node} tells when it promises`, row),
  ]);
}

/** No vote is left out on what the candidate lacks: numbers beyond where it has come, and the ends of those that are open. */
function judgeUntold(watch: Watch, group: number, { row, node, to, ballot, tells }: Pledge): void {
  const { history, ordered } = watch;
  const { lacks } = watch.roundOf(group, ballot);
  if (lacks === undefined) return;
  const open = [...lacks.open].flatMap((number) => watch.instancesIn(group, number - 1, number));
  for (const instance of [
    ...open.filter(({ phase }) => phase !== ordered),
    ...watch.instancesIn(group, lacks.beyond),
  ]) {
    const vote = tells.has(instance.key) ? undefined : latestVote(watch.pollsOf(group, instance), node);
    if (vote === undefined || !isBelow(vote.ballot, ballot)) continue;
    if (!isNew(watch.told, `untold ${node} ${ballot.key}`)) return;
    const what = `${nameValue(vote.value)} as ${watch.nameInstance(group, instance)}`;
    watch.tell('promise', () => [
      `${nameOf(history, history.process[row])} promised ${nameBallot(ballot)} and left out of its ${history.types[history.type[row]]} that it had voted for ${what}: ${to} may propose something else there`,
      step(`${node} votes for it in ${nameBallot(vote.ballot)}`, vote.votes.get(node)),
      step(`${node} promises, and does not tell of it`, row),
    ]);
  }
}
