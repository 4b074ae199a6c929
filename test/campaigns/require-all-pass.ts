import { createSeedTally, type SeedTally } from '../../src/features/search/explore/tally.js';

/** A `findProblems` for cases in which every run must pass. */
export function requireAllPass(name: string, { runs, pass, firstNonPass }: SeedTally): string[] {
  if (pass === runs) return [];
  return [`${name}: ${runs - pass} of ${runs} runs did not pass; seed ${firstNonPass?.seed}: ${firstNonPass?.because}`];
}

/** Each problem counts as one run that did not pass. */
export function tallyProblems(seed: number, runs: number, problems: readonly string[]): SeedTally {
  const tally = { ...createSeedTally(), runs, pass: runs - problems.length };
  return problems.length === 0 ? tally : { ...tally, firstNonPass: { seed, because: problems.join('\n') } };
}
