/**
 * Checks what nodes do with chosen values. A tally holds the votes for one slot (`instance`) in one ballot of one cluster
 * (`group`), and its value is chosen once it has a quorum. The rules are:
 *
 *     unchosen    a node commits, passes on or executes only a chosen value, and acts as that value says
 *     order       a node executes slots in ascending order, and only if every earlier slot is chosen
 *     agreement   no ballot above one that chose a value has another value for the slot
 *
 * A leader votes for its own proposal without a message. If it reports no local event for that either, it is called silent. Its
 * tallies may then lack a vote, so a rule whose verdict depends on that vote is left unchecked.
 */

import { addIfAbsent } from '../../../src/support/collections.js';
import { type Diagnosis, nameCause, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { accountActionsOf, reportedPostingsOf } from '../../evidence/bank/postings.js';
import { txAt } from '../../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';
import {
  formatDifferingValues,
  formatPaxosValue,
  isLowerBallot,
  type PaxosInstance,
  parseInstances,
  parseProposedValue,
  valuesDiffer,
} from '../../evidence/protocols/paxos-fields.js';
import { skipForLostVote } from './lost-votes.js';
import { checkChosenClaim } from './quorum.js';
import { mayBeConsumed, wasConsumed } from './receipts.js';
import {
  formatBallot,
  isChosen,
  type PaxosEvent,
  type PaxosPromise,
  type PaxosState,
  promiseReportsVote,
  quorumStep,
  type VoteTally,
  voteRowOf,
} from './state.js';

/** Checks a leader's commit message, which declares slots chosen. */
export function onCommit(state: PaxosState, { row, node, group, ballot, instances }: PaxosEvent): void {
  for (const [instance] of instances)
    checkChosenClaim(state, {
      row,
      group,
      subject: instance.key,
      tallies: state.talliesOf(group, instance),
      describe() {
        const slot = state.formatSlot(group, instance);
        return {
          past: `${node} declared ${slot} chosen in ${formatBallot(ballot)}`,
          present: `${node} declares ${slot} chosen`,
        };
      },
    });
}

/** Checks a catch-up message. Its recipient cannot verify the values in it, so they must really be chosen. */
export function onCatchUp(state: PaxosState, row: number): void {
  const { history } = state;
  const node = nodeAt(history, row);
  const group = state.groupOf(node);
  const instances = parseInstances(history.body(row).chosen);
  if (instances === undefined) return state.unjudged('unchosen', 'unsupported', `event ${row} has no valid slot list`);
  for (const [instance, entry] of instances) {
    const value = parseProposedValue(entry.value);
    const tallies = state.talliesOfValue(group, instance, value);
    const rival = state.talliesOf(group, instance).find((tally) => isChosen(tally) && !tallies.includes(tally));
    const describe = () => {
      const [claimed, rivalName] =
        rival === undefined ? [formatPaxosValue(value)] : formatDifferingValues(value, rival.value);
      const to = history.participants[history.to[row]];
      const type = history.types[history.type[row]];
      const claim = `${to} a ${type} that gives the chosen value of ${state.formatSlot(group, instance)} as ${claimed}`;
      const missing = rivalName && `the cluster had chosen ${rivalName}`;
      return { past: `${node} sent ${claim}`, present: `${node} sends ${claim}`, missing };
    };
    checkChosenClaim(state, { row, group, subject: instance.key, tallies, rival, describe });
  }
}

/** Checks that a node executes the value chosen for the slot. */
export function onExecute(state: PaxosState, row: number): void {
  const { history } = state;
  const [[instance] = []] = parseInstances([history.body(row)]) ?? [];
  const tx = txAt(history, row);
  if (instance === undefined || tx === undefined)
    return state.unjudged(['unchosen', 'order'], 'unsupported', `event ${row} has no valid slot or transaction`);
  const group = state.groupOf(nodeAt(history, row));
  if (instance.phase === state.ordered) checkExecutionOrder(state, row, group, instance);
  const all = state.talliesOf(group, instance);
  checkChosenClaim(state, {
    row,
    group,
    subject: instance.key,
    tallies: all.filter(({ value }) => value.tx === tx),
    rival: all.find((tally) => isChosen(tally) && tally.value.tx !== tx),
    describe() {
      const node = formatIncarnation(history, history.process[row]);
      const entry = `${String(tx)} in ${state.formatSlot(group, instance)}`;
      return { past: `${node} executed ${entry}`, present: `${node} executes ${entry}` };
    },
  });
}

/** Slots must be executed in ascending order, and only when every earlier slot is chosen. */
function checkExecutionOrder(state: PaxosState, row: number, group: number, { number }: PaxosInstance): void {
  const { history, executed } = state;
  const process = history.process[row];
  const node = formatIncarnation(history, process);
  const last = executed.get(process);
  executed.set(process, { number, row });
  if (last !== undefined && last.number >= number)
    return state.lazyViolation('order', () => [
      `${node} executed slot ${number} ${last.number === number ? 'twice' : `after slot ${last.number}`}. Slots must be executed once each, in ascending order.`,
      step(`${node} executes slot ${last.number}`, last.row),
      step(`${node} then executes slot ${number}`, row),
    ]);
  const upTo = state.chosenUpTo(group);
  if (upTo >= number - 1) return;
  const silent = state.silentLeaders.get(group);
  if (silent !== undefined) return state.skipForSilentLeader('order', silent);
  const tallies = state.talliesOf(group, { phase: state.ordered, number: upTo + 1 });
  if (skipForLostVote(state, 'order', { row, group, tallies })) return;
  if (!addIfAbsent(state.reportedKeys, `gap ${group} ${upTo}`)) return;
  const gap = tallies.at(-1);
  const votes = gap?.votes.length ?? 0;
  state.lazyViolation('order', () => [
    `${node} executed slot ${number} before a value was chosen for slot ${upTo + 1}. That slot can no longer be executed in order.`,
    step(`${node} executes slot ${last?.number}, its last before the gap`, last?.row),
    step(
      `${gap?.proposal?.node} proposes ${gap && formatPaxosValue(gap.value)} for slot ${upTo + 1}, which has votes from only ${state.formatFraction(votes, group)} when slot ${number} is executed`,
      gap?.proposal?.row,
    ),
    step(`${node} executes slot ${number} and skips slot ${upTo + 1}`, row),
  ]);
}

/**
 * Once a value is chosen, every higher ballot must propose it. The leader of a higher ballot has promises from a quorum,
 * which intersects the quorum that chose the value, so this holds whichever of the two ballots came first in time.
 */
export function checkPaxosAgreement(state: PaxosState): void {
  for (const all of state.slots) {
    if (all.length === 1) continue;
    const tallies = all.toSorted((a, b) => (isLowerBallot(a.ballot, b.ballot) ? -1 : 1));
    const first = tallies.findIndex(isChosen);
    // A tally below the first chosen one may itself be chosen, by the unreported vote of a silent leader.
    for (const [index, tally] of tallies.slice(0, first < 0 ? undefined : first).entries()) {
      const isOverruled = tallies.slice(index + 1).some(({ value }) => valuesDiffer(value, tally.value));
      const silent = isOverruled ? state.findSilentVoter(tally.group, [tally]) : undefined;
      if (silent !== undefined) state.skipForSilentLeader('agreement', silent);
    }
    if (first < 0) continue;
    const others = tallies.slice(first + 1).filter(({ value }) => valuesDiffer(value, tallies[first].value));
    const conflicting = others.find(isChosen) ?? others[0];
    if (conflicting !== undefined)
      state.lazyViolation('agreement', () => explainDisagreement(state, tallies[first], conflicting));
  }
}

function explainDisagreement(state: PaxosState, chosen: VoteTally, conflicting: VoteTally): Diagnosis {
  const { group, instance } = chosen;
  const [one, other] = formatDifferingValues(chosen.value, conflicting.value);
  const before = formatBallot(chosen.ballot);
  const after = formatBallot(conflicting.ballot);
  const slot = state.formatSlot(group, instance);
  const votes = step(`a quorum votes for ${one} in ${before}`, ...chosen.votes);
  const proposer = conflicting.proposal?.node ?? conflicting.ballot.node;
  const proposal = step(`${proposer} proposes ${other}`, conflicting.proposal?.row);
  // If a promise reported the vote, the leader is at fault. If the promises omitted it, the acceptor is. A promise that the
  // leader consumed only after it took over explains nothing.
  const { promises, leader } = state.ballotStateOf(group, conflicting.ballot);
  const ledAt = leader?.row ?? state.history.length - 1;
  const voters = [...promises.values()].filter(({ node, row }) => voteRowOf(state.history, chosen, node)! < row);
  const reportsVote = (promise: PaxosPromise) =>
    promiseReportsVote(promise, instance, chosen.ballot) &&
    !valuesDiffer(promise.reportedVotes.get(instance.key)!.value, chosen.value);
  const informant = voters.find((promise) => reportsVote(promise) && wasConsumed(state.history, promise.row, ledAt));
  const omitter = voters.find((promise) => !reportsVote(promise) && mayBeConsumed(state.history, promise.row, ledAt));
  const { node, row } = informant ?? omitter ?? {};
  const cause = informant
    ? `${proposer} ignored the vote reported in ${node}'s promise`
    : `${node}'s promise to ${proposer} omitted its vote for ${one}`;
  const promised = step(`${node} promises ${proposer}'s ballot and ${informant ? 'reports' : 'omits'} its vote`, row);
  const summary = isChosen(conflicting)
    ? `two values were chosen for ${slot}: ${one} in ${before}, and ${other} in ${after}.`
    : `${proposer} proposed ${other} for ${slot} in ${after}, but a quorum had voted for ${one} in ${before}.`;
  const secondQuorum = isChosen(conflicting)
    ? [step(`a quorum votes for ${other} in ${after}`, ...conflicting.votes)]
    : [];
  return [nameCause(summary, node && cause), votes, promised, proposal, ...secondQuorum];
}

/**
 * Checks that, before the event `upTo`, nodes act on the decision (commit or abort) and the amount that their cluster
 * chose for each transaction. Other rules cover nodes that act too early and clusters that chose both decisions.
 */
export function checkChosenEffects(state: PaxosState, upTo: number): void {
  /** Returns each value that a cluster chose for one field of a transaction, with the tally that chose it. */
  const choicesOf = (group: number, tx: string, field: string) =>
    state.talliesOfTx(group, tx).flatMap((tally) => {
      const choice = isChosen(tally) && !tally.isDisputed ? tally.value.fields?.[field] : undefined;
      return choice === undefined ? [] : [{ choice, tally }];
    });

  for (const { action, tx, group, node, row } of accountActionsOf(state.history)) {
    const expected = action === 'post' ? 'commit' : 'abort';
    const decisions = action === 'hold' || row >= upTo ? [] : choicesOf(group, tx, 'decision');
    const against = decisions.find(({ choice }) => choice === (expected === 'commit' ? 'abort' : 'commit'));
    if (against === undefined || decisions.some(({ choice }) => choice === expected) || against.tally.chosen! > row)
      continue;
    const [did, does] = action === 'post' ? ['applied', 'applies'] : ['aborted', 'aborts'];
    const summary = `${node} ${did} ${tx}, but its cluster had chosen to ${against.choice} it.`;
    report(tx, against.tally, summary, step(`${node} ${does} ${tx}`, row));
  }
  for (const { tx, node, amount, row } of reportedPostingsOf(state.history).all) {
    const group = state.groupOf(node);
    // A transfer from an account to itself has an effective amount of 0.
    const amounts = amount === 0 || row >= upTo ? [] : choicesOf(group, tx, 'amount');
    if (amounts.length === 0 || amounts.some(({ choice }) => choice === amount)) continue;
    const [{ choice, tally }] = amounts;
    const summary = `${node} applied ${tx} with amount ${amount}, but its cluster had chosen amount ${choice}.`;
    report(tx, tally, summary, step(`${node} applies ${tx} with amount ${amount}`, row));
  }

  function report(
    tx: string,
    { group, instance, proposal, votes }: VoteTally,
    summary: string,
    offense: ViolationStep,
  ): void {
    if (!addIfAbsent(state.reportedKeys, `effect ${group} ${tx}`)) return;
    const steps = [
      step(`${proposal?.node} proposes ${tx} for ${state.formatSlot(group, instance)}`, proposal?.row),
      quorumStep(state, 'vote', votes),
      offense,
    ];
    state.violation('unchosen', summary, ...steps);
  }
}
