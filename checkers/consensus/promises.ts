import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import {
  formatDifferingValues,
  formatPaxosValue,
  isLowerBallot,
  type PaxosInstance,
  parseBallot,
  parseProposedValue,
  valuesDiffer,
} from '../analysis/paxos-fields.js';
import { step } from '../core/findings.js';
import { formatBallot, isChosen, latestVoteOf, type PaxosEvent, type PaxosPromise, type PaxosState } from './state.js';

/** A candidate asks for promises, and says how far it has come. Who says nothing of that is owed nothing. */
export function onPrepare(state: PaxosState, { row, group, ballot }: PaxosEvent): void {
  const { executed, open } = (state.history.body(row).progress ?? {}) as Record<string, unknown>;
  const ballotState = state.ballotStateOf(group, ballot);
  const beyond = typeof executed === 'number' ? executed : Number.POSITIVE_INFINITY;
  const awaited = new Set(Array.isArray(open) ? open : []);
  // Nobody knows which of several questions a promise answers: it owes what all of them lack.
  const before = ballotState.missing ?? { beyond, open: awaited };
  ballotState.missing = {
    beyond: Math.max(beyond, before.beyond),
    open: new Set([...awaited].filter((number) => before.open.has(number))),
  };
}

/** An acceptor promises a ballot to its candidate, and tells how it has voted. */
export function onPromise(state: PaxosState, { row, node, group, ballot, instances }: PaxosEvent, to: string): void {
  const promise: PaxosPromise = { row, node, to, ballot, reportedVotes: new Map() };
  for (const [instance, entry] of instances) {
    const votedIn = parseBallot(entry.ballot);
    promise.reportedVotes.set(instance.key, votedIn && { ballot: votedIn, value: parseProposedValue(entry.value) });
    if (checkLatestVote(state, group, promise, instance)) checkInventedVote(state, group, promise, instance);
  }
  checkOmittedVotes(state, group, promise);
  getOrCreate(state.ballotStateOf(group, ballot).promises, node, () => promise);
  const known = state.promised.get(node);
  if (known === undefined || isLowerBallot(known.ballot, ballot)) state.promised.set(node, promise);
}

/** Of each instance the latest vote is told. What has been chosen may be told as it was chosen. */
function checkLatestVote(
  state: PaxosState,
  group: number,
  { row, node, to, reportedVotes }: PaxosPromise,
  instance: PaxosInstance,
): boolean {
  const tallies = state.talliesOf(group, instance);
  const [latest, reported] = [latestVoteOf(tallies, node), reportedVotes.get(instance.key)];
  if (latest === undefined || reported === undefined || latest.isDisputed) return true;
  const { ballot, value } = reported;
  // Where leaders do not tell their own votes, nobody knows what was chosen.
  const mayBeChosen =
    state.silentLeaders.has(group) || tallies.some((tally) => tally.ballot.key === ballot.key && isChosen(tally));
  const isOther = ballot.key === latest.ballot.key && value.tx !== latest.value.tx;
  if (!isOther && (mayBeChosen || !isLowerBallot(ballot, latest.ballot))) return true;
  const vote = formatPaxosValue(latest.value);
  state.tell('promise', () => [
    `${node} told ${to} that it had voted for ${formatPaxosValue(value)} as ${state.formatSlot(group, instance)} in ${formatBallot(ballot)}; its latest vote was for ${vote} in ${formatBallot(latest.ballot)}`,
    step(`${node} votes for ${vote}`, latest.votes.get(node)),
    step(`what ${node} tells when it promises`, row),
  ]);
  return false;
}

/** What is told as accepted in a ballot was proposed in it. What is chosen may have been learnt from a later leader. */
function checkInventedVote(state: PaxosState, group: number, promise: PaxosPromise, instance: PaxosInstance): void {
  const { row, node, to, reportedVotes } = promise;
  const reported = reportedVotes.get(instance.key);
  if (reported === undefined) return;
  const tallies = state.talliesOf(group, instance);
  const tally = tallies.find(({ ballot }) => ballot.key === reported.ballot.key);
  // A leader may have accepted a proposal of its own of which no word has left it.
  if (
    tally === undefined ? reported.ballot.node === node : tally.isDisputed || !valuesDiffer(tally.value, reported.value)
  )
    return;
  const mayBeLed =
    isLowerBallot(reported.ballot, promise.ballot) || state.ballotStateOf(group, reported.ballot).leader !== undefined;
  if ((mayBeLed && state.mayBeChosen(group, instance, reported.value)) || !addIfAbsent(state.told, `invented ${row}`))
    return;
  const [claimed, proposed] =
    tally === undefined
      ? [formatPaxosValue(reported.value), 'nothing']
      : formatDifferingValues(reported.value, tally.value);
  state.tell('promise', () => [
    `${node} told ${to} that it had voted for ${claimed} as ${state.formatSlot(group, instance)} in ${formatBallot(reported.ballot)}, in which ${proposed} had been proposed there`,
    step('what was proposed', tally?.proposal?.row),
    step(`what ${node} tells when it promises`, row),
  ]);
}

/** No vote is left out on what the candidate lacks: numbers beyond where it has come, and the ends of those that are open. */
function checkOmittedVotes(
  state: PaxosState,
  group: number,
  { row, node, to, ballot, reportedVotes }: PaxosPromise,
): void {
  const { history, ordered } = state;
  const { missing } = state.ballotStateOf(group, ballot);
  if (missing === undefined) return;
  const open = [...missing.open].flatMap((number) => state.instancesIn(group, number - 1, number));
  for (const instance of [
    ...open.filter(({ phase }) => phase !== ordered),
    ...state.instancesIn(group, missing.beyond),
  ]) {
    const vote = reportedVotes.has(instance.key) ? undefined : latestVoteOf(state.talliesOf(group, instance), node);
    if (vote === undefined || !isLowerBallot(vote.ballot, ballot)) continue;
    if (!addIfAbsent(state.told, `untold ${node} ${ballot.key}`)) return;
    const proposal = `${formatPaxosValue(vote.value)} as ${state.formatSlot(group, instance)}`;
    state.tell('promise', () => [
      `${formatIncarnation(history, history.process[row])} promised ${formatBallot(ballot)} and left out of its ${history.types[history.type[row]]} that it had voted for ${proposal}: ${to} may propose something else there`,
      step(`${node} votes for it in ${formatBallot(vote.ballot)}`, vote.votes.get(node)),
      step(`${node} promises, and does not tell of it`, row),
    ]);
  }
}
