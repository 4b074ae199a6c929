import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { isDefect } from '../../../../checkers/base/obligation.js';
import { isTooHard } from '../../../../checkers/base/verdict.js';
import type { CheckOverrides } from '../../../run/check-run.js';
import { repeatIfDue, repeatThoroughly } from '../../../run/determinism.js';
import type { Divergence } from '../../../run/divergence.js';
import type { EarlyStop } from '../../../run/early-stop.js';
import { findEarlyStop } from '../../../run/early-stop.js';
import { type SnapshotUse, traceDivergence } from '../../../run/launcher.js';
import type { RunResult } from '../../../run/result.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { type CheckedRecording, checkInSimulation, runInSimulation } from '../../../run/simulate-in-memory.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import type { Scenario, ScenarioExpectation } from '../../../scenario/scenario.js';
import { isHostingEnabled, withHostedNodes } from '../../simulators/lockstep/hosted/hosting.js';
import {
  countEventsToRepeat,
  hasWrongDate,
  isRestored,
  reviewSnapshots,
  simulateFromSnapshots,
} from '../../simulators/native/snapshot-runs.js';
import { findSmallerSeed } from '../generate/smaller-runs.js';
import { setAsideKnown } from '../kept/known-findings.js';
import { hashBehaviours, type SeenBehaviours } from './behaviours.js';
import { hashDeliveryOrder } from './coverage.js';
import { type ScenarioSource, scenarioOfSeed } from './scenario-source.js';
import type { SkippedSeeds } from './seed-range.js';
import {
  countEarlierOccurrences,
  createSeedTally,
  listNewFailingSeeds,
  mergeTally,
  type SeedTally,
  tallyRun,
} from './tally.js';

/** Why a search ended before its last seed: one of the above, or the first failure if it was to fail fast. */
export type SearchStop = EarlyStop | { seed: number; reason: 'failure' };

/** How a search treats the results of its runs. */
export interface SearchPolicy {
  /** Stop at the first failure. */
  failFast?: boolean | undefined;
  /** Whether the scenarios are generated. See `tallyRun`. */
  isGenerated?: boolean;
  known?: ScenarioSource['known'];
  /** Whether to return the `recordings`, which avoids simulating those runs again. */
  keepsRuns?: boolean | undefined;
}

export function searchPolicyOf(
  { generator, known }: ScenarioSource,
  failFast?: boolean,
  keepsRuns?: boolean,
): SearchPolicy {
  return { failFast, keepsRuns, known, isGenerated: generator !== undefined };
}

const tallySeed = (run: RunResult, policy: SearchPolicy) => setAsideKnown(tallyRun(run, policy), policy.known);

/** The result of a batch of seeds, as a worker returns it. */
export interface SeedBatchResult {
  /** The first seed. The tally counts consecutive seeds from this one, except those in `notRun`. */
  first: number;
  tally: SeedTally;
  /** The hash of each run's delivery order. */
  orders: number[];
  /** If `orders` is only a sample, its level. See `OrderSample`. */
  orderLevel?: number;
  behaviours?: SeenBehaviours;
  /** The gaps in the batch, in ascending order. */
  notRun?: SkippedSeeds[];
  /** Why the batch ended before its last seed. */
  stop?: SearchStop | undefined;
  /** The runs of the failing seeds that the report may list, by seed. Unlike the other fields, this is not JSON. */
  recordings?: Map<number, RecordedSimulation>;
}

/** Returns the number of seeds that a batch accounts for, whether or not they ran. */
export function countBatchSeeds({ tally, notRun = [] }: SeedBatchResult): number {
  return notRun.reduce((sum, { count }) => sum + count, tally.runs);
}

/** Leaves out a seed that hangs, because every repetition would wait for the timeout again. */
export function withoutHungSeed(seeds: readonly number[], stop: SearchStop | undefined): number[] {
  return seeds.filter((seed) => stop?.reason !== 'hang' || seed !== stop.seed);
}

/**
 * Simulates `scenario(seed)` for `count` consecutive seeds, starting at `first`. `earlier` holds the results of other
 * batches, which decide whether a failure is worth repeating.
 */
