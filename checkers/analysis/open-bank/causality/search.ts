import { type Cut, type CutPreference, type CutSpace, createCutSpace, type LedgerGuarantee } from './cuts.js';
import type { LedgerSessions } from './sessions.js';

/** No cut explains the read, given the cuts in `space`. */
export interface UnexplainedRead {
  read: number;
  space: CutSpace;
}

/** A step takes a few nanoseconds. */
const BASE_STEPS = 10_000_000;
const STEPS_PER_READ = 20_000;
const STEPS_TO_LIST_CUTS = 200_000;

const createLimit = ({ reads }: LedgerSessions) => ({ steps: BASE_STEPS + STEPS_PER_READ * reads.length });

/** Searches for a cut for every read, with backtracking. If there is none, returns the first read that it never got past. */
export function assignCuts(
  sessions: LedgerSessions,
  guarantee: LedgerGuarantee,
  preference: CutPreference,
): 'found' | 'undecided' | { stuckAt: number } {
  const limit = createLimit(sessions);
  const space = createCutSpace(sessions, guarantee, limit);
  /** For each read on the current path: the cuts that were tried. */
  const tried: Set<string>[] = [];
  let stuckAt = 0;
  for (let read = 0; read < sessions.reads.length; ) {
    if (read < 0) return { stuckAt };
    stuckAt = Math.max(stuckAt, read);
    const known = (tried[read] ??= new Set());
    let next: Cut | undefined;
    const hasFinished = space.forEachCut(read, preference, limit.steps, (cut) => {
      limit.steps -= 50 + 10 * cut.length;
      if (!known.has(cut.join())) next = cut.slice();
      return next !== undefined;
    });
    if (next === undefined && !hasFinished) return 'undecided';
    if (next === undefined) tried.length = read--;
    else {
      known.add(next.join());
      space.assign(read++, next);
    }
  }
  return 'found';
}

/**
 * Assigns to each read the transfers that all its possible cuts have. That is certain, so a read without any cut is a
 * violation, however the reads before it are explained.
 */
export function findUnexplainedRead(sessions: LedgerSessions, guarantee: LedgerGuarantee): UnexplainedRead | undefined {
  const limit = createLimit(sessions);
  const space = createCutSpace(sessions, guarantee, limit);
  for (let read = 0; read < sessions.reads.length && limit.steps > 0; read++) {
    const floor = space.floorOf(read);
    let common: Cut | undefined;
    const hasFinished = space.forEachCut(read, 'oldest', STEPS_TO_LIST_CUTS, (cut) => {
      limit.steps -= 10 * cut.length;
      common = cut.map((count, chain) => Math.min(count, common?.[chain] ?? count));
      return common.every((count, chain) => count === floor[chain]);
    });
    if (hasFinished && common === undefined) return { read, space };
    space.assign(read, hasFinished ? common! : floor);
  }
  return undefined;
}
