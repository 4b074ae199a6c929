import type { History } from '../../src/history/history.js';
import { type Explanation, step } from '../base/findings.js';
import { paxosTraceOf, proposalRowOf, proposalStep } from '../engines/paxos/trace.js';
import { type ReportedPosting, reportedPostingsOf } from '../evidence/bank/postings.js';
import { crossClusterTransactionsOf } from '../evidence/protocols/two-phase-commit.js';

/**
 * Describes what the log of a node's cluster contained for a transaction at the time of an event. Anything that a node
 * says or does without logging it can be undone by the next leader.
 */
export function explainLogState(
  history: History,
  tx: string,
  { node, row }: { node: string; row: number },
): Explanation | undefined {
  const trace = paxosTraceOf(history);
  const group = trace?.paxos.groupOf(node) ?? -1;
  if (trace === undefined || group < 0 || trace.paxos.silentLeaders.has(group)) return undefined;
  const tallies = trace.talliesFor(group, tx).filter((tally) => proposalRowOf(tally) < row);
  const log = `at that point, ${node}'s cluster had`;
  const chosen = tallies.findLast((tally) => tally.chosen! < row);
  const last = tallies.at(-1);
  if (last === undefined) return [`${log} no log entry for ${tx}`];
  const slot = trace.paxos.formatSlot(group, (chosen ?? last).instance);
  if (chosen === undefined)
    return [`${log} proposed ${tx} for ${slot}, where it could still be chosen`, proposalStep(trace, last)];
  const { decision } = chosen.value.fields ?? {};
  const isCrossCluster = crossClusterTransactionsOf(history).has(tx);
  const undecided = `${tx} (${slot})${isCrossCluster ? ', but no decision to commit or abort it' : ''}`;
  // Without the proposal, the votes identify the transaction but not the decision.
  const fallback = chosen.instance.phase === history.header.spec.consensus?.ordered ? undecided : `a decision on ${tx}`;
  const content = typeof decision === 'string' ? `the decision to ${decision} ${tx}` : fallback;
  return [`${log} logged ${content}`, step(`a quorum chooses ${slot}`, chosen.chosen)];
}

/**
 * For a change that a follower applied twice, notes that the leader applied it once, which rules out a duplicate in the
 * log.
 */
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
    ? [
        `leader ${leader} applied ${tx} only once, so the duplicate arises when a follower executes the log`,
        step(`${leader} applies ${tx}`, onLeader[0].row),
      ]
    : undefined;
}
