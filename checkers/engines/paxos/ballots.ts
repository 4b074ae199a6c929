/**
 * Follows a ballot from its leader to its votes, and checks three rules on the way:
 *
 *     leader    a ballot has one leader, which has consumed promises from a quorum
 *     value     all proposals and votes for one slot in one ballot have the same value
 *     promise   an acceptor does not vote below the highest ballot that it has promised
 *
 * A tally holds the proposal and the votes for one slot (`instance`) in one ballot of one cluster (`group`). A message is consumed
 * once the receiver's program has taken it, which may be later than its delivery.
 */

import { addIfAbsent, appendCompact } from '../../../src/support/collections.js';
import { step } from '../../base/findings.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';
import {
  formatDifferingValues,
  formatPaxosValue,
  isLowerBallot,
  type PaxosValue,
  parseProposedValue,
  parseVotedValue,
  valuesDiffer,
} from '../../evidence/protocols/paxos-fields.js';
import { checkNewLeaderProposal } from './new-view.js';
import { mayBeConsumed } from './receipts.js';
import {
  formatBallot,
  type PaxosEvent,
  type PaxosState,
  promiseReportsVote,
  quorumStep,
  type VoteTally,
  voteRowOf,
} from './state.js';

/** Records that a node leads a ballot. It either reported that or proposed in the ballot. */
export function onLead(state: PaxosState, { row, node, group, ballot }: PaxosEvent): void {
  const ballotState = state.ballotStateOf(group, ballot);
  const { leader, messages } = ballotState;
  const cluster = state.formatCluster(group);
  const name = formatBallot(ballot);
  if (leader?.node === node) return;
  if (leader !== undefined) {
    if (!addIfAbsent(state.reportedKeys, `two leaders ${group} ${ballot.key}`)) return;
    return state.lazyViolation('leader', () => [
      `${leader.node} and ${node} both led ${cluster} in ${name}. A ballot must have one leader, or votes in it are ambiguous.`,
      step(`${leader.node} leads ${name}`, leader.row),
      step(`${node} leads the same ballot`, row),
    ]);
  }
  ballotState.leader = { node, row };
  if (state.withoutVoteEvents.has(node)) state.silentLeaders.set(group, node);
  const consumed = messages.filter((send) => mayBeConsumed(state.history, send, row));
  const promises = new Map(consumed.toReversed().map((send) => [nodeAt(state.history, send), send]));
  const unseen = [...ballotState.promises.values()].filter((promise) => !promises.has(promise.node));
  // A leader promises its own ballot without sending a message.
  const promised = promises.size + Number(!promises.has(node));
  if (state.isMajority(promised, group)) return;
  state.lazyViolation('leader', () => [
    `${node} led ${cluster} in ${name} without a quorum of promises (${state.formatFraction(promised, group)}).`,
    ...(promises.size === 0 && unseen.length > 0
      ? []
      : [quorumStep(state, 'promise', [...promises.values()].reverse())]),
    ...unseen.map((one) => step(`${one.node} promises, but ${node} has not consumed that promise yet`, one.row)),
    step(`${node} starts leading anyway`, row),
  ]);
}

export function onProposals(state: PaxosState, event: PaxosEvent): void {
  const { row, node, group, ballot, instances } = event;
  onLead(state, event);
  const proposal = { node, row };
  for (const [instance, entry] of instances) {
    const value = parseProposedValue(entry.value);
    const tally = state.getOrCreateTally(group, instance, ballot, value);
    if (!checkSingleValue(state, event, tally, value, ['proposed', 'proposes'])) tally.isDisputed = true;
    if (tally.proposal !== undefined) continue;
    tally.proposal = proposal;
    tally.value = value;
    checkNewLeaderProposal(state, event, tally);
  }
}

/**
 * A ballot has one value per slot. Returns whether `value` matches the tally's value, and reports a violation if not.
 */
function checkSingleValue(
  state: PaxosState,
  { row, node }: PaxosEvent,
  tally: VoteTally,
  value: PaxosValue,
  [pastVerb, presentVerb]: [string, string],
): boolean {
  const { group, instance, ballot, votes, proposal } = tally;
  if (!valuesDiffer(tally.value, value)) return true;
  tally.dissent ??= [];
  if (!tally.dissent.some((one) => one.node === node && one.action === pastVerb))
    tally.dissent.push({ node, row, value, action: pastVerb });
  if (!addIfAbsent(state.reportedKeys, `${pastVerb} ${group} ${instance.key} ${ballot.key}`)) return false;
  const [first, second] = formatDifferingValues(tally.value, value);
  const name = formatBallot(ballot);
  const source = proposal === undefined ? '' : ` (sent in ${state.history.types[state.history.type[proposal.row]]})`;
  state.lazyViolation('value', () => [
    `${node} ${pastVerb} ${second} in ${state.formatSlot(group, instance)}, but ${name} already had the value ${first} there${source}.`,
    step(
      proposal === undefined
        ? `${votes.length > 0 ? nodeAt(state.history, votes[0]) : 'a node'} votes for ${first} in ${name}`
        : `${proposal.node} proposes ${first} in ${name}`,
      proposal?.row ?? votes[0],
    ),
    step(`${node} ${presentVerb} ${second} in the same ballot`, row),
  ]);
  return false;
}

/** Records an acceptor's votes. A vote counts only if it goes to a leader in the acceptor's own cluster. */
export function onVotes(state: PaxosState, event: PaxosEvent, leader: string): void {
  const { history } = state;
  const { row, node, group, ballot, instances } = event;
  const promise = state.promised.get(node);
  const isLate = promise !== undefined && isLowerBallot(ballot, promise.ballot);
  const leaderGroup = state.groupOf(leader);
  for (const [instance, { tx }] of instances) {
    const value = parseVotedValue(tx);
    const tally = state.getOrCreateTally(leaderGroup, instance, ballot, value);
    if (!checkSingleValue(state, event, tally, value, ['voted for', 'votes for'])) continue;
    // A vote that was cast before the promise, and is reported in it, may be sent after the promise.
    const breaksPromise = isLate && !promiseReportsVote(promise, instance, ballot);
    if (breaksPromise && addIfAbsent(state.reportedKeys, `late ${node} ${promise.row}`)) {
      const higher = formatBallot(promise.ballot);
      const when = history.process[promise.row] === history.process[row] ? '' : ' before it restarted';
      const vote = `${formatPaxosValue(value)} in ${state.formatSlot(leaderGroup, instance)} under ${formatBallot(ballot)}`;
      state.lazyViolation('promise', () => [
        `${formatIncarnation(history, history.process[row])} voted for ${vote}, but it had promised the higher ${higher}${when}.`,
        step(`${node} promises ${promise.to} not to vote below ${higher}`, promise.row),
        step(`${node} votes in ${formatBallot(ballot)}`, row),
      ]);
    }
    if (leaderGroup !== group) continue;
    if (leader !== node) tally.messages = appendCompact(tally.messages, row);
    if (voteRowOf(history, tally, node) !== undefined) continue;
    tally.votes = appendCompact(tally.votes, row);
    if (state.isMajority(tally.votes.length, group)) tally.chosen ??= row;
  }
}
