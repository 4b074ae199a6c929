import type { History } from '../../src/history/history.js';
import { countContendingClients, type MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { meaningOf } from '../../src/history/meaning.js';
import { isUpdateIn } from '../../src/history/updates.js';
import type { MissedHazard } from '../base/hazards.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { measureExercise } from '../evidence/exercise/exercise.js';
import { askedMembersOf } from '../evidence/members/asked-members.js';
import { allowsOverlap, permitsOf } from './capacity.js';
import type { CriticalSection } from './sections.js';

/**
 * Mutual exclusion is at risk only if a node requests a lock that another one has requested and not yet left. If requests are
 * not reported, any two operations that overlap may have competed, and so may nodes that act without clients.
 */
export function findMissedContention(history: History, sections: readonly CriticalSection[]): MissedHazard | undefined {
  const spec = history.header.spec.mutualExclusion!;
  if (allowsOverlap(spec)) {
    const hasThreads = hasNodeWithSeveralSections(history, sections);
    return findMissedCrowd(spec, listContenders(history, sections, hasThreads), !hasThreads);
  }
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

/** A wish for a lock, from its request until its section ends or it is refused. */
export interface Contender {
  lock: string;
  /** The wishes of one party count as one. */
  party: unknown;
  /** Undefined if the spec has no `shared`, or if the mode is unknown. */
  isShared?: boolean | undefined;
  from: number;
  until: number;
}

/**
 * A semaphore is at risk only if it has more contenders than permits, and a shared lock only if a shared and an exclusive section
 * contend. With `needsNodes`, each node has at most one contender.
 */
export function findMissedCrowd(
  spec: MutualExclusionSpec,
  contenders: readonly Contender[],
  needsNodes = false,
): MissedHazard | undefined {
  const permits = permitsOf(spec);
  const hasShared = spec.shared !== undefined;
  let lacksCrowd = permits < Infinity;
  let lacksConflict = hasShared;
  const activeByLock = new Map<string, Contender[]>();
  for (const next of contenders.toSorted((a, b) => a.from - b.from)) {
    const rivals = (activeByLock.get(next.lock) ?? []).filter(({ until }) => until > next.from);
    const active = [...rivals, next];
    activeByLock.set(next.lock, active);
    const counted = active.filter(({ isShared }) => !hasShared || isShared);
    lacksCrowd &&= new Set(counted.map(({ party }) => party)).size <= permits;
    lacksConflict &&= !rivals.some((rival) => rival.party !== next.party && haveOppositeModes(rival, next));
    if (!lacksCrowd && !lacksConflict) return undefined;
  }
  const parties = lacksCrowd ? permits + 1 : 2;
  return {
    why: lacksCrowd
      ? `the lock never had ${parties} ${hasShared ? 'shared ' : ''}contenders at the same time, so its permits never ran out`
      : 'no shared section and exclusive section wanted the lock at the same time',
    settings: {
      nodes: needsNodes ? parties : 1,
      workload: { clients: Math.max(countContendingClients(spec), 3), think: '0ms' },
    },
  };
}

function haveOppositeModes(a: Contender, b: Contender): boolean {
  return a.isShared !== undefined && b.isShared === !a.isShared;
}

/** Whether the program lets a node be inside several sections. If not, the requests that queue at one node put nothing at risk. */
function hasNodeWithSeveralSections(history: History, sections: readonly CriticalSection[]): boolean {
  const entered = sections.filter((section) => section.entered !== undefined).sort((a, b) => a.entered! - b.entered!);
  return Map.groupBy(entered, ({ process, lock }) => `${process} ${lock}`)
    .values()
    .some((own) => own.some((section, i) => i > 0 && section.entered! < endOfSection(history, own[i - 1])));
}

function endOfSection(history: History, { left, process }: CriticalSection): number {
  const crash = runMilestonesOf(history).ended[process];
  return left ?? (crash < 0 ? Infinity : crash);
}

/**
 * Without an event for the request, a section was wanted since the oldest update that its node had not yet served. If no client sends
 * any, the nodes act by themselves, and may have wanted the lock since their previous section. An `acquire` that got no section has
 * wanted the lock too.
 */
function listContenders(history: History, sections: readonly CriticalSection[], hasThreads: boolean): Contender[] {
  const updates = listUpdates(history);
  const queues = Map.groupBy(updates.toReversed(), ({ node }) => node);
  const unserved = new Set(updates);
  const previousEnds = new Map<string, number>();

  function findStart(section: CriticalSection): number {
    const { node, requested, entered } = section;
    const row = requested ?? entered!;
    const previousEnd = previousEnds.get(node) ?? 0;
    previousEnds.set(node, endOfSection(history, section));
    if (updates.length === 0) return requested ?? Math.min(previousEnd, row);
    const queue = queues.get(node) ?? [];
    while (queue.length > 0 && queue.at(-1)!.until < row) queue.pop();
    if (queue.length === 0 || queue.at(-1)!.from > row) return row;
    const update = queue.pop()!;
    unserved.delete(update);
    return requested ?? update.from;
  }

  const wishes = [
    ...sections.map((section) => ({ ...section, from: findStart(section), until: endOfSection(history, section) })),
    ...unserved.values().filter(({ isAcquire }) => isAcquire),
  ];
  return wishes.map((wish) => ({ ...wish, party: hasThreads ? wish : wish.node }));
}

/** Lists the clients' operations that may ask for a lock. */
function listUpdates(history: History) {
  const { spec } = history.header;
  const { invoke, end, at, args } = clientOperationsOf(history);
  return [...invoke.keys()].flatMap((i) => {
    const fields = args(i);
    const meaning = meaningOf(spec, String(fields.do));
    if (meaning === 'release' || !isUpdateIn(spec, fields)) return [];
    return {
      node: askedMembersOf(history).get(invoke[i]) ?? history.participants[at[i]],
      lock: spec.mutualExclusion!.key === undefined ? '' : JSON.stringify(fields.key),
      isAcquire: meaning === 'acquire',
      from: invoke[i],
      until: end[i] < 0 ? Infinity : end[i],
    };
  });
}
