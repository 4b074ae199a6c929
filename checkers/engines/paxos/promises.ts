/**
 * A new leader learns from promises which values may have been chosen, so each promise must report its acceptor's votes
 * truthfully. The replay has a tally of the real votes for each slot (`instance`) and ballot. If n2 voted for x in ballot 1 and
 * for y in ballot 2, and neither is chosen, its promise for ballot 3 can be wrong in three ways:
 *
 *     checkLatestVote     it reports x in ballot 1, which is not its latest vote
 *     checkInventedVote   it reports a vote in a slot and ballot for which that value was never proposed
 *     checkOmittedVotes   it reports nothing for the slot, although the candidate has asked for it
 *
 * A tally is disputed if its ballot proposed two values. It is then unknown what the votes were for, so no report contradicts it.
 */

import { addIfAbsent } from '../../../src/support/collections.js';
import { step } from '../../base/findings.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import {
  formatDifferingValues,
  formatPaxosValue,
  isLowerBallot,
  type PaxosInstance,
  parseBallot,
  parseProposedValue,
  valuesDiffer,
} from '../../evidence/protocols/paxos-fields.js';
import {
  formatBallot,
  isChosen,
  latestVoteOf,
  type PaxosEvent,
  type PaxosPromise,
  type PaxosState,
  type VoteTally,
  voteRowOf,
} from './state.js';

/** Records which slots a candidate is missing. A prepare without `progress` leaves that unknown. */
export function onPrepare(state: PaxosState, { row, group, ballot }: PaxosEvent): void {
  const { executed, open } = (state.history.body(row).progress ?? {}) as Record<string, unknown>;
  const ballotState = state.ballotStateOf(group, ballot);
  const beyond = typeof executed === 'number' ? executed : Number.POSITIVE_INFINITY;
  const awaited = new Set(Array.isArray(open) ? open : []);
  // A promise may be replying to any of several prepares, so it must report only the slots that all of them are missing.
  const before = ballotState.missing ?? { beyond, open: awaited };
  ballotState.missing = {
    beyond: Math.max(beyond, before.beyond),
    open: new Set([...awaited].filter((number) => before.open.has(number))),
  };
}

/** Records an acceptor's promise and checks the votes that it reports. */
export function onPromise(state: PaxosState, { row, node, group, ballot, instances }: PaxosEvent, to: string): void {
  const promise: PaxosPromise = { row, node, to, ballot, reportedVotes: new Map() };
  for (const [instance, entry] of instances) {
    const votedIn = parseBallot(entry.ballot);
    if (votedIn === undefined) return state.markUnreadable(row);
    promise.reportedVotes.set(instance.key, { ballot: votedIn, value: parseProposedValue(entry.value) });
    const tally = state.talliesOf(group, instance).find((one) => one.ballot.key === votedIn.key);
    tally?.messages.push(row);
    if (checkLatestVote(state, group, promise, instance)) checkInventedVote(state, group, promise, instance);
  }
  checkOmittedVotes(state, group, promise);
  state.ballotStateOf(group, ballot).promises.getOrInsertComputed(node, () => promise);
  state.ballotStateOf(group, ballot).messages.push(row);
  const known = state.promised.get(node);
  if (known === undefined || isLowerBallot(known.ballot, ballot)) state.promised.set(node, promise);
}

/**
 * A promise must report the acceptor's latest vote for a slot, except that a chosen value may be reported with the ballot
 * in which it was chosen, or with a later one in which a peer has accepted it again. Returns false if a violation was reported.
 */
function checkLatestVote(
  state: PaxosState,
  group: number,
  { row, node, to, reportedVotes }: PaxosPromise,
  instance: PaxosInstance,
): boolean {
  const tallies = state.talliesOf(group, instance);
  const latest = latestVoteOf(state.history, tallies, node);
  const reported = reportedVotes.get(instance.key);
  if (latest === undefined || reported === undefined || latest.isDisputed) return true;
  const { ballot, value } = reported;
  const isOtherValueInLatestBallot = ballot.key === latest.ballot.key && value.tx !== latest.value.tx;
  const untilThen = tallies.filter(
    (tally) => tally.ballot.key === ballot.key || (isLowerBallot(tally.ballot, ballot) && tally.value.tx === value.tx),
  );
  if (!isOtherValueInLatestBallot && (!isLowerBallot(ballot, latest.ballot) || mayBeChosen(state, group, untilThen)))
    return true;
  const vote = formatPaxosValue(latest.value);
  state.lazyViolation('promise', () => [
    `${node}'s promise to ${to} reported a vote for ${formatPaxosValue(value)} in ${state.formatSlot(group, instance)} under ${formatBallot(ballot)}, but its latest vote was for ${vote} under ${formatBallot(latest.ballot)}.`,
    step(`${node} votes for ${vote} in ${formatBallot(latest.ballot)}`, voteRowOf(state.history, latest, node)),
    step(`${node} promises and reports a different vote`, row),
  ]);
  return false;
}

