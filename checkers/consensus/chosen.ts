import { isNew, kept } from '../evidence/kept.js';
import { nameOf, nodeAt } from '../evidence/lives.js';
import {
  differ,
  type Instance,
  instancesOf,
  isBelow,
  nameValue,
  proposedOf,
  tellApart,
} from '../evidence/paxos-words.js';
import { holdingsOf, postingsOf } from '../evidence/postings.js';
import { txAt } from '../evidence/rows.js';
import { step } from '../verdict/findings.js';
import type { Step } from '../verdict/verdict.js';
import { hasTold, isChosen, nameBallot, type Poll, stepOf, type Told, type Watch } from './watch.js';

/** A leader declares that something is chosen. */
export function onCommit(watch: Watch, { row, node, group, ballot, instances }: Told): void {
  for (const [instance] of instances) {
    const polls = watch.pollsOf(group, instance);
    if (polls.some(isChosen)) continue;
    const votes = polls.find((poll) => poll.ballot.key === ballot.key)?.votes ?? new Map<string, number>();
    const did = `${node} declared ${watch.nameInstance(group, instance)} chosen in ${nameBallot(ballot)}`;
    const mayBeChosen = watch.untold.has(node) && watch.isMajority(votes.size + Number(!votes.has(node)), group);
    if (mayBeChosen) watch.unjudged('unchosen', 'unsupported', whySilent(node));
    else tellUnchosen(watch, { group, instance, votes }, did, row);
  }
}

/** A node tells another one what was chosen without it, and that one has to believe it. */
export function onCatchUp(watch: Watch, row: number): void {
  const { history } = watch;
  const node = nodeAt(history, row);
  const group = watch.groupOf(node);
  for (const [instance, entry] of instancesOf(history.body(row).chosen) ?? []) {
    const value = proposedOf(entry.value);
    if (watch.mayBeChosen(group, instance, value)) continue;
    const polls = watch.pollsOf(group, instance);
    const chosen = polls.find(isChosen);
    const [said, due] = chosen === undefined ? [nameValue(value)] : tellApart(value, chosen.value);
    const votes = polls.findLast((poll) => !differ(poll.value, value))?.votes ?? new Map();
    const did = `${node} told ${history.participants[history.to[row]]} by ${history.types[history.type[row]]} that ${watch.nameInstance(group, instance)} is ${said}`;
    tellUnchosen(watch, chosen ?? { group, instance, votes }, did, row, due);
  }
}

/** A node carries out what was chosen. */
export function onExecute(watch: Watch, row: number): void {
  const { history } = watch;
  const [[instance] = []] = instancesOf([history.body(row)]) ?? [];
  if (instance === undefined) return;
  const tx = String(txAt(history, row));
  const group = watch.groupOf(nodeAt(history, row));
  if (instance.phase === watch.ordered) judgeOrder(watch, row, group, instance);
  const polls = watch.pollsOf(group, instance);
  if (polls.some((poll) => isChosen(poll) && poll.value.tx === tx)) return;
  const did = `${nameOf(history, history.process[row])} carried out ${tx} as ${watch.nameInstance(group, instance)}`;
  const chosen = polls.find(isChosen);
  const votes = new Map(polls.flatMap((poll) => [...poll.votes]));
  const silent = watch.silent.get(group);
  if (chosen === undefined && silent !== undefined) watch.unjudged('unchosen', 'unsupported', whySilent(silent));
  else tellUnchosen(watch, chosen ?? { group, instance, votes }, did, row);
}

function whySilent(leader: string): string {
  return `${leader} leads and does not tell for what it votes itself`;
}

/** With the votes that there were, or the poll that has chosen something else. */
function tellUnchosen(
  watch: Watch,
  { group, instance, votes, value }: Pick<Poll, 'group' | 'instance' | 'votes'> & Partial<Poll>,
  did: string,
  row: number,
  name?: string,
): void {
  if (!isNew(watch.told, `unchosen ${group} ${instance.key}`)) return;
  const share = `for which only ${watch.shareOf(votes.size, group)} had voted`;
  const why = value === undefined ? share : `although the cluster had chosen ${name ?? nameValue(value)} there`;
  watch.violation('unchosen', `${did}, ${why}`, stepOf('votes', votes.values()), step(did, row));
}

/** In the order of the numbers, and with nothing left out that may still come to be chosen. */
function judgeOrder(watch: Watch, row: number, group: number, { number, phase, key }: Instance): void {
  const { history, executed } = watch;
  const process = history.process[row];
  const node = nameOf(history, process);
  const last = executed.get(process);
  executed.set(process, { number, row });
  if (last !== undefined && last.number >= number)
    return watch.tell('order', () => [
      `${node} carried out ${key} after ${phase || 'number'} ${last.number}`,
      step(`${node} carries out number ${last.number}`, last.row),
      step(`and then number ${number}`, row),
    ]);
  const upTo = watch.chosenUpTo(group);
  if (upTo >= number - 1 || watch.silent.has(group) || !isNew(watch.told, `gap ${group} ${upTo}`)) return;
  watch.tell('order', () => [
    `${node} carried out ${key} before anything was chosen for number ${upTo + 1}: what comes there will come too late`,
    step('the last one before the gap', last?.row),
    step(`${node} carries out number ${number}`, row),
  ]);
}

