import { createSeedTally, type SeedTally } from '../../../src/features/search/explore/tally.js';
import type { CampaignProblem, VerifiedCheck } from './check-and-verify.js';

/** The results of one seed of a case. */
export interface SeedChecks {
  /** The problems and counts of these checks go into the tally. */
  outcomes: readonly VerifiedCheck[];
  /** Further problems, found by comparing the checks. */
  problems?: readonly CampaignProblem[];
  /** Expected findings that some seeds should produce. */
  observed?: Iterable<string>;
  undecided?: Iterable<string>;
}

export const ANOMALY_COUNT_PREFIX = 'anomaly: ';

export function tallySeedChecks(
  seed: number,
  { outcomes, problems = [], observed = [], undecided = [] }: SeedChecks,
): SeedTally {
  const tally = createSeedTally();
  const note = (group: SeedTally['rules'], name: string, summary: string) => {
    group[name] ??= { runs: 1, seeds: [seed], summary };
  };
  const allProblems = [...problems, ...outcomes.flatMap((outcome) => outcome.problems)];
  const undecidedLevels = [...undecided];
  const counts: Record<string, number> = {};
  for (const outcome of outcomes)
    for (const [name, count] of Object.entries(outcome.counts)) counts[name] = (counts[name] ?? 0) + count;
  // An anomaly counts once per seed.
  for (const { result } of outcomes)
    for (const { rule } of result.anomalies) counts[`${ANOMALY_COUNT_PREFIX}${rule}`] = 1;
  tally.runs = 1;
  tally.pass = allProblems.length === 0 ? 1 : 0;
  tally.counts = counts;
  for (const name of observed) note(tally.rules, name, name);
  for (const name of undecidedLevels) note(tally.undecided, name, name);
  for (const { category: name, summary } of allProblems) note(tally.broken, name, summary);
  tally.unknown = undecidedLevels.length > 0 ? 1 : 0;
  if (allProblems.length > 0) tally.firstNonPass = { seed, because: allProblems[0]!.summary };
  return tally;
}
