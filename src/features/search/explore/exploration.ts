import type { CheckOverrides } from '../../../run/check-run.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import type { InterruptedRun } from '../../../run/simulation-watch.js';
import { type BehaviourSample, listBehaviours } from './behaviours.js';
import type { OrderSample } from './order-sample.js';
import type { SeedRange, SkippedSeeds } from './seed-range.js';
import type { SeedTally } from './tally.js';
import type { SearchStop, SeedBatchResult } from './try-seeds.js';

/** The result of running a scenario on many seeds. */
export interface Exploration {
  firstSeed: number;
  /** Number of seeds requested, or with a time limit the number that ran. `tally.runs` is always the latter. */
  seeds: number;
  tally: SeedTally;
  /** Number of distinct orders in which nodes received each other's messages. */
  orders: number;
  orderSample: OrderSample;
  behaviours: BehaviourSample;
  seconds: number;
  interrupted: boolean;
  /** Number of runs that have arrived, including those that `tally` lacks because lower seeds are outstanding. */
  received: number;
  /** The seeds that `tally` counts, in ascending order. */
  ran: SeedRange[];
  /** The seeds that should have run and did not, except those after `stop`. */
  notRun: SkippedSeeds[];
  /** The seeds in `notRun` that had failed once, and were being repeated when the interrupt came. */
  unconfirmed?: number[];
  /** The time limit, if there was one. */
  durationMs?: number;
  /** Why the remaining seeds were not run. */
  stop?: SearchStop | undefined;
  /** The runs of the first failing seeds, if they were simulated on this machine. */
  recordings?: Map<number, RecordedSimulation>;
}

export interface ExploreOptions {
  firstSeed: number;
  seeds: number;
  /** No seed starts after this time, and `seeds` is only an upper bound. Seeds that have started still finish. */
  durationMs?: number | undefined;
  /** Number of worker processes. Defaults to one per core, or one for a short search. */
  jobs?: number;
  /** What a run must show in order to pass, regardless of the scenario. */
  requirements?: Omit<CheckOverrides, 'checkers'>;
  /** Ends the exploration at the lowest seed that fails. */
  failFast?: boolean | undefined;
  /** Stops the exploration early. Results collected so far are kept. */
  signal?: AbortSignal;
  onProgress?(progress: Exploration): void;
  /** Receives each result as it arrives. A lower seed may yet stop the exploration, so that it does not count. */
  onBatch?(result: SeedBatchResult): void;
  /** Receives unexpected findings, each once, as soon as a worker starts to repeat the seed that has them. */
  onUnconfirmedFindings?(findings: readonly string[], seed: number): void;
  /** Receives the runs that `signal` has cut short. They do not count. */
  onInterruptedRun?(run: InterruptedRun): void;
}

/** Returns an exploration as one result in plain JSON, which another collector can add. */
export function toSeedBatch({ firstSeed, tally, orderSample, behaviours, notRun, stop }: Exploration): SeedBatchResult {
  const samples = {
    orders: [...orderSample.hashes],
    orderLevel: orderSample.level,
    behaviours: listBehaviours(behaviours),
  };
  return { first: firstSeed, tally, ...samples, notRun, ...(stop && { stop }) };
}
