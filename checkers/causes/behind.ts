import type { History } from '../../src/history/history.js';
import { transactionsOf } from '../atomic-commit/transactions.js';
import { isChosen, type Poll } from '../consensus/watch.js';
import { nodeAt } from '../evidence/lives.js';
import { differ, instancesOf } from '../evidence/paxos-words.js';
import { holdingsOf } from '../evidence/postings.js';
import { rowsOf } from '../evidence/rows.js';
import { type Argument, step } from '../verdict/findings.js';
import { whyStuck } from './stuck.js';
import { type Trail, trailOf } from './trail.js';

/** Why a node has not brought a transaction to its end: its cluster has not, or it was not told, or made nothing of that. */
export function whyBehind(history: History, node: string, tx: string): Argument | undefined {
  const trail = trailOf(history);
  if (trail === undefined) return undefined;
  const group = trail.watch.groupOf(node);
  const deeds = holdingsOf(history).filter((one) => one.tx === tx && one.group === group);
  const own = deeds.findLast((one) => one.node === node);
  if (own?.does === 'release') return [`${node} gave it up`, step(`${node} frees account ${own.account}`, own.row)];
  const done = deeds.find((one) => one.does !== 'hold' && one.node !== node);
  const poll = trail.lastChosen(group, tx);
  const isUndecided = poll?.instance.phase === trail.watch.ordered && transactionsOf(history).has(tx);
  if (poll === undefined || isUndecided) return whyStuck(history, tx);
  const rival = trail.watch.pollsOf(group, poll.instance).find((one) => isChosen(one) && differ(one.value, poll.value));
  if (rival !== undefined)
    return [`something else was chosen as ${poll.instance.key} as well`, step('it is chosen', rival.chosen)];
  const executions = trail.executionsOf(group, poll.instance);
  if (executions.length === 0 && done === undefined) return whyStuck(history, tx);

  const { decision } = poll.value.fields ?? {};
  const what = `${trail.watch.nameInstance(group, poll.instance)}${typeof decision === 'string' ? `, to ${decision} it` : ''}`;
  const executed = executions.findLast((row) => nodeAt(history, row) === node);
  if (executed === undefined) return untold(trail, node, poll, what);
  const isLeader = done !== undefined && trail.leaderAt(group, done.row)?.node === done.node;
  const others = done === undefined ? 'as on all others' : `unlike on ${done.node}${isLeader ? ', the leader' : ''}`;
  const ms = done === undefined ? 0 : Math.round((history.time[executed] - history.time[done.row]) / 1e6);
  return [
    `${node} did execute ${what}, ${ms < LATE_MS ? '' : `${ms} ms late and `}without any effect, ${others}`,
    step(`it takes effect on ${done?.node}`, done?.row),
    step(`${node} executes it`, executed),
  ];
}

/** A node that is so much later than another one has been away. */
const LATE_MS = 200;

/** What a node that never executed an instance was told of it. */
function untold(
  { history, spec }: Trail,
  node: string,
  { instance, chosen, votes, proposal: own }: Poll,
  what: string,
): Argument {
  const { commit, catchUp, checkpoint } = spec.messages;
  const given = rowsOf(history, 'relay', 'deliver').filter((row) => nodeAt(history, row) === node);
  const find = (type: string | undefined, fits: (body: Record<string, unknown>) => boolean) =>
    given.findLast(
      (row) => type === (history.types[history.type[history.ref[row]]] ?? '') && fits(history.body(history.ref[row])),
    );
  const naming = (list: string) => (body: Record<string, unknown>) =>
    (instancesOf(body[list]) ?? []).some(([{ key }]) => key === instance.key);

  const handed = find(checkpoint, ({ executed }) => Number(executed) >= instance.number);
  if (handed !== undefined && handed > chosen!)
    return [
      `${node} was given a ${checkpoint} that covers ${what}, and its accounts do not show that`,
      step(`the ${checkpoint} comes`, handed),
    ];
  // A commit does not say what is chosen: it helps only who has voted for that.
  const [vote, committed] = [votes.get(node), find(commit, naming('committed'))];
  const told = find(catchUp, naming('chosen')) ?? (committed! > vote! ? committed : undefined);
  if (told !== undefined) {
    const isReborn = history.process[told] !== history.process[given.at(-1)!];
    const then = isReborn ? 'fell, and was never told again' : 'and never reports to have executed it';
    return [`${node} was told of the choice of ${what}, ${then}`, step(`${node} is told`, told)];
  }
  if (own?.node === node)
    return [`${node} had itself proposed ${what}, and never reports to have executed it`, step('it is chosen', chosen)];
  const missed =
    vote === undefined ? `${node} missed the vote on ${what}` : `${node} got no ${commit} after its vote on ${what}`;
  // Of messages that a spec does not name nobody can say that none came.
  return [
    catchUp === undefined ? missed : `${missed}, and no ${catchUp} ever brought it`,
    step('it is chosen', chosen),
  ];
}
