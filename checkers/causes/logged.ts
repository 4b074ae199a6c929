import type { History } from '../../src/history/history.js';
import { type Posting, postingsOf } from '../evidence/postings.js';
import { type Argument, step } from '../verdict/findings.js';
import { begunAt, trailOf } from './trail.js';

/** What the log of a node's cluster had of a transaction at a row: what is said or done past the log, the next leader undoes. */
export function loggedBy(
  history: History,
  tx: string,
  { node, row }: { node: string; row: number },
): Argument | undefined {
  const trail = trailOf(history);
  const group = trail?.watch.groupOf(node) ?? -1;
  if (trail === undefined || group < 0 || trail.watch.silent.has(group)) return undefined;
  const polls = trail.pollsFor(group, tx).filter((poll) => begunAt(poll) < row);
  const log = `the log of ${trail.watch.nameCluster(group)} then had`;
  const [chosen, last] = [polls.findLast((poll) => poll.chosen! < row), polls.at(-1)];
  if (last === undefined) return [`${log} nothing of it`];
  if (chosen === undefined)
    return [
      `${log} it proposed as ${last.instance.key}, where it could still be chosen`,
      step('it is proposed', begunAt(last)),
    ];
  const { decision } = chosen.value.fields ?? {};
  const undecided = `it chosen as ${chosen.instance.key}, and nothing after that`;
  // Votes alone tell the transaction, and not what is decided.
  const untold = chosen.instance.phase === history.header.spec.consensus?.ordered ? undecided : 'a decision on it';
  const what = typeof decision === 'string' ? `the decision to ${decision} it` : untold;
  return [`${log} ${what}`, step(`${chosen.instance.key} is chosen`, chosen.chosen)];
}

/** Of a change that a node has made twice: that its leader made it once, so that the log is not to blame. */
export function onceOnLeader(history: History, { node, tx, account, row }: Posting): Argument | undefined {
  const trail = trailOf(history);
  const leader = trail?.leaderAt(trail.watch.groupOf(node), row)?.node;
  const made = postingsOf(history).all.filter((one) => one.node === leader && one.tx === tx && one.account === account);
  return made.length === 1
    ? [`it is a backup, and ${leader}, its leader, did so once`, step(`${leader} does so`, made[0].row)]
    : undefined;
}
