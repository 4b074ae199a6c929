import type { SeedTally } from '../../src/features/search/explore/tally.js';

/** A `findProblems` for cases in which every run must pass. */
export function requireAllPass(name: string, { runs, pass, firstNonPass }: SeedTally): string[] {
  if (pass === runs) return [];
  return [`${name}: ${runs - pass} of ${runs} runs did not pass; seed ${firstNonPass?.seed}: ${firstNonPass?.because}`];
}
