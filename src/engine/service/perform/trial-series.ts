import { findAnomaly, hasLeasedJob, listDifferingPaths } from '../../../../checkers/compare/compare-trial.js';
import { isAcknowledged } from '../../../../checkers/compare/serial-runs.js';
import { describeTrialReply } from '../../../../checkers/compare/trial-results.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import { revisionOf } from '../../../history/revisions.js';
import { findWaiver, hasOverlap, nameTrialSubject, type TrialTest } from '../../../history/trials.js';
import { isUpdateIn } from '../../../history/updates.js';
import { groupByKey } from '../../../support/collections.js';
import { maskSecrets } from '../../../support/redact.js';
import type { RunContext } from '../../run/runner/run-context.js';
import type { OperationStep } from '../../scenario/scenario.js';
import { omitTimerWork, PROMPT_WORK } from '../model/timer-work.js';
import { createFollowUp, TRIAL_ATTEMPTS } from './follow-up.js';
import { createSeriesLog, type SeriesOptions } from './series-log.js';
import { TrialError } from './service-state.js';
import type { TrialTask } from './task.js';
import {
  type PlannedTest,
  planBreaks,
  planRace,
  type StudiedRequest,
  studyRequest,
  type TrialPlan,
} from './trial-plans.js';
import type { TrialRunner } from './trial-runner.js';

/**
 * One pass over a scenario's trials: the serial runs, the tests, and serial runs again, which show that the service still works.
 * It applies the checker's own rule as it goes, but only to decide what to run next.
 */