/**
 * What has been chosen stays: every higher ballot proposes it. Whoever leads one has the promises of a majority, and one of
 * these knows of it; so this holds whichever of the two came first.
 */
export function judgeAgreement(watch: Watch): void {
  for (const all of watch.polls.values()) {
    const polls = all.toSorted((a, b) => (isBelow(a.ballot, b.ballot) ? -1 : 1));
    const first = polls.findIndex(isChosen);
    if (first < 0) continue;
    const others = polls.slice(first + 1).filter(({ value }) => differ(value, polls[first].value));
    const rival = others.find(isChosen) ?? others[0];
    if (rival !== undefined) watch.tell('agreement', () => argue(watch, polls[first], rival));
  }
}

function argue(watch: Watch, chosen: Poll, rival: Poll): [string, ...Step[]] {
  const { group, instance } = chosen;
  const [one, other] = tellApart(chosen.value, rival.value);
  const [before, after] = [nameBallot(chosen.ballot), nameBallot(rival.ballot)];
  const what = watch.nameInstance(group, instance);
  const votes = step(`a majority votes for ${one} in ${before}`, ...chosen.votes.values());
  const proposer = rival.proposal?.node ?? rival.ballot.node;
  const proposal = step(`${proposer} proposes ${other}`, rival.proposal?.row);
  // What the leader ignores is its mistake, what is kept from it is another one's.
  const promises = [...watch.roundOf(group, rival.ballot).promises.values()];
  const voters = promises.filter(({ node, row }) => chosen.votes.get(node)! < row);
  const witness = voters.find(
    (pledge) =>
      hasTold(pledge, instance, chosen.ballot) && !differ(pledge.tells.get(instance.key)!.value, chosen.value),
  );
  const { node, row } = witness ?? voters[0] ?? {};
  const knew = `${node} had ${witness ? `told ${proposer} of its vote` : `told ${proposer} nothing of that vote`} when it promised`;
  const summary = isChosen(rival)
    ? `two different values were chosen for ${what}: ${one} in ${before}, and ${other} in ${after}`
    : `${proposer} proposed ${other} for ${what} in ${after}, although a majority had voted for ${one} in ${before}`;
  const again = isChosen(rival) ? [step(`a majority votes for ${other} in ${after}`, ...rival.votes.values())] : [];
  return [node === undefined ? summary : `${summary}; ${knew}`, votes, step(knew, row), proposal, ...again];
}

/**
 * What nodes make of a transaction, up to a row, is what their cluster has chosen for it: to commit or to abort it, and how
 * much it moves. Who is too early, and a cluster that has chosen both ways, are judged by other rules.
 */
export function judgeEffects(watch: Watch, upTo: number): void {
  const chosen = new Map<string, Poll[]>();
  for (const poll of [...watch.polls.values()].flat())
    if (isChosen(poll) && !poll.isDisputed) kept(chosen, `${poll.group} ${poll.value.tx}`, () => []).push(poll);
  /** What a cluster has chosen for a field of a transaction, each with the poll that says so. */
  const choicesOf = (group: number, tx: string, field: string) =>
    (chosen.get(`${group} ${tx}`) ?? []).flatMap((poll) => {
      const choice = poll.value.fields?.[field];
      return choice === undefined ? [] : [{ choice, poll }];
    });

  for (const { does, tx, group, node, row } of holdingsOf(watch.history)) {
    const due = does === 'post' ? 'commit' : 'abort';
    const decisions = does === 'hold' || row >= upTo ? [] : choicesOf(group, tx, 'decision');
    const against = decisions.find(({ choice }) => choice === (due === 'commit' ? 'abort' : 'commit'));
    if (against === undefined || decisions.some(({ choice }) => choice === due) || against.poll.chosen! > row) continue;
    const did = does === 'post' ? 'carried out' : 'gave up';
    tell(tx, group, against.poll, `${node} ${did} ${tx}, although its cluster had chosen to ${against.choice} it`, row);
  }
  for (const { tx, node, amount, row } of postingsOf(watch.history).all) {
    const group = watch.groupOf(node);
    // Who pays himself moves nothing.
    const amounts = amount === 0 || row >= upTo ? [] : choicesOf(group, tx, 'amount');
    if (amounts.length === 0 || amounts.some(({ choice }) => choice === amount)) continue;
    const [{ choice, poll }] = amounts;
    tell(tx, group, poll, `${node} moved ${amount} for ${tx}, for which its cluster had chosen ${choice}`, row);
  }

  function tell(tx: string, group: number, { proposal, votes }: Poll, summary: string, row: number): void {
    if (!isNew(watch.told, `effect ${group} ${tx}`)) return;
    const steps = [
      step('it is proposed', proposal?.row),
      stepOf('votes', votes.values()),
      step('what the node does', row),
    ];
    watch.violation('unchosen', summary, ...steps);
  }
}