export function trySeeds(
  scenario: (seed: number) => Scenario,
  first: number,
  count: number,
  earlier = createSeedTally(),
  requirements?: CheckOverrides,
  policy: SearchPolicy = {},
  onUnconfirmed?: (run: SeedBatchResult, record: () => RecordedSimulation | undefined) => void,
): SeedBatchResult {
  const batch: SeedBatchResult = { first, tally: createSeedTally(), orders: [] };

  function countOccurrences(result: RunResult): number {
    const run = tallySeed(result, policy);
    return countEarlierOccurrences(run, earlier) + countEarlierOccurrences(run, batch.tally);
  }
  const isNewFailure = (result: RunResult) => !result.hung && countOccurrences(result) === 0;

  function runSeed(seeded: Scenario, usesSnapshots = true): SeedRun {
    const startedAt = performance.now();
    const simulate = (snapshots?: SnapshotUse) => {
      const once = withHostedNodes(() => checkInSimulation(seeded, Infinity, requirements, { snapshots }));
      const stop = findEarlyStop(seeded.seed, { result: once });
      // The test of the snapshots repeats a run too.
      if (!once.asExpected && hasUserPrograms(seeded))
        onUnconfirmed?.({ first: seeded.seed, tally: tallySeed(once, policy), orders: [], stop }, () =>
          hasWrongDate(snapshots)
            ? undefined
            : toRecordedSimulation(once, once.serialize(), performance.now() - startedAt),
        );
      return once;
    };
    const { result, use } = usesSnapshots
      ? simulateFromSnapshots<CheckedRecording>(seeded, simulate, {
          isRepeatedAnyway: isNewFailure,
          isGenerated: policy.isGenerated,
        })
      : { result: simulate(), use: undefined };
    let repeated: RecordedSimulation | undefined;
    const record = () => repeated ?? toRecordedSimulation(result, result.serialize(), performance.now() - startedAt);
    // Built-in nodes are repeated on the first seed only.
    if (!hasUserPrograms(seeded) || result.hung) return { result, record };
    const occurrences = countOccurrences(result);
    const onRepeated = (again: RecordedSimulation) => void (repeated = again);
    const capturesTraffic = policy.keepsRuns && Number.isFinite(occurrences);
    const divergence = repeatIfDue(seeded, result.serialize, seeded.seed, occurrences, {
      onRepeated,
      capturesTraffic,
      isHosted: isHostingEnabled(),
    });
    if (!isRestored(use)) return { result, record, divergence };
    if (repeated !== undefined) reviewSnapshots(use, divergence === undefined);
    return divergence === undefined ? { result, record } : runSeed(seeded, false);
  }

  for (let seed = first; seed < first + count && batch.stop === undefined; seed++)
    addRun(batch, scenario(seed), policy, earlier, (seeded) => runUntilDecidable(seeded, scenario, policy, runSeed));
  return batch;
}

/** The first seed of an exploration, after one run. */
export interface FirstSeed {
  /** Valid only once a repetition has given the same history. */
  batch: SeedBatchResult;
  /** Undefined if the run has hung or was refused. */
  history: Uint8Array | undefined;
  /** Checks thoroughly that the run is deterministic. Returns its result, or the reason to stop. */
  confirm(): SeedBatchResult;
}

export function runFirstSeed(
  source: ScenarioSource,
  seed: number,
  { requirements, failFast, keepsRuns }: SearchPolicy & { requirements?: CheckOverrides | undefined } = {},
  simulate: (scenario: Scenario, requirements?: CheckOverrides) => RunResult = runInSimulation,
): FirstSeed {
  const policy = searchPolicyOf(source, failFast, keepsRuns);
  const original = scenarioOfSeed(source, seed);
  let scenario = original;
  const batchOf = (run: () => SeedRun): SeedBatchResult => {
    const batch: SeedBatchResult = { first: seed, tally: createSeedTally(), orders: [] };
    addRun(batch, original, policy, createSeedTally(), () => ({ ...run(), scenario }));
    return batch;
  };
  let first: SeedRun | undefined;
  function runOnce(seeded: Scenario): SeedRun {
    const startedAt = performance.now();
    const result = simulate(seeded, requirements);
    const recorded = toRecordedSimulation(result, result.bytes!, performance.now() - startedAt);
    scenario = seeded;
    first = { result, record: () => recorded };
    return first;
  }
  const batch = batchOf(() =>
    runUntilDecidable(original, (smaller) => scenarioOfSeed(source, smaller), policy, runOnce),
  );
  const history = first?.result.hung ? undefined : first?.result.bytes;
  function confirm(): SeedBatchResult {
    if (first === undefined || history === undefined) return batch;
    const hasFinding = countEarlierOccurrences(batch.tally, createSeedTally()) === 0;
    const events = hasFinding ? undefined : countEventsToRepeat(scenario, first.result.log!.length);
    const { result, record } = first;
    let repeated: RecordedSimulation | undefined;
    const onRepeated = (again: RecordedSimulation) => void (repeated = again);
    const options = { events, onRepeated, capturesTraffic: keepsRuns && hasFinding };
    return batchOf(() => ({
      result,
      record: () => repeated ?? record(),
      divergence: repeatThoroughly(scenario, history, options),
    }));
  }
  return { batch, history, confirm };
}

