import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { txAt } from '../analysis/event-index.js';
import { formatIncarnation, nodeAt } from '../analysis/incarnations.js';
import {
  formatDifferingValues,
  formatPaxosValue,
  isLowerBallot,
  type PaxosInstance,
  parseInstances,
  parseProposedValue,
  valuesDiffer,
} from '../analysis/paxos-fields.js';
import { accountActionsOf, reportedPostingsOf } from '../analysis/postings.js';
import { step } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';
import {
  formatBallot,
  isChosen,
  type PaxosEvent,
  type PaxosState,
  promiseReportsVote,
  quorumStep,
  type VoteTally,
} from './state.js';

/** A leader declares that something is chosen. */
export function onCommit(state: PaxosState, { row, node, group, ballot, instances }: PaxosEvent): void {
  for (const [instance] of instances) {
    const tallies = state.talliesOf(group, instance);
    if (tallies.some(isChosen)) continue;
    const votes = tallies.find((tally) => tally.ballot.key === ballot.key)?.votes ?? new Map<string, number>();
    const observed = `${node} declared ${state.formatSlot(group, instance)} chosen in ${formatBallot(ballot)}`;
    const mayBeChosen =
      state.withoutVoteEvents.has(node) && state.isMajority(votes.size + Number(!votes.has(node)), group);
    if (mayBeChosen) state.unjudged('unchosen', 'unsupported', whyVotesUnknown(node));
    else reportUnchosen(state, { group, instance, votes }, observed, row);
  }
}

/** A node tells another one what was chosen without it, and that one has to believe it. */
export function onCatchUp(state: PaxosState, row: number): void {
  const { history } = state;
  const node = nodeAt(history, row);
  const group = state.groupOf(node);
  for (const [instance, entry] of parseInstances(history.body(row).chosen) ?? []) {
    const value = parseProposedValue(entry.value);
    if (state.mayBeChosen(group, instance, value)) continue;
    const tallies = state.talliesOf(group, instance);
    const chosen = tallies.find(isChosen);
    const [claimed, chosenName] =
      chosen === undefined ? [formatPaxosValue(value)] : formatDifferingValues(value, chosen.value);
    const votes = tallies.findLast((tally) => !valuesDiffer(tally.value, value))?.votes ?? new Map();
    const observed = `${node} told ${history.participants[history.to[row]]} by ${history.types[history.type[row]]} that ${state.formatSlot(group, instance)} is ${claimed}`;
    reportUnchosen(state, chosen ?? { group, instance, votes }, observed, row, chosenName);
  }
}

/** A node carries out what was chosen. */
export function onExecute(state: PaxosState, row: number): void {
  const { history } = state;
  const [[instance] = []] = parseInstances([history.body(row)]) ?? [];
  if (instance === undefined) return;
  const tx = String(txAt(history, row));
  const group = state.groupOf(nodeAt(history, row));
  if (instance.phase === state.ordered) checkExecutionOrder(state, row, group, instance);
  const tallies = state.talliesOf(group, instance);
  if (tallies.some((tally) => isChosen(tally) && tally.value.tx === tx)) return;
  const observed = `${formatIncarnation(history, history.process[row])} carried out ${tx} as ${state.formatSlot(group, instance)}`;
  const chosen = tallies.find(isChosen);
  const votes = new Map(tallies.flatMap((tally) => [...tally.votes]));
  const silent = state.silentLeaders.get(group);
  if (chosen === undefined && silent !== undefined) state.unjudged('unchosen', 'unsupported', whyVotesUnknown(silent));
  else reportUnchosen(state, chosen ?? { group, instance, votes }, observed, row);
}

function whyVotesUnknown(leader: string): string {
  return `${leader} leads and does not tell for what it votes itself`;
}

/** With the votes that there were, or the poll that has chosen something else. */
function reportUnchosen(
  state: PaxosState,
  { group, instance, votes, value }: Pick<VoteTally, 'group' | 'instance' | 'votes'> & Partial<VoteTally>,
  observed: string,
  row: number,
  name?: string,
): void {
  if (!addIfAbsent(state.told, `unchosen ${group} ${instance.key}`)) return;
  const noQuorum = `for which only ${state.formatFraction(votes.size, group)} had voted`;
  const why =
    value === undefined ? noQuorum : `although the cluster had chosen ${name ?? formatPaxosValue(value)} there`;
  state.violation('unchosen', `${observed}, ${why}`, quorumStep('votes', votes.values()), step(observed, row));
}

/** In the order of the numbers, and with nothing left out that may still come to be chosen. */
function checkExecutionOrder(
  state: PaxosState,
  row: number,
  group: number,
  { number, phase, key }: PaxosInstance,
): void {
  const { history, executed } = state;
  const process = history.process[row];
  const node = formatIncarnation(history, process);
  const last = executed.get(process);
  executed.set(process, { number, row });
  if (last !== undefined && last.number >= number)
    return state.tell('order', () => [
      `${node} carried out ${key} after ${phase || 'number'} ${last.number}`,
      step(`${node} carries out number ${last.number}`, last.row),
      step(`and then number ${number}`, row),
    ]);
  const upTo = state.chosenUpTo(group);
  if (upTo >= number - 1 || state.silentLeaders.has(group) || !addIfAbsent(state.told, `gap ${group} ${upTo}`)) return;
  state.tell('order', () => [
    `${node} carried out ${key} before anything was chosen for number ${upTo + 1}: what comes there will come too late`,
    step('the last one before the gap', last?.row),
    step(`${node} carries out number ${number}`, row),
  ]);
}

