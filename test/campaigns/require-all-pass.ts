import type { SeedTally } from '../../src/explore/tally.js';

/** What is wrong with a case of which every run is to pass. */
export function requireAllPass(name: string, { runs, pass, firstNonPass: firstOdd }: SeedTally): string[] {
  if (pass === runs) return [];
  return [`${name}: ${runs - pass} of ${runs} runs did not pass; seed ${firstOdd?.seed}: ${firstOdd?.because}`];
}
