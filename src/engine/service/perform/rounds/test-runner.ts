import {
  findAnomaly,
  findHeldJob,
  listDifferingPaths,
  listUnfinishedJobs,
} from '../../../../../checkers/compare/compare-trial.js';
import { describeTrialReply } from '../../../../../checkers/compare/trial-results.js';
import {
  findWaiver,
  hasOverlap,
  nameTrialSubject,
  type TrialEvent,
  type TrialTest,
} from '../../../../history/trials.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { maskSecrets } from '../../../../support/redact.js';
import type { OperationStep } from '../../../scenario/scenario.js';
import { mayBeRateLimited, ruleOutRateLimit } from '../controls/rate-limits.js';
import { observeTrial, type Round } from '../controls/round.js';
import { addSerialRun, ensureSerialRun } from '../controls/round-serial-runs.js';
import { runPlan } from '../trial/planned-trials.js';
import type { TrialTask } from '../trial/task.js';
import type { PlannedTest, TrialPlan } from '../trial/trial-plans.js';
import { TrialError } from '../trial/trial-ports.js';
import { awaitRecovery, investigate, isFailingTrial, TRIAL_ATTEMPTS } from './follow-up.js';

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
 * A scenario that only confirms an earlier finding names that test as `first`. The test then runs before the others, several times.
 */

export type TestRunner = ReturnType<typeof createTestRunner>;

export function subjectOf(steps: readonly OperationStep[]): string {
  return nameTrialSubject(steps.map(({ operation }) => operation));
}

export function hasWaiver({ runner }: Round, subject: string): boolean {
  return findWaiver(runner.ports.run.header.spec.compare || {}, subject) !== undefined;
}

export function createTestRunner(round: Round, onTest: (name: string) => void) {
  const { runner } = round;
  const { first } = runner.ports.run.scenario.trials!;
  /** The symptoms of the findings so far, by subject. */
  const knownSymptoms = new Map<string, Set<string>>();
  /** The subjects whose two requests have overlapped in some trial. */
  const overlapped = new Set<string>();
  /** The subjects that have been checked for a rate limit. */
  const checkedForLimit = new Set<string>();
  /** The requests that fail whenever they are repeated. Repeating one therefore cannot show whether the service has recovered. */
  const unrepeatable = new Set<OperationStep>();

  /** One finding is enough if the run only confirms a finding, or if a waiver accepts all of them anyway. */
  const isFinished = (subject: string) =>
    knownSymptoms.has(subject) && (first !== undefined || hasWaiver(round, subject));

  /** Runs one trial. Returns false if it has a `problem`: its fault has missed the step, or the service has not settled. */
  function* runTrial(test: TrialTest, plan: TrialPlan): TrialTask<boolean> {
    onTest(test.name);
    const trial = yield* runPlan(runner, plan);
    const observations = [yield* observeTrial(round, trial, 'settled', test)];
    const subject = subjectOf(plan.requests);
    if (plan.requests.length > 1) {
      if (hasOverlap(trial)) overlapped.add(subject);
      yield* learnGeneratedReplies(round, observations, plan);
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
      if (isFailingTrial(round, observations) && !isUndecided)
        knownSymptoms.set(subject, new Set([...(known ?? []), ...listSymptoms(round, observations)]));
    }
    if (mayBeRateLimited(round, observations[0]) && addIfAbsent(checkedForLimit, subject))
      yield* ruleOutRateLimit(round, plan.requests);
    if (!unrepeatable.has(plan.requests[0])) yield* requireRecovery(round, test, plan);
    return trial.problem === undefined;
  }

  /** `place` says which entry of the scenario's `races` or `breaks` the tests belong to. */
  function* runTests(place: Omit<TrialTest, 'name'>, tests: readonly PlannedTest[]): TrialTask {
    // How often the test `first` runs. A race may need luck to repeat a finding. A fault does not, and may take a minute in real time.
    const repetitions = runner.pace.isRealTime && place.list === 'breaks' ? 1 : TRIAL_ATTEMPTS;
    for (const { name, plans } of moveToFront(tests, first, repetitions))
      for (const plan of plans)
        for (let attempt = 0; attempt < TRIAL_ATTEMPTS && !isFinished(subjectOf(plan.requests)); attempt++) {
          const isComplete = yield* runTrial({ ...place, name }, plan);
          if (isComplete) break;
          // The step may be missing because the previous fault left a dead connection or an empty cache, which a serial run repairs.
          yield* addSerialRun(round, plan.requests.slice(0, 1));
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

/** Puts the test that a scenario names as `first` before the others, and repeats it. A saved name has its secrets masked. */
function moveToFront(tests: readonly PlannedTest[], first: string | undefined, repetitions: number): PlannedTest[] {
  const isFirst = ({ name }: PlannedTest) => name === first || maskSecrets(name) === first;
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

/**
 * A race that differs only in its replies gets a note in the report, and is not investigated. The difference may be a generated value,
 * so this adds a second serial run of each order, which shows that.
 */
function* learnGeneratedReplies(round: Round, observations: TrialEvent[], { requests }: TrialPlan): TrialTask {
  if (isFailingTrial(round, observations)) return;
  if (findAnomaly(observations, round.serial) !== 'replies') return;
  // The serial runs of a request that follows another are all repeated anyway.
  if (requests[1].follows) return;
  for (const order of [requests, requests.toReversed()]) yield* ensureSerialRun(round, order, 2);
}

/** Ends the trials with a TrialError if the request keeps failing after its fault, unless a waiver accepts the subject's findings. */
function* requireRecovery(round: Round, test: TrialTest, plan: TrialPlan): TrialTask {
  const failed = yield* awaitRecovery(round, plan);
  if (failed === undefined || hasWaiver(round, subjectOf(plan.requests))) return;
  throw new TrialError(
    `the service did not recover from a ${test.name} within limits.patience: "${failed.operation}" still ${describeTrialReply(failed)}`,
  );
}
