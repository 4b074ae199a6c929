import type { History } from '../../src/history/history.js';
import { type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { type Explanation, step } from '../core/findings.js';
import { paxosTraceOf, proposalRowOf } from './paxos-trace.js';

/** What the log of a node's cluster had of a transaction at a row: what is said or done past the log, the next leader undoes. */
export function explainLogState(
  history: History,
  tx: string,
  { node, row }: { node: string; row: number },
): Explanation | undefined {
  const trace = paxosTraceOf(history);
  const group = trace?.paxos.groupOf(node) ?? -1;
  if (trace === undefined || group < 0 || trace.paxos.silentLeaders.has(group)) return undefined;
  const tallies = trace.talliesFor(group, tx).filter((tally) => proposalRowOf(tally) < row);
  const log = `the log of ${trace.paxos.formatCluster(group)} then had`;
  const [chosen, last] = [tallies.findLast((tally) => tally.chosen! < row), tallies.at(-1)];
  if (last === undefined) return [`${log} nothing of it`];
  if (chosen === undefined)
    return [
      `${log} it proposed as ${last.instance.key}, where it could still be chosen`,
      step('it is proposed', proposalRowOf(last)),
    ];
  const { decision } = chosen.value.fields ?? {};
  const undecided = `it chosen as ${chosen.instance.key}, and nothing after that`;
  // Votes alone tell the transaction, and not what is decided.
  const fallback = chosen.instance.phase === history.header.spec.consensus?.ordered ? undecided : 'a decision on it';
  const content = typeof decision === 'string' ? `the decision to ${decision} it` : fallback;
  return [`${log} ${content}`, step(`${chosen.instance.key} is chosen`, chosen.chosen)];
}

/** Of a change that a node has made twice: that its leader made it once, so that the log is not to blame. */
export function explainFollowerDuplicate(
  history: History,
  { node, tx, account, row }: ReportedPosting,
): Explanation | undefined {
  const trace = paxosTraceOf(history);
  const leader = trace?.leaderAt(trace.paxos.groupOf(node), row)?.node;
  const onLeader = reportedPostingsOf(history).all.filter(
    (one) => one.node === leader && one.tx === tx && one.account === account,
  );
  return onLeader.length === 1
    ? [`it is a backup, and ${leader}, its leader, did so once`, step(`${leader} does so`, onLeader[0].row)]
    : undefined;
}
