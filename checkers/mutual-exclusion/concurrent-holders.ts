/**
 * The rules `overlap` and `physical-overlap` for a lock whose sections may overlap: see capacity.ts.
 *
 * Two sections are concurrent if neither one's leave happens before the other's enter. Sections that are pairwise concurrent are all
 * inside in some consistent cut, so other delays would have put them inside at the same time. A lock with N permits is therefore
 * broken by N + 1 such sections, and a shared lock by two of which one is exclusive. It is not enough that N earlier sections are
 * concurrent with a new one, because those may have passed one permit among them.
 *
 * Sections that are concurrent even in the upper bound of happens-before are a violation. If they are so only in the lower bound,
 * the rule is undecided.
 */

import type { HappensBefore } from '../../src/history/happens-before.js';
import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { type Diagnosis, type FindingsBuilder, step } from '../base/findings.js';
import { formatIncarnation, isAlive } from '../evidence/events/incarnations.js';
import {
  excludeEachOther,
  findCrowds,
  formatAccess,
  formatBrokenLimit,
  formatHolders,
  isExclusive,
  permitsOf,
} from './capacity.js';
import { createChainCover } from './chain-cover.js';
import { showsAllCausality } from './members.js';
import type { SectionOverlap } from './printed.js';
import { type CriticalSection, formatLock } from './sections.js';

interface Context extends FindingsBuilder {
  must: HappensBefore;
  may: HappensBefore | undefined;
  /** Gets the overlaps in recorded order. */
  overlaps: SectionOverlap[];
}

/** Returns a function that must be called for each section when it is entered, while `must` and `may` are at that event. */
export function createHolderCheck(context: Context, spec: MutualExclusionSpec): (section: CriticalSection) => void {
  const { history, must, may } = context;
  const createLock = () => ({
    inside: [] as CriticalSection[],
    orders: (may === undefined ? [must] : [may, must]).map((order) => createRivalFinder(history, spec, order)),
  });
  const locks = new Map<string, ReturnType<typeof createLock>>();

  return (second) => {
    const lock = locks.getOrInsertComputed(second.lock, createLock);
    const inside = lock.inside.filter(
      ({ left, process }) => left === undefined && isAlive(history, process, second.entered),
    );
    lock.inside = [...inside, second];
    const crowds = findCrowds(spec, second, inside);
    for (const crowd of crowds) context.overlaps.push(...crowd.rivals.map((first) => ({ first, second, crowd })));
    if (!showsAllCausality(history, second)) return;
    const [certain, possible] = lock.orders.map((findRivals) => findRivals(second));
    if (crowds.length > 0) return;
    if (certain !== undefined) context.lazyViolation('overlap', () => explainConcurrency(history, certain, second));
    else if (possible !== undefined) {
      const why = `cannot determine whether the sections of ${formatHolders(history, [...possible, second])} were concurrent (event ${second.entered}), because nothing shows the order of their events`;
      context.unjudged('overlap', 'ambiguous', why);
    }
  };
}

/** Returns a function that adds a section of one lock, and returns earlier ones with which it must not be concurrent, but is. */
function createRivalFinder(history: History, spec: MutualExclusionSpec, order: HappensBefore) {
  const past = new Map<CriticalSection, ReturnType<HappensBefore['pastOf']>>();
  const precedes = ({ left, process }: CriticalSection, later: CriticalSection) =>
    left !== undefined && past.get(later)!(process, history.position[left]);
  const permits = permitsOf(spec);
  const cover = permits === Infinity ? undefined : createChainCover(permits, precedes);
  /** The sections that have not been left, and the one of each process and mode that was left last. */
  let latest: CriticalSection[] = [];

  return (second: CriticalSection): CriticalSection[] | undefined => {
    // A system that tolerates crashes must take the lock away from a holder that has crashed. Any node may take back its own.
    const isRevoked = ({ left, process, node }: CriticalSection) =>
      left === undefined &&
      !isAlive(history, process, second.entered) &&
      (history.header.spec.tolerates.crashes || node === second.node);
    past.set(second, order.pastOf(second.process));
    cover?.removeLast(isRevoked);
    const concurrent = isExclusive(second) ? undefined : cover?.add(second);
    if (spec.shared === undefined) return concurrent;
    const earlier = dropSuperseded(latest.filter((section) => !isRevoked(section)));
    latest = [...earlier, second];
    const conflicting = earlier.filter((first) => excludeEachOther(first, second) && !precedes(first, second));
    return conflicting.length > 0 ? conflicting : concurrent;
  };
}

/** A node that has learned of one leave of a process has also learned of its earlier ones. */
function dropSuperseded(sections: readonly CriticalSection[]): CriticalSection[] {
  const keyOf = ({ process, isShared }: CriticalSection) => 2 * process + Number(isShared);
  const lastLeaves = new Map<number, number>();
  for (const section of sections)
    lastLeaves.set(keyOf(section), Math.max(lastLeaves.get(keyOf(section)) ?? -1, section.left ?? -1));
  return sections.filter((section) => section.left === undefined || section.left === lastLeaves.get(keyOf(section)));
}

function explainConcurrency(history: History, rivals: readonly CriticalSection[], second: CriticalSection): Diagnosis {
  const holders = [...rivals.toSorted((a, b) => a.entered! - b.entered!), second];
  const limit = formatBrokenLimit(history, history.header.spec.mutualExclusion!, holders);
  const name = formatIncarnation(history, second.process);
  const steps = rivals.flatMap((first) => {
    const rival = formatIncarnation(history, first.process);
    const entry = step(`${rival} enters${formatAccess(first)}`, first.entered);
    if (first.left !== undefined) return [entry, step(`${rival} leaves`, first.left)];
    return isAlive(history, first.process, second.entered)
      ? entry
      : { ...entry, why: `${entry.why}, and crashes inside` };
  });
  return [
    `${formatHolders(history, holders)} could have been in the critical section${formatLock(second)} at the same time, but ${limit}. ${name} entered without having learned that ${rivals.length > 1 ? 'any of the others' : 'the other'} had left.`,
    ...steps.sort((a, b) => a.events[0] - b.events[0]),
    step(`${name} enters${formatAccess(second)}, with no chain of messages from a leave`, second.entered),
  ];
}
