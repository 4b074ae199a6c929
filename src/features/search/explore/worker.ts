import { gzipSync } from 'node:zlib';
import type { CheckOverrides } from '../../../run/check-run.js';
import { digestRun } from '../../../run/divergence.js';
import { fromPortableScenario, type PortableScenario, toPortableScenario } from '../../../run/open-system.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { type InterruptedRun, RunInterruptedError } from '../../../run/simulation-watch.js';
import { sendInterimResult, serveTasks } from '../../../run/worker-pool.js';
import { performHosted } from '../../simulators/lockstep/hosted/hosted-work.js';
import { enableHosting, HostingError } from '../../simulators/lockstep/hosted/hosting.js';
import type { FaultChoice } from '../generate/fault-model.js';
import { measureProfile, observeCalmRun } from '../generate/pilot.js';
import type { SystemProfile } from '../generate/profile.js';
import { createPilotRuns } from './pilot-runs.js';
import { type ScenarioSource, scenarioOfSeed } from './scenario-source.js';
import type { SeedTally } from './tally.js';
import { runFirstSeed, type SeedBatchResult, searchPolicyOf, trySeeds } from './try-seeds.js';

/** A range of seeds of one scenario or generator. */
export interface ExploreTask {
  scenario: PortableScenario & Pick<ScenarioSource, 'generator' | 'known'>;
  first: number;
  count: number;
  /** Asks for the thorough test of determinism. The count is then 1. */
  isFirstSeed?: boolean;
  /** The results that were known when the batch was assigned. */
  earlier: SeedTally;
  requirements: CheckOverrides | undefined;
  failFast?: boolean | undefined;
  /** Asks for the `recordings` of the failing seeds that the report may list. */
  keepsRuns?: boolean;
  /** Asks for only their `histories`, which can be sent to another machine. */
  keepHistories?: boolean;
  /**
   * Asks for Node.js programs to be hosted in the worker. This is the digest of a seed's run in their own processes, which
   * hosting must reproduce.
   */
  hosting?: { seed: number; digest: string } | undefined;
}

export interface ExploreTaskResult extends SeedBatchResult {
  /** Compressed with gzip, by seed. */
  histories?: Map<number, Uint8Array>;
}

/** The reply in place of a result if the pool has stopped the simulation. */
export interface InterruptedTask {
  interrupted: Pick<InterruptedRun, 'recorded'> & { scenario: PortableScenario };
}

/** The pilot runs of a search, with hosted programs. `digest` is that of the first run, in their own processes. */
export interface PilotTask {
  pilot: PortableScenario;
  faults: FaultChoice;
  hosting: { digest: string };
}

export interface PilotTaskResult {
  profile: SystemProfile;
  violations: { scenario: PortableScenario; rules: string[] }[];
}

/** The latest run that has failed once. If its repetition is interrupted, it is worth more than that fragment. */
let unconfirmed: { seed: number; record(): RecordedSimulation | undefined } | undefined;

// Worker process: runs one batch of seeds at a time, and possibly the pilot runs before them.
serveTasks<ExploreTask | PilotTask, ExploreTaskResult | PilotTaskResult | InterruptedTask>((task) =>
  performTask(task).catch((error) => {
    if (!(error instanceof RunInterruptedError)) throw error;
    const { scenario, recorded } = error.run;
    const whole = unconfirmed?.seed === scenario.seed ? unconfirmed.record() : undefined;
    return { interrupted: { scenario: toPortableScenario(scenario), recorded: whole ?? recorded } };
  }),
);

async function performTask(task: ExploreTask | PilotTask): Promise<ExploreTaskResult | PilotTaskResult> {
  if ('pilot' in task) return enableHosting(() => runPilots(task));
  if (task.hosting === undefined) return runTask(task);
  const { seed, digest } = task.hosting;
  const openKnown = () => scenarioOfSeed(sourceOf(task), seed);
  return performHosted(openKnown, digest, () => runHosted(task));
}

function runPilots({ faults, hosting: { digest }, ...task }: PilotTask): PilotTaskResult {
  const pilot = fromPortableScenario(task.pilot);
  const runs = createPilotRuns();
  if (digestRun(observeCalmRun(pilot, runs).serialize()) !== digest) throw new HostingError('hosting changes the run');
  const profile = measureProfile(pilot, faults, runs);
  // Few searches need this, but sending the runs to the parent would cost more than checking them.
  const violations = runs
    .listViolations(pilot)
    .map(({ scenario, rules }) => ({ scenario: toPortableScenario(scenario), rules }));
  return { profile, violations };
}

function runHosted(task: ExploreTask): ExploreTaskResult {
  const result = runTask(task);
  // Only a run in the program's own processes may end the search with a complaint about the program.
  if (result.stop !== undefined && result.stop.reason !== 'failure') throw new HostingError(result.stop.reason);
  return result;
}

function sourceOf({ scenario }: ExploreTask): ScenarioSource {
  return { ...scenario, ...fromPortableScenario(scenario) };
}

function runTask(task: ExploreTask): ExploreTaskResult {
  const { first, count, earlier, requirements, failFast, keepsRuns, keepHistories } = task;
  const source = sourceOf(task);
  if (task.isFirstSeed) {
    const { batch, confirm } = runFirstSeed(source, first, task);
    unconfirmed = { seed: first, record: () => batch.recordings?.get(first) };
    sendInterimResult({ first, tally: batch.tally, orders: [], stop: batch.stop });
    return confirm();
  }
  const seeded = (seed: number) => scenarioOfSeed(source, seed);
  const policy = searchPolicyOf(source, failFast, keepsRuns || keepHistories);
  const result = trySeeds(seeded, first, count, earlier, requirements, policy, (failed, record) => {
    unconfirmed = { seed: failed.first, record };
    sendInterimResult(failed);
  });
  if (keepHistories !== true) return result;
  const { recordings = [], ...batch } = result;
  return { ...batch, histories: new Map([...recordings].map(([seed, { history }]) => [seed, gzipSync(history)])) };
}