interface SeedRun {
  result: RunResult;
  record(): RecordedSimulation;
  divergence?: Divergence | undefined;
}

function toRecordedSimulation(result: RunResult, history: Uint8Array, ms: number): RecordedSimulation {
  const { stepRows, broken, silent, output } = result;
  return { history, outcome: { stepRows, broken, silent, ...(output && { output }) }, seconds: ms / 1000 };
}

/** Replaces a generated run that is too hard for a checker by a smaller one. `scenario` is the one that ran last. */
function runUntilDecidable(
  scenario: Scenario,
  scenarioOf: (seed: number) => Scenario,
  policy: SearchPolicy,
  run: (scenario: Scenario) => SeedRun,
): SeedRun & { scenario: Scenario } {
  const once = run(scenario);
  const { verdict, checks, broken } = once.result;
  const isOnlyTooHard = verdict.verdict === 'unknown' && checks.some(isTooHard) && !verdict.obligations.some(isDefect);
  const mayReplace = policy.isGenerated && isOnlyTooHard && (broken ?? once.divergence) === undefined;
  const smaller = mayReplace ? findSmallerSeed(scenario.seed) : undefined;
  return smaller === undefined
    ? { ...once, scenario }
    : runUntilDecidable(scenarioOf(smaller), scenarioOf, policy, run);
}

function addRun(
  batch: SeedBatchResult,
  original: Scenario,
  policy: SearchPolicy,
  earlier: SeedTally,
  run: (scenario: Scenario) => SeedRun & { scenario: Scenario },
): void {
  const { seed } = original;
  try {
    const { scenario, result, record, divergence } = run(original);
    // A run that its seed does not reproduce is not counted, because the command for repeating it would be wrong.
    if (divergence !== undefined) {
      batch.stop = { seed, reason: 'nondeterministic', divergence: traceDivergence(scenario, divergence) };
      return;
    }
    const tally = tallySeed(result, policy);
    mergeTally(batch.tally, tally);
    if (policy.keepsRuns && !result.hung && listNewFailingSeeds(batch.tally, earlier).includes(scenario.seed))
      batch.recordings = new Map(batch.recordings).set(scenario.seed, record());
    batch.orders.push(hashDeliveryOrder(result.log!));
    batch.behaviours ??= { firstSeeds: [], level: 0 };
    const { firstSeeds } = batch.behaviours;
    const known = new Set(firstSeeds.map(([hash]) => hash));
    for (const hash of hashBehaviours(result.log!)) if (!known.has(hash)) firstSeeds.push([hash, seed]);
    batch.stop = findEarlyStop(seed, { result }) ?? findFailureStop(seed, tally, scenario.expect, policy);
  } catch (error) {
    batch.stop = findEarlyStop(seed, { error });
    if (batch.stop === undefined) throw error;
  }
}

/**
 * Returns a reason to stop if the policy is to fail fast, and the tally of one run settles the outcome: the run broke, missed
 * an expectation, or violated either an unexpected rule or all of the expected ones.
 */
export function findFailureStop(
  seed: number,
  { rules, unmet, broken, asExpected }: SeedTally,
  expect: ScenarioExpectation,
  { failFast }: SearchPolicy,
): SearchStop | undefined {
  const expected = 'fail' in expect ? expect.fail : [];
  const isFailure =
    Object.keys({ ...unmet, ...broken }).length > 0 ||
    Object.keys(rules).some((id) => asExpected > 0 || !expected.includes(ruleOfFinding(id)));
  return failFast === true && isFailure ? { seed, reason: 'failure' } : undefined;
}
