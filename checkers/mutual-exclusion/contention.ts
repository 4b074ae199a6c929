import type { History } from '../../src/history/history.js';
import type { MissedHazard } from '../base/hazards.js';
import { measureExercise } from '../evidence/exercise/exercise.js';
import type { CriticalSection } from './sections.js';

/**
 * Mutual exclusion is at risk only if a node requests a lock that another one has requested and not yet left. If requests are
 * not reported, any two operations that overlap may have competed, and so may nodes that act without clients.
 */
export function findMissedContention(history: History, sections: readonly CriticalSection[]): MissedHazard | undefined {
  if (sections.some(({ requested }) => requested === undefined)) {
    const { overlapping, operations } = measureExercise(history);
    if (history.header.nodes.length > 1 && (overlapping > 0 || operations.due === 0)) return undefined;
  }
  // A correct lock is granted to one node after the other, so the section that ends last so far is the one to wait for.
  const lastToLeave = new Map<string, CriticalSection>();
  const endOf = (section?: CriticalSection) => (section === undefined ? -1 : (section.left ?? Infinity));
  for (const section of sections) {
    const other = lastToLeave.get(section.lock);
    if (other?.node !== section.node && (section.requested ?? section.entered!) < endOf(other)) return undefined;
    if (endOf(section) > endOf(other)) lastToLeave.set(section.lock, section);
  }
  return {
    why: 'no two nodes wanted the lock at the same time',
    settings: { nodes: 2, workload: { clients: Math.max(history.header.nodes.length, 3), think: '0ms' } },
  };
}
