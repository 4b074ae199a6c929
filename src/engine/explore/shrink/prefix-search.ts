import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** The longest prefix of the operations that is tried without any faults. If it fails, nothing else is needed. */
const MAX_PREFIX_LENGTH = 8;

/** Returns the shortest failing prefix of the operations, trying lengths 1, 2, 4 and so on. */
export async function findFailingPrefix(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  for (let count = 1; count <= candidate.operations.length && count <= MAX_PREFIX_LENGTH; count *= 2) {
    const found = await tester.search({ ...candidate, operations: candidate.operations.slice(0, count) }, seeds);
    if (found !== undefined) return found;
  }
  return undefined;
}