/** Whether one of the tallies may have a quorum. If that depends on an unreported vote, the rule is not checked. */
function mayBeChosen(state: PaxosState, group: number, tallies: readonly VoteTally[]): boolean {
  if (tallies.some(isChosen)) return true;
  const silent = state.findSilentVoter(group, tallies);
  if (silent !== undefined) state.skipForSilentLeader('promise', silent);
  return silent !== undefined;
}

/**
 * A value reported as accepted in a ballot must have been proposed in that ballot. The exception is a chosen value,
 * which the acceptor may have learned from a later leader.
 */
function checkInventedVote(state: PaxosState, group: number, promise: PaxosPromise, instance: PaxosInstance): void {
  const { row, node, to, reportedVotes } = promise;
  const reported = reportedVotes.get(instance.key);
  if (reported === undefined) return;
  const tallies = state.talliesOf(group, instance);
  const tally = tallies.find(({ ballot }) => ballot.key === reported.ballot.key);
  // A leader may have accepted its own proposal without ever sending it.
  if (
    tally === undefined ? reported.ballot.node === node : tally.isDisputed || !valuesDiffer(tally.value, reported.value)
  )
    return;
  const mayBeLed =
    isLowerBallot(reported.ballot, promise.ballot) || state.ballotStateOf(group, reported.ballot).leader !== undefined;
  if (
    (mayBeLed && mayBeChosen(state, group, state.talliesOfValue(group, instance, reported.value))) ||
    !addIfAbsent(state.reportedKeys, `invented ${row}`)
  )
    return;
  const [claimed, proposed] =
    tally === undefined
      ? [formatPaxosValue(reported.value), 'nothing']
      : formatDifferingValues(reported.value, tally.value);
  state.lazyViolation('promise', () => [
    `${node}'s promise to ${to} reported a vote for ${claimed} in ${state.formatSlot(group, instance)} under ${formatBallot(reported.ballot)}, but that ballot proposed ${proposed} for the slot.`,
    step(`${tally?.proposal?.node} proposes ${proposed}`, tally?.proposal?.row),
    step(`${node} promises and reports a vote for ${claimed}`, row),
  ]);
}

/**
 * A promise must report every vote in the slots that the candidate is missing: the slots beyond its last executed one,
 * and the decision slots of its undecided transactions.
 */
function checkOmittedVotes(
  state: PaxosState,
  group: number,
  { row, node, to, ballot, reportedVotes }: PaxosPromise,
): void {
  const { history, ordered } = state;
  const { missing } = state.ballotStateOf(group, ballot);
  const hasPrepares = history.header.spec.consensus?.messages.prepare !== undefined;
  if (hasPrepares && !Number.isFinite(missing?.beyond)) {
    const isOmitted = (instance: PaxosInstance) =>
      !reportedVotes.has(instance.key) && latestVoteOf(history, state.talliesOf(group, instance), node) !== undefined;
    if (state.instancesIn(group, 0).some(isOmitted))
      state.unjudged('promise', 'unsupported', `it is unknown which slots ${to} asked for in ${formatBallot(ballot)}`);
  }
  if (missing === undefined) return;
  const open = [...missing.open].flatMap((number) => state.instancesIn(group, number - 1, number));
  for (const instance of [
    ...open.filter(({ phase }) => phase !== ordered),
    ...state.instancesIn(group, missing.beyond),
  ]) {
    const vote = reportedVotes.has(instance.key)
      ? undefined
      : latestVoteOf(history, state.talliesOf(group, instance), node);
    if (vote === undefined || !isLowerBallot(vote.ballot, ballot)) continue;
    if (!addIfAbsent(state.reportedKeys, `omitted ${node} ${ballot.key}`)) return;
    const proposal = `${formatPaxosValue(vote.value)} in ${state.formatSlot(group, instance)}`;
    state.lazyViolation('promise', () => [
      `${formatIncarnation(history, history.process[row])} promised ${formatBallot(ballot)}, but its ${history.types[history.type[row]]} omitted its vote for ${proposal}. ${to} may therefore propose a different value.`,
      step(
        `${node} votes for ${formatPaxosValue(vote.value)} in ${formatBallot(vote.ballot)}`,
        voteRowOf(history, vote, node),
      ),
      step(`${node} promises and omits that vote`, row),
    ]);
  }
}
