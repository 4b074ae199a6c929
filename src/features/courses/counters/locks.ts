import type { History } from '../../../history/history.js';
import { type CounterSource, matchLocalEvent, matchSend, toKey } from './source.js';

export interface LockCounters {
  locksAcquired: number | null;
}

/** Counts the locks that each node reports: accounts held for a prepared transfer, or critical sections. */
export function countLocks(history: History, clusterOf: readonly number[]): CounterSource<LockCounters> {
  const { postings, atomicCommit, mutualExclusion } = history.header.spec;
  const lockEvent = postings?.hold ?? mutualExclusion?.enter;
  const isHold = matchLocalEvent(history, postings?.hold);
  const isEnter = matchLocalEvent(history, mutualExclusion?.enter);
  const impliesClusterLock = matchSend(history, atomicCommit?.vote, atomicCommit?.commit);
  const impliesOwnLock = matchSend(history, mutualExclusion?.messages?.release);
  const hasMessages = history.kindOf('relay', 'send') >= 0;
  const locks = history.participants.map(() => new Set<string | number>());
  /** Those whose messages show that they took a lock. Without an event for it, the count is unknown and not 0. */
  const lockingClusters = new Set<number>();
  const lockingNodes = new Set<number>();

  return {
    observe(row, actor) {
      if (isEnter(row)) locks[actor]!.add(row);
      // A restarted node may report a hold again when it replays its log.
      else if (isHold(row)) locks[actor]!.add(`${history.tx[row]} ${toKey(history.body(row).account)}`);
      else if (impliesClusterLock(row)) lockingClusters.add(clusterOf[actor]!);
      else if (impliesOwnLock(row)) lockingNodes.add(actor);
    },
    countersOf(node) {
      const { size } = locks[node]!;
      const mayHaveLocked = !hasMessages || lockingNodes.has(node) || lockingClusters.has(clusterOf[node]!);
      return { locksAcquired: lockEvent === undefined || (size === 0 && mayHaveLocked) ? null : size };
    },
  };
}
