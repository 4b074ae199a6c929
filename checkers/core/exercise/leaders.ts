import type { History } from '../../../src/history/history.js';
import { rowsOfKind } from '../../analysis/event-index.js';
import { nodeAt } from '../../analysis/incarnations.js';
import type { FaultWarning } from './fault-gaps.js';
import { faultInstancesOf } from './faults.js';

/** What happened to the leader of a cluster with `members`, as its adapter reported it. */

/** Returns the events at which another member than before was seen to lead. */
function findNewLeaders(history: History): number[] {
  if (history.header.spec.members === undefined) return [];
  const rows = [...rowsOfKind(history, 'node', 'lead')];
  return rows.filter((row, i) => i === 0 || nodeAt(history, row) !== nodeAt(history, rows[i - 1]));
}

/** Returns undefined if no leader was ever seen. */
export function countLeaderChanges(history: History): number | undefined {
  const { length } = findNewLeaders(history);
  return length === 0 ? undefined : length - 1;
}

/** A partition that ends before the others elect a new leader tests no failover. */
export function warnAboutUnreplacedLeaders(history: History): FaultWarning[] {
  const leaders = findNewLeaders(history);
  if (leaders.length === 0) return [];
  const isolations = faultInstancesOf(history).flatMap(({ kind, options, begin, end }) => {
    const elected = leaders.findLast((row) => row < begin);
    const { groups = [] } = (options.form ?? {}) as { groups?: string[][] };
    if (kind !== 'partition' || elected === undefined) return [];
    const leader = nodeAt(history, elected);
    const side = groups.find((group) => group.includes(leader)) ?? [];
    const { nodes, spec } = history.header;
    const cutOff = groups.flat().length - side.length;
    if (side.length === 0 || 2 * cutOff <= nodes.length + spec.members!.others.length) return [];
    return { leader, isReplaced: leaders.some((row) => row > begin && row < end) };
  });
  if (isolations.length === 0 || isolations.some(({ isReplaced }) => isReplaced)) return [];
  const text = `the leader ${isolations[0].leader} was isolated but never replaced, so no failover was tested. Lengthen the partition, or shorten the servers' election timeout`;
  return [{ text, groups: { 'an isolated leader was never replaced': text } }];
}