/**
 * What has been chosen stays: every higher ballot proposes it. Whoever leads one has the promises of a majority, and one of
 * these knows of it; so this holds whichever of the two came first.
 */
export function checkPaxosAgreement(state: PaxosState): void {
  for (const all of state.tallies.values()) {
    const tallies = all.toSorted((a, b) => (isLowerBallot(a.ballot, b.ballot) ? -1 : 1));
    const first = tallies.findIndex(isChosen);
    if (first < 0) continue;
    const others = tallies.slice(first + 1).filter(({ value }) => valuesDiffer(value, tallies[first].value));
    const conflicting = others.find(isChosen) ?? others[0];
    if (conflicting !== undefined)
      state.tell('agreement', () => explainDisagreement(state, tallies[first], conflicting));
  }
}

function explainDisagreement(
  state: PaxosState,
  chosen: VoteTally,
  conflicting: VoteTally,
): [string, ...ViolationStep[]] {
  const { group, instance } = chosen;
  const [one, other] = formatDifferingValues(chosen.value, conflicting.value);
  const [before, after] = [formatBallot(chosen.ballot), formatBallot(conflicting.ballot)];
  const slot = state.formatSlot(group, instance);
  const votes = step(`a majority votes for ${one} in ${before}`, ...chosen.votes.values());
  const proposer = conflicting.proposal?.node ?? conflicting.ballot.node;
  const proposal = step(`${proposer} proposes ${other}`, conflicting.proposal?.row);
  // What the leader ignores is its mistake, what is kept from it is another one's.
  const promises = [...state.ballotStateOf(group, conflicting.ballot).promises.values()];
  const voters = promises.filter(({ node, row }) => chosen.votes.get(node)! < row);
  const informant = voters.find(
    (promise) =>
      promiseReportsVote(promise, instance, chosen.ballot) &&
      !valuesDiffer(promise.reportedVotes.get(instance.key)!.value, chosen.value),
  );
  const { node, row } = informant ?? voters[0] ?? {};
  const knew = `${node} had ${informant ? `told ${proposer} of its vote` : `told ${proposer} nothing of that vote`} when it promised`;
  const summary = isChosen(conflicting)
    ? `two different values were chosen for ${slot}: ${one} in ${before}, and ${other} in ${after}`
    : `${proposer} proposed ${other} for ${slot} in ${after}, although a majority had voted for ${one} in ${before}`;
  const secondQuorum = isChosen(conflicting)
    ? [step(`a majority votes for ${other} in ${after}`, ...conflicting.votes.values())]
    : [];
  return [node === undefined ? summary : `${summary}; ${knew}`, votes, step(knew, row), proposal, ...secondQuorum];
}

/**
 * What nodes make of a transaction, up to a row, is what their cluster has chosen for it: to commit or to abort it, and how
 * much it moves. Who is too early, and a cluster that has chosen both ways, are judged by other rules.
 */
export function checkChosenEffects(state: PaxosState, upTo: number): void {
  const chosen = new Map<string, VoteTally[]>();
  for (const tally of [...state.tallies.values()].flat())
    if (isChosen(tally) && !tally.isDisputed)
      getOrCreate(chosen, `${tally.group} ${tally.value.tx}`, () => []).push(tally);
  /** What a cluster has chosen for a field of a transaction, each with the poll that says so. */
  const choicesOf = (group: number, tx: string, field: string) =>
    (chosen.get(`${group} ${tx}`) ?? []).flatMap((tally) => {
      const choice = tally.value.fields?.[field];
      return choice === undefined ? [] : [{ choice, poll: tally }];
    });

  for (const { action: does, tx, group, node, row } of accountActionsOf(state.history)) {
    const expected = does === 'post' ? 'commit' : 'abort';
    const decisions = does === 'hold' || row >= upTo ? [] : choicesOf(group, tx, 'decision');
    const against = decisions.find(({ choice }) => choice === (expected === 'commit' ? 'abort' : 'commit'));
    if (against === undefined || decisions.some(({ choice }) => choice === expected) || against.poll.chosen! > row)
      continue;
    const observed = does === 'post' ? 'carried out' : 'gave up';
    report(
      tx,
      group,
      against.poll,
      `${node} ${observed} ${tx}, although its cluster had chosen to ${against.choice} it`,
      row,
    );
  }
  for (const { tx, node, amount, row } of reportedPostingsOf(state.history).all) {
    const group = state.groupOf(node);
    // Who pays himself moves nothing.
    const amounts = amount === 0 || row >= upTo ? [] : choicesOf(group, tx, 'amount');
    if (amounts.length === 0 || amounts.some(({ choice }) => choice === amount)) continue;
    const [{ choice, poll: tally }] = amounts;
    report(tx, group, tally, `${node} moved ${amount} for ${tx}, for which its cluster had chosen ${choice}`, row);
  }

  function report(tx: string, group: number, { proposal, votes }: VoteTally, summary: string, row: number): void {
    if (!addIfAbsent(state.told, `effect ${group} ${tx}`)) return;
    const steps = [
      step('it is proposed', proposal?.row),
      quorumStep('votes', votes.values()),
      step('what the node does', row),
    ];
    state.violation('unchosen', summary, ...steps);
  }
}
