import { holdersOf } from '../../../src/history/groups.js';
import { nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { type PaxosState, type VoteTally, voteRowOf } from './state.js';

/**
 * A leader may sync its own vote and crash before it publishes the event for it. If such a vote would have completed a
 * quorum in one of the tallies before the event `row`, marks the rule as not checked and returns true.
 */
export function skipForLostVote(
  state: PaxosState,
  rule: string,
  { row, group, tallies }: { row: number; group: number; tallies: readonly VoteTally[] },
): boolean {
  const { history, isMajority } = state;
  const { ended } = runMilestonesOf(history);
  const hasEnded = (process: number) => ended[process] >= 0 && ended[process] < row;
  const proposers = tallies.flatMap((tally) => {
    const { proposal, votes } = tally;
    if (proposal === undefined || voteRowOf(history, tally, proposal.node) !== undefined) return [];
    return isMajority(votes.length + 1, group) ? [history.process[proposal.row]] : [];
  });
  // The only node of a cluster sends no proposals, so any of its incarnations may have cast the vote.
  const [onlyNode] = isMajority(1, group) ? holdersOf(history.header).nodes[group] : [];
  const incarnations = [...ended.keys()].filter(
    (process) => ended[process] >= 0 && nodeAt(history, ended[process]) === onlyNode,
  );
  const crashed = [...proposers, ...incarnations].find(hasEnded);
  if (crashed === undefined) return false;
  const node = nodeAt(history, ended[crashed]);
  state.unjudged(rule, 'unsupported', `${node} may have synced its own vote and crashed before it reported the vote`);
  return true;
}
