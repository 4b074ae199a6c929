import type { SeedTally } from '../../src/features/search/explore/tally.js';
import type { Scenario } from '../../src/scenario/scenario.js';

/** A long randomized test: a set of named cases, each run on many seeds. */
export interface Campaign {
  description: string;
  /** The number of seeds per case in a full run. */
  seeds: number;
  /** Returns how many seeds one case gets, given the number for the campaign. By default every case gets them all. */
  seedsFor?(name: string, seeds: number): number;
  /**
   * What runs among the tests, from seed 1. It must be cheap, and need only the programs of `.ci/install`. If no case is cheap,
   * this names the test file that does the same on a small input.
   */
  shortCase: { name: string; seeds: number } | { test: string };
  /** The number of worker processes unless `--jobs` is given. By default there is one per core. */
  defaultJobs?: number;
  /** Returns the names of the cases. */
  cases(): string[];
  /** Returns the scenario that a case simulates for each seed. */
  scenario?(name: string): (seed: number) => Scenario;
  /** An alternative to `scenario` for a case that runs each seed itself. */
  runSeed?(name: string): (seed: number) => SeedTally | Promise<SeedTally>;
  /** Another alternative, for a case that needs all its seeds at once. */
  runRange?(name: string, first: number, count: number): Promise<SeedTally>;
  /** Whether a case can stop early. By default, every case runs all its seeds. */
  isDone?(name: string, tally: SeedTally): boolean;
  /** The rules that a case's own settings make correct nodes violate. The output lists them apart from violations. */
  toleratedRules?(name: string): string[];
  /** Returns a message for each problem in the combined result of a case. An empty list means success. */
  findProblems(name: string, tally: SeedTally): string[];
  /** Optional follow-up work on the result of a case. It runs in a worker process. */
  analyze?(name: string, tally: SeedTally): Promise<CampaignAnalysis>;
  /** An optional summary of all cases together. */
  summarize?(tallies: ReadonlyMap<string, SeedTally>): CampaignAnalysis;
}

/** The result of `analyze` or `summarize`. */
export interface CampaignAnalysis {
  /** A message for each problem found. */
  problems: string[];
  /** Measurements to print and to store with the results. */
  figures: Record<string, unknown>;
}
