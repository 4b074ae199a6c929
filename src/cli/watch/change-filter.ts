/**
 * Keeps a program that writes a watched file from restarting the watch forever. Nothing tells who wrote a file, but only a program
 * does so in every round. A change between two rounds is always the user's.
 */

import type { FileChange } from './file-watcher.js';

/** How many rounds in a row a kind of file may restart. An editor that saves by itself can change a node's source that often. */
const MAX_RESTARTS = { named: 20, other: 3 };

export interface WatchedRound {
  number: number;
  /** As `Date.now()`, or Infinity while it runs. */
  endedAt: number;
}

/** Returns a function that sorts changes into those that start a round and those that are put down to a program. */
export function createChangeFilter() {
  const streaks = { named: { round: 0, length: 0 }, other: { round: 0, length: 0 } };

  function isSuspect({ isNamed }: FileChange, round: number): boolean {
    const kind = isNamed ? 'named' : 'other';
    const last = streaks[kind];
    if (last.round !== round) streaks[kind] = { round, length: last.round === round - 1 ? last.length + 1 : 1 };
    return streaks[kind].length > MAX_RESTARTS[kind];
  }

  return (changes: readonly FileChange[], { number, endedAt }: WatchedRound) => {
    const { edits = [], suspects = [] } = Object.groupBy(changes, (change) => {
      if (change.changedAt > endedAt) return 'edits';
      if (!change.isNew) return 'rebuilt';
      return isSuspect(change, number) ? 'suspects' : 'edits';
    });
    return { edits, suspects };
  };
}