/** Returns whether any request has changed the state. Throws UnsteadyError or TrialError. */
export function* runSeries(run: RunContext, runner: TrialRunner, options: SeriesOptions): TrialTask<boolean> {
  const { races, breaks, reads, first } = run.scenario.trials!;
  const settings = run.header.spec.compare || {};
  const log = createSeriesLog(run, runner, options);
  const { isFailing, investigate, warmUp, canWarmUp } = createFollowUp(runner, log, options, settings.strict);
  const unrepeatable = new Set<OperationStep>();
  /** The rules that the findings of each subject violate, and the data in which they differ. */
  const found = new Map<string, Set<string>>();
  /** The subjects whose requests have overlapped. */
  const raced = new Set<string>();
  const subjectOf = (steps: readonly OperationStep[]) => nameTrialSubject(steps.map(({ operation }) => operation));
  const isOver = (subject: string) =>
    found.has(subject) && (first !== undefined || findWaiver(settings, subject) !== undefined);

  /** Returns whether the trial has reached its step. */
  function* runTrial(test: TrialTest, plan: TrialPlan): TrialTask<boolean> {
    options.onTest(test.name);
    const trial = yield* runner.runPlan(plan);
    const looks = [yield* log.look(trial, 'settled', test)];
    const subject = subjectOf(plan.requests);
    const isRace = plan.requests.length > 1;
    if (isRace && hasOverlap(trial)) raced.add(subject);
    // It takes two serial runs to see that a value in a reply is generated, and a mere note is not investigated.
    if (
      revisionOf(run.scenario).widerTrials &&
      isRace &&
      !isFailing(looks) &&
      findAnomaly(looks, log.serial()) === 'replies'
    )
      for (const order of [plan.requests, plan.requests.toReversed()]) yield* log.ensure(order, 2);
    const listSymptoms = () => [findAnomaly(looks, log.serial())!, ...listDifferingPaths(looks, log.serial())];
    const isKnown = () => found.has(subject) && listSymptoms().every((one) => found.get(subject)!.has(one));
    if (trial.problem === undefined && isFailing(looks) && !isKnown()) {
      yield* investigate(trial, looks, plan);
      // An undecided trial must not hide a later finding in the same data.
      const isUndecided = !options.pace.isHurried && hasLeasedJob(looks, log.serial());
      if (isFailing(looks) && !isUndecided)
        found.set(subject, new Set([...(found.get(subject) ?? []), ...listSymptoms()]));
    }
    const failed = unrepeatable.has(plan.requests[0]) ? undefined : yield* warmUp(plan.requests);
    if (failed !== undefined && findWaiver(settings, subject) === undefined)
      throw new TrialError(
        `the service did not recover from a ${test.name} within limits.patience: "${failed.operation}" still ${describeTrialReply(failed)}`,
      );
    return trial.problem === undefined;
  }

  function* runTests(place: Omit<TrialTest, 'name'>, tests: readonly PlannedTest[]): TrialTask {
    const isFirst = ({ name }: PlannedTest) => name === first || maskSecrets(name) === first;
    // A race may need luck. A fault does not, and may take a real minute.
    const attempts = options.pace.isRealTime && place.list === 'breaks' ? 1 : TRIAL_ATTEMPTS;
    const kept = tests.flatMap((test) => (isFirst(test) ? Array<PlannedTest>(attempts).fill(test) : []));
    for (const { name, plans } of [...kept, ...tests.filter((test) => !isFirst(test))])
      for (const plan of plans)
        for (let attempt = 0; attempt < TRIAL_ATTEMPTS && !isOver(subjectOf(plan.requests)); attempt++) {
          if (yield* runTrial({ ...place, name }, plan)) break;
          yield* log.runOnce(plan.requests.slice(0, 1));
        }
  }

  /** A fast service may have answered one request while the other still opened its connection, or waited for a CPU. */
  function* forceOverlap(test: TrialTest, requests: OperationStep[]): TrialTask {
    const subject = subjectOf(requests);
    for (let attempt = 0; attempt < TRIAL_ATTEMPTS && !raced.has(subject) && !isOver(subject); attempt++)
      yield* runTrial(test, { requests, awaitsSecond: true });
  }

  /** Serial runs do not distinguish members. If one lacks the login of `given`, they would agree with a race that never happened. */
  function* requireSession(step: OperationStep): TrialTask {
    const [request] = (yield* runner.runSerially([step])).requests;
    if (request.outcome !== 'acknowledged' && findWaiver(settings, subjectOf([step, step])) === undefined)
      throw new TrialError(
        `"${step.operation}" succeeds at one member, but at ${step.at} it ${describeTrialReply(request)}. If it needs a login, all members must share their sessions. An adapter must get the token as an argument, as in {from: login.token}, because in real time its variables are separate for each member`,
      );
  }

  const updates = [...races.flat(), ...breaks];
  // The requests take turns, so that what one leaves in a member's memory shows in another's second run.
  for (const count of [1, 2])
    for (const order of [[], ...[...reads, ...updates].map((step) => [step])]) yield* log.ensure(order, count);
  const isRead = ({ operation }: OperationStep) => !isUpdateIn(run.header.spec, { do: operation });
  for (const step of revisionOf(run.scenario).widerTrials ? [...reads, ...updates].filter(isRead) : []) {
    // What only the first of two reads writes is data. See bookkeeping.ts.
    if (log.find([step])[0].changes.some(({ kind }) => kind !== 'answer')) yield* log.ensure([step, step], 1);
    // An update may have emptied a cache in memory before each run so far. A step that fills it cannot be reached at will.
    for (const count of updates.includes(step) && !options.restarts ? [3, 4] : []) yield* log.ensure([step], count);
  }
  function study(step: OperationStep): StudiedRequest {
    const { timers } = options.ledger;
    const traces = log.tracesOf([step]).map((trace) => (timers ? omitTimerWork(trace, timers.trace) : trace));
    return studyRequest(step, traces, log.tracesOf([])[0], run.scenario);
  }
  // With such a wait, a slow timer can fire in each serial run of a request, and pass for one of its steps.
  const hasLateStep = (step: OperationStep) =>
    study(step).steps.some(({ afterReplyMs }) => 1e6 * afterReplyMs > PROMPT_WORK);
  if (options.wait >= options.pace.timerProne && updates.some(hasLateStep)) yield* log.watchTimers();
  if (options.pace.isHurried) options.onMeasured(1e6 * Math.max(...updates.map((step) => study(step).backgroundMs)));
  const omit = (text: string) => void runner.state.omissions.add(text);
  const hasEffect = (step: OperationStep) => log.find([step]).some(log.serial().hasEffect);
  for (const [index, pair] of races.entries()) {
    if (!pair.some(hasEffect) || isOver(subjectOf(pair))) continue;
    const [a, b] = pair;
    if (run.scenario.given?.length && a.at !== b.at && runner.idOf(a) === runner.idOf(b)) yield* requireSession(b);
    for (const order of [pair, pair.toReversed()]) yield* log.ensure(order, 1);
    const tests = planRace(study(a), study(b), run.scenario, omit);
    yield* runTests({ list: 'races', index }, tests);
    if (revisionOf(run.scenario).forcedOverlaps)
      yield* forceOverlap({ list: 'races', index, name: tests[0].name }, pair);
  }
  for (const step of breaks.filter(hasEffect)) {
    const studied = study(step);
    if (!(yield* canWarmUp(step))) {
      unrepeatable.add(step);
      omit(`whether the service recovers from a fault in ${step.operation}, which fails whenever it is repeated`);
    }
    // The first request may take the last unit of something, which would make its client's retry harmless.
    const isFirst = step === breaks.find((one) => one.operation === step.operation && hasEffect(one));
    const steps = studied.steps.filter(({ exchange }) => isFirst || exchange.from === ADAPTER_NAME);
    if (steps.length < studied.steps.length) omit('faults at the inner steps of an operation with further arguments');
    yield* runTests(
      { list: 'breaks', index: breaks.indexOf(step) },
      planBreaks({ ...studied, steps }, run.scenario, omit),
    );
  }
  const everSucceeds = (step: OperationStep, pair: OperationStep[]) =>
    [[step], pair, pair.toReversed()]
      .flatMap(log.find)
      .some(({ requests }) => requests.some((one) => one.id === runner.idOf(step) && isAcknowledged(one)));
  for (const [subject, pairs] of groupByKey(races, subjectOf)) {
    const refused = pairs.map((pair) => pair.find((step) => !everSucceeds(step, pair)));
    if (!pairs.flat().some(hasEffect)) omit(`${subject} in a state in which neither changes anything`);
    else if (refused.every((step) => step !== undefined))
      omit(`${subject} in a state in which ${refused[0].operation} is always refused`);
  }
  const byOperation = new Map(updates.filter(hasEffect).map((step) => [step.operation, step]));
  for (const step of byOperation.values()) yield* log.runOnce([step]);
  return byOperation.size > 0;
}
