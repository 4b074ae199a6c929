import type { TrialEvent, TrialTest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { maskSecrets } from '../../../../support/secrets/redact.js';
import { findAnomaly, findHeldJob, listDifferingPaths, listUnfinishedJobs } from '../../compare/compare-trial.js';
import { describeTrialReply } from '../../compare/trial-results.js';
import { trialsOf } from '../../definition/trials.js';
import { findWaiver, hasOverlap, nameTrialSubject } from '../../model/trials.js';
import type { WireStep } from '../../model/wire-steps.js';
import { DEFAULT_MAX_STEPS } from '../../options.js';
import { mayBeRateLimited, ruleOutRateLimit } from '../controls/rate-limits.js';
import { observeTrial, RememberedError, type Round } from '../controls/round.js';
import { addSerialRun } from '../controls/round-serial-runs.js';
import { listShortTallies } from '../controls/tallies.js';
import { runPlan, wasSecondBlocked } from '../trial/planned-trials.js';
import type { TrialTask } from '../trial/task.js';
import { isRacePlan, isStillPlanned, listTestedSteps, type PlannedTest, type TrialPlan } from '../trial/trial-plans.js';
import { TrialError } from '../trial/trial-ports.js';
import { investigate, isFailingTrial } from './follow-up.js';
import { awaitRecovery, findLastingBlock, TRIAL_ATTEMPTS } from './recovery.js';

/**
 * Runs the tests of a round. A test is a named race or fault, such as "book held at UPDATE seats", with one trial for each of its plans.
 * The plans differ in details, such as the delay between two requests. A test's subject is what it tests, such as `book + cancel`.
 *
 * The caller creates one runner for a round. For each pair it calls `runTests` and then `forceOverlap`, and for each request that gets
 * faults it calls `runTests`. A test looks like `{name: 'crash after COMMIT', plans: [{requests: [book], fault}]}`. A plan with two
 * requests is a race. The verdicts are not returned: `observeTrial` records the state in the history, which the checker reads later.
 *
 * The checker's own rule is applied to each trial, but only to decide what to run next. A failing trial is investigated: further runs
 * and observations are recorded, which may explain the difference. That is slow. So the symptoms of each subject are remembered, and a
 * later trial that shows only those is not investigated again.
 *
 * A plan is skipped if it would nearly repeat another, or if it is minor and its subject has a finding (`isNeeded`). A test is withdrawn if
 * it keeps missing its step, and the latest serial runs lack that step too. The report lists both as not tested.
 *
 * A scenario that only confirms an earlier finding names that test as `first`. The test then runs before the others, several times.
 */

const OMITTED_AFTER_FINDING = 'some trials of requests that already have a finding (--baseline tries them)';
const OMITTED_REPETITIONS = `trials that would nearly repeat another (--max-steps ${DEFAULT_MAX_STEPS} tries them)`;

export type TestRunner = ReturnType<typeof createTestRunner>;

export function subjectOf(steps: readonly OperationStep[]): string {
  return nameTrialSubject(steps.map(({ operation }) => operation));
}

export function hasWaiver({ runner }: Round, subject: string): boolean {
  return findWaiver(runner.ports.run.header.spec.compare || {}, subject) !== undefined;
}

export function createTestRunner(round: Round, onTest: (name: string) => void) {
  const { runner } = round;
  const { first, brief } = trialsOf(runner.ports.run.scenario)!;
  /** The symptoms of the findings so far, by subject. */
  const knownSymptoms = new Map<string, Set<string>>();
  /** The subjects whose two requests have overlapped in some trial. */
  const overlapped = new Set<string>();
  /** The subjects that have been checked for a rate limit. */
  const checkedForLimit = new Set<string>();
  /** The requests that fail whenever they are repeated. Repeating one therefore cannot show whether the service has recovered. */
  const unrepeatable = new Set<OperationStep>();
  /** The subjects whose requests may meet a conflict even if they are sent one at a time. */
  const regularlyBlocked = new Set<string>();

  /** The subjects with a finding in the stored data, and not only in the replies. */
  const withWrongData = new Set<string>();

  /** One finding is enough if the run only confirms a finding, or if a waiver accepts all of them anyway. */
  const isFinished = (subject: string) =>
    knownSymptoms.has(subject) && (first !== undefined || hasWaiver(round, subject));

  /** The ends of the transactions that have blocked the other request. Their locks last, so they are held again only at their end. */
  const blocking = new Set<WireStep>();

  function isNeeded(name: string, plan: TrialPlan): boolean {
    const { isMinor, isRedundant, transactionEnd } = plan;
    const subject = subjectOf(listTestedSteps(plan));
    // The report should show the worse harm, so the test to confirm is repeated while only its replies have been wrong.
    if (isNamed(name, first)) return !withWrongData.has(subject);
    if (isFinished(subject)) return false;
    const isRepetition = isRedundant || (transactionEnd !== undefined && blocking.has(transactionEnd));
    const isAfterFinding = brief && isMinor && knownSymptoms.has(subject);
    if (isRepetition || isAfterFinding)
      runner.state.omissions.add(isRepetition ? OMITTED_REPETITIONS : OMITTED_AFTER_FINDING);
    return !isRepetition && !isAfterFinding;
  }

  /** Runs one trial. Returns false if it has a `problem`: its fault has missed the step, or the service has not settled. */
  function* runTrial(test: TrialTest, plan: TrialPlan): TrialTask<boolean> {
    onTest(test.name);
    const trial = yield* runPlan(runner, plan);
    if (plan.transactionEnd && wasSecondBlocked(runner, plan)) blocking.add(plan.transactionEnd);
    const observations = [yield* observeTrial(round, trial, 'settled', test)];
    const subject = subjectOf(listTestedSteps(plan));
    if (isRacePlan(plan)) {
      if (hasOverlap(trial)) overlapped.add(subject);
      yield* ruleOutShortTallies(round, observations[0], plan);
    }
    const known = knownSymptoms.get(subject);
    const isKnown = () => known !== undefined && listSymptoms(round, observations).every((one) => known.has(one));
    const hasUnfinishedJob = listUnfinishedJobs(observations[0], round.serial).length > 0;
    const needsInvestigation = isFailingTrial(round, observations) ? !isKnown() : hasUnfinishedJob;
    if (trial.problem === undefined && needsInvestigation) {
      // This may add observations or serial runs, after which the trial no longer fails.
      yield* investigate(round, trial, observations, plan);
      // If a job still awaits redelivery after all of the patience, the trial has no verdict. Its symptoms are then not remembered,
      // because they would hide a later finding in the same data.
      const isUndecided = !runner.pace.isHurried && findHeldJob(observations, round.serial) !== undefined;
      if (isFailingTrial(round, observations) && !isUndecided) {
        knownSymptoms.set(subject, new Set([...(known ?? []), ...listSymptoms(round, observations)]));
        if (listDifferingPaths(observations, round.serial).length > 0) withWrongData.add(subject);
      }
    }
    if (mayBeRateLimited(round, observations[0]) && addIfAbsent(checkedForLimit, subject))
      yield* ruleOutRateLimit(round, plan.requests);
    if (!unrepeatable.has(plan.requests[0])) yield* requireRecovery(round, test, plan, regularlyBlocked);
    return trial.problem === undefined;
  }

  /** `place` says which entry of the scenario's `races` or `breaks` the tests belong to. `planTests` reads the serial runs so far. */
  function* runTests(place: Omit<TrialTest, 'name'>, planTests: () => readonly PlannedTest[]): TrialTask {
    // How often the test `first` runs. A race may need luck to repeat a finding. A fault does not, and may take a minute in real time.
    const repetitions = runner.pace.isRealTime && (place.list === 'breaks' || place.isEarlyFault) ? 1 : TRIAL_ATTEMPTS;
    for (const { name, plans } of moveToFront(planTests(), first, repetitions))
      for (const plan of plans) yield* runUntilComplete({ ...place, name }, plan, planTests);
  }

  function* runUntilComplete(test: TrialTest, plan: TrialPlan, planTests: () => readonly PlannedTest[]): TrialTask {
    for (let attempt = 1; attempt <= TRIAL_ATTEMPTS && isNeeded(test.name, plan); attempt++) {
      if (yield* runTrial(test, plan)) return;
      // The step may be missing because the previous fault left a dead connection or an empty cache, which a serial run repairs.
      yield* addSerialRun(round, plan.requests.slice(0, 1));
      // Or a timer has sent the step in the first serial runs, by chance.
      if (attempt < TRIAL_ATTEMPTS || isStillPlanned(test.name, plan, planTests())) continue;
      round.withdrawn.push(test);
      runner.state.omissions.add(`the trial "${test.name}", because not every serial run had its step`);
    }
  }

  /**
   * If no race of a pair has overlapped, this races it again, and holds the first request until the second is sent. A fast service may
   * answer one request while the other still opens its connection, or waits for a CPU.
   */
  function* forceOverlap(test: TrialTest, requests: OperationStep[]): TrialTask {
    const subject = subjectOf(requests);
    for (let attempt = 0; attempt < TRIAL_ATTEMPTS && !overlapped.has(subject) && !isFinished(subject); attempt++)
      yield* runTrial(test, { requests, awaitsSecond: true });
  }

  function skipRecoveryOf(step: OperationStep): void {
    unrepeatable.add(step);
  }

  return { runTests, forceOverlap, isFinished, skipRecoveryOf };
}

/** A saved name has its secrets masked. */
const isNamed = (name: string, saved: string | undefined) => name === saved || maskSecrets(name) === saved;

/** Puts the test that a scenario names as `first` before the others, and repeats it. */
function moveToFront(tests: readonly PlannedTest[], first: string | undefined, repetitions: number): PlannedTest[] {
  const isFirst = ({ name }: PlannedTest) => isNamed(name, first);
  const repeated = tests.filter(isFirst).flatMap((test) => Array<PlannedTest>(repetitions).fill(test));
  return [...repeated, ...tests.filter((test) => !isFirst(test))];
}

/**
 * Returns the rule that a failing trial violates, and the tables or columns that differ, such as `['not-atomic', 'seats.free']`. That its
 * requests differ is a symptom too, because a report prefers such a trial, and can show only one that was investigated.
 */
function listSymptoms({ serial }: Round, observations: TrialEvent[]): string[] {
  const [a, b = a] = observations[0].requests;
  const requests = a.id === b.id ? [] : ['different requests'];
  return [findAnomaly(observations, serial)!, ...listDifferingPaths(observations, serial), ...requests];
}

/** Throws RememberedError if a race may have lost an update of a number in a member's memory. */
function* ruleOutShortTallies(round: Round, race: TrialEvent, { requests }: TrialPlan): TrialTask {
  const listShort = () => listShortTallies(round.runner.crossTrial, round.serial, race);
  if (round.usesFreshMembers || listShort().length === 0) return;
  // The earlier serial runs may have come before the tally was known, or after a request that has advanced it without an observation.
  for (const order of [requests, requests.toReversed()]) if (!order[0].follows) yield* addSerialRun(round, order);
  if (listShort().length > 0) throw new RememberedError({ paths: listShort() });
}

/** Ends the trials with a TrialError if the request keeps failing after its trial, unless a waiver accepts the subject's findings. */
function* requireRecovery(round: Round, test: TrialTest, plan: TrialPlan, regularlyBlocked: Set<string>): TrialTask {
  const subject = subjectOf(listTestedSteps(plan));
  const failed =
    (yield* awaitRecovery(round, plan)) ??
    (regularlyBlocked.has(subject) ? undefined : yield* findLastingBlock(round, plan));
  if (failed === 'regular') return void regularlyBlocked.add(subject);
  if (failed === undefined || hasWaiver(round, subject)) return;
  const trial = isRacePlan(plan) ? `the race "${subject}: ${test.name}"` : `a ${test.name}`;
  throw new TrialError(
    `the service did not recover from ${trial} within limits.patience: "${failed.operation}" still ${describeTrialReply(failed)}`,
  );
}
