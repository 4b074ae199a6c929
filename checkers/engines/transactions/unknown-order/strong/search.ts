import { BudgetExhaustedError, type SearchBudget } from '../../../../base/search-budget.js';
import type { OrderingProblem } from './problem.js';
import { createOrderSearchState, type WriterConflict } from './search-state.js';

/** The cost of initializing the search state, per node and per edge. */
const SETUP_STEPS = 20;
/** The number of allowed commits to examine when looking for a safe move. */
const MAX_CANDIDATES = 8;
/** The number of transactions to report in `stuck`. */
const MAX_STUCK = 64;

export interface PointSearchResult {
  /** The order, or undefined if none exists or none was found. */
  readonly points: Int32Array | undefined;
  readonly isOutOfBudget: boolean;
  /** The transactions involved at the furthest point that the search reached. */
  readonly stuck: readonly number[];
  /** For a greedy search that got blocked: the conflict to decide next. */
  readonly conflict: WriterConflict | undefined;
}

/**
 * Searches depth first for an order of a problem's points, one commit at a time. What can follow depends only on the
 * set of scheduled points (Biswas and Enea 2019, section 4), so a set that was a dead end is not tried again. Safe
 * moves are never revised. If real time or sessions leave few choices at each step, the search takes linear time.
 *
 * If `isDecided` is given, the search is greedy and never backtracks. When it is blocked, it returns a blocking
 * conflict that is not yet decided.
 *
 *     a: w x 1     b: w x 2     r: r x 1
 *     a, r, b is valid; b cannot directly follow a, because r could then not read 1
 */
export function searchPointOrder(
  problem: OrderingProblem,
  budget: SearchBudget,
  isDecided?: (conflict: WriterConflict) => boolean,
): PointSearchResult {
  budget.steps -= (problem.graph.nodes + problem.graph.edges) * SETUP_STEPS;
  if (budget.steps < 0) return { points: undefined, isOutOfBudget: true, stuck: [], conflict: undefined };
  const state = createOrderSearchState(problem, budget);
  const { byRank, ready, deadEnds } = state;
  const { readFirst, readFrom } = problem.index;
  // For each choice point: the number of moves before it, and the rank that was chosen.
  const frames: { moves: number; rank: number }[] = [];
  let furthest = -1;
  let stuck: number[] = [];
  try {
    const isFound = explore();
    const conflict = isFound || isDecided === undefined ? undefined : findBlockingConflict(isDecided);
    return { points: isFound ? state.points() : undefined, isOutOfBudget: false, stuck, conflict };
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    return { points: undefined, isOutOfBudget: true, stuck, conflict: undefined };
  }

  /** Returns true if all points were scheduled. */
  function explore(): boolean {
    for (let isNew = true; !state.isDone();) {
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
      if (isDecided !== undefined) return false;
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

  /** Returns the rank to try first: a safe move if there is one, otherwise the lowest allowed rank. */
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

  /** Returns the first undecided conflict that blocks a ready commit, in rank order. */
  function findBlockingConflict(isDecided: (conflict: WriterConflict) => boolean): WriterConflict | undefined {
    for (let rank = ready.next(0); rank >= 0; rank = ready.next(rank + 1)) {
      for (const conflict of state.conflicts(byRank[rank]!)) if (!isDecided(conflict)) return conflict;
    }
    return undefined;
  }

  /** At a new furthest point, records the next writers by rank and the transactions that block them. */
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
