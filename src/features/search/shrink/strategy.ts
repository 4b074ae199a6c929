import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester, FailingRun } from './candidate-tester.js';

/**
 * One step of shrinking. It returns a simpler candidate that still fails, or undefined if it finds none. `createCleaner`
 * returns a tester with a small budget of its own, so that a candidate becomes readable even if `tester` is exhausted.
 */
export type ShrinkPass = (
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  createCleaner: () => CandidateTester,
) => Promise<ShrinkCandidate | undefined>;

/** A way to shrink, which suits runs of a certain cost. */
export interface ShrinkStrategy {
  /** Tries a few small parts of the original run. `faultCount` faults had begun before its violation. */
  guess(
    whole: ShrinkCandidate,
    run: FailingRun,
    tester: CandidateTester,
    faultCount: number,
  ): Promise<ShrinkCandidate | undefined>;
  passes: readonly ShrinkPass[];
  /** Whether no candidate is run twice. */
  remembersResults: boolean;
  /**
   * Whether the waits at the end of a run are shortened even for a violation that precedes them. Shrinking may move it into
   * the final reads, where restoring the waits changes the timing, so that shrinking must start again.
   */
  alwaysShortensWaits: boolean;
}

/** Applies the passes in order, each to the smallest failing candidate so far. */
export async function applyPasses(
  passes: readonly ShrinkPass[],
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  createCleaner: () => CandidateTester,
): Promise<ShrinkCandidate> {
  let best = candidate;
  for (const pass of passes) best = (await pass(best, tester, createCleaner)) ?? best;
  return best;
}
