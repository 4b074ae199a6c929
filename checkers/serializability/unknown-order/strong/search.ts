import { BudgetExhaustedError, type SearchBudget } from '../../../core/search-budget.js';
import type { OrderingProblem } from './problem.js';
import { createOrderSearchState, type WriterConflict } from './search-state.js';

/** What it costs to lay out a point, or an edge. */
const SETUP_STEPS = 20;
/** Among so many commits that may come, one is looked for that cannot be wrong. */
const MAX_CANDIDATES = 8;
/** Of where a search got stuck, so many transactions are told. */
const MAX_STUCK = 64;

export interface PointSearchResult {
  /** An order; undefined: there is none, or none was found. */
  readonly points: Int32Array | undefined;
  /** Whether the budget was used up. */
  readonly isOutOfBudget: boolean;
  /** Who was in the way where the search got furthest. */
  readonly stuck: readonly number[];
  /** Of a dive that led nowhere: about whom to decide. */
  readonly conflict: WriterConflict | undefined;
}

/**
 * Searches an order of the points of a problem, commit by commit from the start. What may follow depends on nothing but
 * which points have come (Biswas and Enea 2019, section 4), and a set of points that led nowhere is not tried twice: where
 * real time or sessions leave few to choose from at a time, that is linear. Nor is a commit taken back that cannot have
 * been wrong.
 *
 * `dive`: the first guess is never taken back. Where it leads nowhere, it is told what stands in the way and has not been decided
 * yet.
 *
 *     a: w x 1     b: w x 2     r: r x 1
 *     a, r, b; never a, b, for then r could not come any more
 */
export function searchPointOrder(
  problem: OrderingProblem,
  budget: SearchBudget,
  dive?: (conflict: WriterConflict) => boolean,
): PointSearchResult {
  budget.steps -= (problem.graph.nodes + problem.graph.edges) * SETUP_STEPS;
  if (budget.steps < 0) return { points: undefined, isOutOfBudget: true, stuck: [], conflict: undefined };
  const state = createOrderSearchState(problem, budget);
  const { byRank, ready, deadEnds } = state;
  const { readFirst, readFrom } = problem.index;
  // Where a commit was chosen: after how many moves, and which one.
  const frames: { moves: number; rank: number }[] = [];
  let furthest = -1;
  let stuck: number[] = [];
  try {
    const isFound = explore();
    const conflict = isFound || dive === undefined ? undefined : findBlockingConflict(dive);
    return { points: isFound ? state.points() : undefined, isOutOfBudget: false, stuck, conflict };
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    return { points: undefined, isOutOfBudget: true, stuck, conflict: undefined };
  }

  /** Whether all have come in the end. */
  function explore(): boolean {
    for (let isNew = true; !state.isDone(); ) {
      const isDeadEnd = isNew && frames.length > 0 && deadEnds.has();
      const rank = isDeadEnd ? -1 : isNew ? choose() : nextAllowed(frames.at(-1)!.rank + 1);
      if (rank >= 0) {
        if (isNew) frames.push({ moves: state.moves(), rank });
        else frames.at(-1)!.rank = rank;
        if (state.move(byRank[rank]!)) frames.pop();
        isNew = true;
        continue;
      }
      if (isNew && !isDeadEnd) recordStuck();
      if (dive !== undefined) return false;
      if (!isNew) {
        deadEnds.add();
        frames.pop();
      }
      const frame = frames.at(-1);
      if (frame === undefined) return false;
      while (state.moves() > frame.moves) state.undoMove();
      isNew = false;
    }
    return true;
  }

  /** The commit to try first. */
  function choose(): number {
    let first = -1;
    let examined = 0;
    for (let rank = nextAllowed(0); rank >= 0 && examined < MAX_CANDIDATES; rank = nextAllowed(rank + 1), examined++) {
      if (first < 0) first = rank;
      if (state.isSafeMove(byRank[rank]!)) return rank;
    }
    return first;
  }

  function nextAllowed(from: number): number {
    let rank = ready.next(from);
    while (rank >= 0 && !state.mayCommit(byRank[rank]!)) rank = ready.next(rank + 1);
    return rank;
  }

  /** Of the commits that wait for nothing that is forced, what keeps the one that is due first. */
  function findBlockingConflict(isDecided: (conflict: WriterConflict) => boolean): WriterConflict | undefined {
    for (let rank = ready.next(0); rank >= 0; rank = ready.next(rank + 1)) {
      for (const conflict of state.conflicts(byRank[rank]!)) if (!isDecided(conflict)) return conflict;
    }
    return undefined;
  }

  /** Who keeps others from coming, and the first that should have come. */
  function recordStuck(): void {
    if (state.length() <= furthest) return;
    furthest = state.length();
    const found = new Set<number>();
    for (let rank = Math.max(0, ready.next(0)); rank < byRank.length && found.size < MAX_STUCK / 4; rank++) {
      if (!state.hasCommitted(byRank[rank]!)) found.add(byRank[rank]!);
    }
    for (let rank = ready.next(0); rank >= 0 && found.size < MAX_STUCK; rank = ready.next(rank + 1)) {
      found.add(byRank[rank]!);
      state.forEachPendingReader(byRank[rank]!, (u) => {
        found.add(u);
        for (let r = readFirst[u]!; r < readFirst[u + 1]!; r++) {
          if (readFrom[r]! >= 0 && !state.hasCommitted(readFrom[r]!)) found.add(readFrom[r]!);
        }
        return found.size < MAX_STUCK;
      });
    }
    stuck = [...found];
  }
}
