import type { History } from '../../../src/history/history.js';
import { listMemberShards } from '../../../src/history/member-lists.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { faultInstancesOf } from './fault-impact.js';

/** What happened to the leader of a cluster with `members`, as its adapter reported it. */

/** Returns the members of each shard, or of the whole cluster, and the events at which another one than before was seen to lead. */
function findNewLeaders(history: History): { voters: string[]; leaders: number[] }[] {
  return listMemberShards(history.header).flatMap((voters) => {
    const rows = [...rowsOfKind(history, 'node', 'lead')].filter((row) => voters.includes(nodeAt(history, row)));
    const leaders = rows.filter((row, i) => i === 0 || nodeAt(history, row) !== nodeAt(history, rows[i - 1]));
    return leaders.length === 0 ? [] : { voters, leaders };
  });
}

/** Returns undefined if no leader was ever seen. */
export function countLeaderChanges(history: History): number | undefined {
  const shards = findNewLeaders(history);
  return shards.length === 0 ? undefined : shards.flatMap(({ leaders }) => leaders.slice(1)).length;
}

/** A partition that ends before the others elect a new leader tests no failover. */
export function warnAboutUnreplacedLeaders(history: History): { text: string; group: string }[] {
  const isolations = findNewLeaders(history).flatMap(({ voters, leaders }) =>
    faultInstancesOf(history).flatMap(({ kind, options, begin, end }) => {
      const elected = leaders.findLast((row) => row < begin);
      const { groups = [] } = (options.form ?? {}) as { groups?: string[][] };
      if (kind !== 'partition' || elected === undefined) return [];
      const leader = nodeAt(history, elected);
      const side = groups.find((group) => group.includes(leader)) ?? [];
      const cutOff = groups.flat().filter((member) => voters.includes(member) && !side.includes(member)).length;
      if (side.length === 0 || 2 * cutOff <= voters.length) return [];
      return { leader, isReplaced: leaders.some((row) => row > begin && row < end) };
    }),
  );
  if (isolations.length === 0 || isolations.some(({ isReplaced }) => isReplaced)) return [];
  const text = `the leader ${isolations[0].leader} was isolated but never replaced, so no failover was tested. Lengthen the partition, or shorten the servers' election timeout`;
  return [{ text, group: 'an isolated leader was never replaced' }];
}
