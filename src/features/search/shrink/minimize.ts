import { mapLazily } from '../../../support/collections.js';
import { ddminAsync } from '../../../support/ddmin.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** Removes the faults that the failure does not need. */
export function minimizeFaults(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  return minimizeList(candidate, candidate.faults, (faults) => ({ ...candidate, faults }), tester);
}

/** Removes the operations that the failure does not need. `withOperations` may adjust the rest of a candidate to them. */
export function minimizeOperations(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  withOperations = (whole: ShrinkCandidate, operations: PlannedOperation[]): ShrinkCandidate => ({
    ...whole,
    operations,
  }),
): Promise<ShrinkCandidate> {
  // A scenario needs an operation.
  return minimizeList(candidate, candidate.operations, (kept) => withOperations(candidate, kept), tester, 1);
}

/** Returns the very object that failed last, because the tester still has its run. */
async function minimizeList<Part>(
  candidate: ShrinkCandidate,
  parts: readonly Part[],
  build: (kept: Part[]) => ShrinkCandidate,
  tester: CandidateTester,
  minLength = 0,
): Promise<ShrinkCandidate> {
  let best = candidate;
  await ddminAsync(parts, async (kept, upcoming) => {
    const smaller = build(kept);
    if (kept.length >= minLength && (await tester.fails(smaller, mapLazily(upcoming, build)))) best = smaller;
    return best === smaller;
  });
  return best;
}
