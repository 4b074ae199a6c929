import type { SeedTally } from '../../src/explore/tally.js';
import type { Scenario } from '../../src/scenario/scenario.js';

/** A question put to many seeds. */
export interface Campaign {
  description: string;
  /** It runs on a broker, where no run is like another: CI, which must never flake, leaves it out. */
  isLive?: true;
  /** Seeds for each of its cases in a full campaign. */
  seeds: number;
  /** So many at least, however small a share of them is asked for. */
  minSeeds?: number;
  /** A case takes seconds: of a small share of the campaign, some cases have to do. */
  isSampled?: true;
  /** Names of its cases. */
  cases(): string[];
  /** What a case runs on a seed, and what is tallied of it. */
  scenario?(name: string): (seed: number) => Scenario;
  /** Instead of a scenario: runs a case on a seed by itself. */
  runSeed?(name: string): (seed: number) => SeedTally | Promise<SeedTally>;
  /** Whether a case needs no further seeds; absent: it always does. */
  isDone?(name: string, tally: SeedTally): boolean;
  /** What is wrong with the outcome of one case over all its seeds, as sentences; none: as it should be. */
  findProblems(name: string, tally: SeedTally): string[];
  /** What is to be done with what the seeds of a case came to, in a process of its own; absent: nothing. */
  analyze?(name: string, tally: SeedTally): Promise<CampaignAnalysis>;
  /** What all its cases together came to; absent: nothing more than each. */
  summarize?(tallies: ReadonlyMap<string, SeedTally>): CampaignAnalysis;
}

/** What came of looking closer, or at the whole. */
export interface CampaignAnalysis {
  /** What is wrong, as sentences. */
  problems: string[];
  /** What is worth keeping with the results. */
  figures: Record<string, unknown>;
}
