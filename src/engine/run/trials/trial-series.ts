import {
  findAnomaly,
  isFailingAnomaly,
  listAllowedOrders,
  listDifferingTables,
} from '../../../../checkers/compare/compare-trial.js';
import { isAcknowledged, studySerialRuns, type Unsteadiness } from '../../../../checkers/compare/serial-runs.js';
import { subtractStates } from '../../../../checkers/compare/states.js';
import { describeTrialReply } from '../../../../checkers/compare/trial-results.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import {
  findWaiver,
  nameTrialSubject,
  type TrialEvent,
  type TrialRequest,
  type TrialTest,
} from '../../../history/trials.js';
import { getOrCreate, groupByKey } from '../../../support/collections.js';
import { maskSecrets } from '../../../support/redact.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { RunContext } from '../runner/run-context.js';
import { type LoneTrace, type PlannedTest, planBreaks, planRace, studyRequest, type TrialPlan } from './plan-tests.js';
import { TrialError } from './service-state.js';
import type { TrialTask } from './task.js';
import type { PerformedTrial, TrialMode, TrialRunner } from './trial-runner.js';

/**
 * One pass over a scenario's trials: the serial runs, the tests, and serial runs again, which show that the service still works.
 * It applies the checker's own rule as it goes, but only to decide what to run next. A trial that differs is watched for all of
 * the patience, and its serial runs are repeated with a long wait, so that neither impatience nor chance accuses the service.
 */

export class UnsteadyError extends Error {
  constructor(readonly unsteadiness: Unsteadiness) {
    super('the serial runs do not repeat');
  }
}

export interface SeriesOptions extends TrialMode {
  series: number;
  /** In ns. */
  patience: number;
  longWait: number;
  onTest(name: string): void;
}

/** Long enough to see a poll a few times, in ns. */
const MIN_IDLE_TIME = 3e9;
/** By how many ns a race with a hold may outlast a serial run. */
const RACE_LEAD = 3e9;
/** A background poll can make a fault miss its step, so a trial is retried. */
const ATTEMPTS = 3;

/** Returns whether any request has changed the state. Throws UnsteadyError or TrialError. */
export function* runSeries(run: RunContext, runner: TrialRunner, options: SeriesOptions): TrialTask<boolean> {
  const { races, breaks, reads, first } = run.scenario.trials!;
  const settings = run.header.spec.compare || {};
  const log = createSeriesLog(run, runner, options);
  /** The tables in which the findings of each subject differ. */
  const found = new Map<string, Set<string>>();
  const subjectOf = (steps: readonly OperationStep[]) => nameTrialSubject(steps.map(({ operation }) => operation));
  const isFailing = (looks: TrialEvent[]) => isFailingAnomaly(findAnomaly(looks, log.serial()), settings.strict);
  const isOver = (subject: string) =>
    found.has(subject) && (first !== undefined || options.restarts || findWaiver(settings, subject) !== undefined);

  function* investigate(trial: PerformedTrial, looks: TrialEvent[], steps: readonly OperationStep[]): TrialTask {
    const [{ test }] = looks;
    const limit = steps.length > 1 ? options.longWait : options.patience;
    let [waited, changedAfter] = [0, 0];
    while (waited < limit && isFailing(looks)) {
      const wait = Math.min(Math.max(1e9, waited), limit - waited);
      waited += wait;
      looks.push(yield* log.look({ ...trial, problem: yield* runner.settle(wait) }, 'late', test));
      if (log.haveOtherStates(looks.at(-1)!, looks.at(-2)!)) changedAfter = waited;
    }
    if (isFailing(looks) && steps.length === 1 && !isAcknowledged(trial.requests[0])) {
      yield* runner.send(steps[0]);
      yield* runner.settle();
      looks.push(yield* log.look(trial, 'resent', test));
    }
    if (isFailing(looks)) yield* warmUp(steps);
    // A job can be cancelled only until a worker takes it, and a poll may come between any two requests.
    const areDistinct = new Set(steps.map(({ operation }) => operation)).size > 1;
    for (let attempt = 0; attempt < ATTEMPTS && areDistinct; attempt++)
      for (const order of [steps, steps.toReversed()])
        if (findAnomaly(looks, log.serial()) === 'both-succeeded')
          yield* log.look(yield* runner.runBackToBack(order), 'back-to-back');
    // A restart may do at once what a timer does late. A race has no such lead, and waiting would age the tokens of `given`.
    const leastWait = steps.length > 1 ? options.wait + RACE_LEAD : options.longWait;
    for (const order of listAllowedOrders(trial.requests)) {
      const own = order.map((request) => steps[trial.requests.indexOf(request)]);
      if (isFailing(looks)) yield* log.runPatiently(own, Math.max(leastWait, changedAfter));
    }
  }

  /**
   * The first request after a fault may meet a dead connection or a cold cache, so nothing is learned from it. Returns the last
   * request if the service still fails when the patience is over. A refusal may only mean that a session was lost.
   */
  function* warmUp(steps: readonly OperationStep[]): TrialTask<TrialRequest | undefined> {
    if (steps.length > 1 || options.restarts) return undefined;
    for (let [attempt, waited] = [1, 0]; ; attempt++) {
      const [request] = (yield* runner.runSerially(steps)).requests;
      if (isAcknowledged(request)) return undefined;
      if (attempt < ATTEMPTS) continue;
      if (request.outcome !== 'error' && request.outcome !== 'timeout') return undefined;
      if (waited >= options.patience) return request;
      const wait = Math.max(1e9, waited);
      waited += wait;
      yield* runner.settle(wait);
    }
  }

  /** Returns whether the trial has reached its step. */
  function* runTrial(test: TrialTest, plan: TrialPlan): TrialTask<boolean> {
    options.onTest(test.name);
    const trial = yield* runner.runPlan(plan);
    const looks = [yield* log.look(trial, 'settled', test)];
    const subject = subjectOf(plan.requests);
    const listTables = () => listDifferingTables(looks, log.serial());
    const isKnown = () => found.has(subject) && listTables().every((table) => found.get(subject)!.has(table));
    if (trial.problem === undefined && isFailing(looks) && !isKnown()) {
      yield* investigate(trial, looks, plan.requests);
      if (isFailing(looks)) found.set(subject, new Set([...(found.get(subject) ?? []), ...listTables()]));
    }
    const failed = yield* warmUp(plan.requests);
    // Fresh members would hide that.
    if (failed !== undefined && findWaiver(settings, subject) === undefined)
      throw new TrialError(
        `the service did not recover from a ${test.name} within limits.patience: "${failed.operation}" still ${describeTrialReply(failed)}`,
      );
    return trial.problem === undefined;
  }

  function* runTests(place: Omit<TrialTest, 'name'>, tests: readonly PlannedTest[]): TrialTask {
    const isFirst = ({ name }: PlannedTest) => name === first || maskSecrets(name) === first;
    const kept = tests.flatMap((test) => (isFirst(test) ? Array<PlannedTest>(ATTEMPTS).fill(test) : []));
    for (const { name, plans } of [...kept, ...tests.filter((test) => !isFirst(test))])
      for (const plan of plans)
        for (let attempt = 0; attempt < ATTEMPTS && !isOver(subjectOf(plan.requests)); attempt++) {
          if (yield* runTrial({ ...place, name }, plan)) break;
          yield* log.runOnce(plan.requests.slice(0, 1));
        }
  }

  const updates = [...races.flat(), ...breaks];
  // The requests take turns, so that what one leaves in a member's memory shows in another's second run.
  for (const count of [1, 2])
    for (const order of [[], ...[...reads, ...updates].map((step) => [step])]) yield* log.ensure(order, count);
  const study = (step: OperationStep) => studyRequest(step, log.tracesOf([step]), log.tracesOf([])[0], run.scenario);
  const omit = (text: string) => void runner.state.omissions.add(text);
  const hasEffect = (step: OperationStep) => log.find([step]).some(log.serial().hasEffect);
  for (const [index, pair] of races.entries()) {
    if (!pair.some(hasEffect) || isOver(subjectOf(pair))) continue;
    for (const order of [pair, pair.toReversed()]) yield* log.ensure(order, 1);
    yield* runTests({ list: 'races', index }, planRace(study(pair[0]), study(pair[1]), run.scenario, omit));
  }
  for (const step of breaks.filter(hasEffect)) {
    const studied = study(step);
    // The first request may take the last unit of something, which would make its client's retry harmless.
    const isFirst = step === breaks.find((one) => one.operation === step.operation && hasEffect(one));
    const steps = studied.steps.filter(({ exchange }) => isFirst || exchange.from === ADAPTER_NAME);
    yield* runTests(
      { list: 'breaks', index: breaks.indexOf(step) },
      planBreaks({ ...studied, steps }, run.scenario, omit),
    );
  }
  for (const [subject, pairs] of groupByKey(races, subjectOf))
    if (!pairs.flat().some(hasEffect)) omit(`${subject} in a state in which neither changes anything`);
  const byOperation = new Map(updates.filter(hasEffect).map((step) => [step.operation, step]));
  for (const step of byOperation.values()) yield* log.runOnce([step]);
  return byOperation.size > 0;
}

/** Records the trials of a series, and performs its serial runs. */
function createSeriesLog(run: RunContext, runner: TrialRunner, { series, wait }: SeriesOptions) {
  const serialEvents: TrialEvent[] = [];
  const traces = new Map<string, LoneTrace[]>();
  /** For how many ns each order has been watched. */
  const watched = new Map<string, number>();
  let serial = studySerialRuns([], run.header);
  const keyOf = (order: readonly OperationStep[]) => order.map(runner.idOf).join();
  const tracesOf = (order: readonly OperationStep[]) => getOrCreate(traces, keyOf(order), () => []);
  const haveOtherStates = (a: TrialEvent, b: TrialEvent) =>
    subtractStates(serial.stateOf(a), serial.stateOf(b)).length > 0;

  function* look(trial: PerformedTrial, stage: TrialEvent['stage'], test?: TrialTest): TrialTask<TrialEvent> {
    const event = { ...trial, series, test, stage, changes: yield* runner.state.read() };
    run.record({ v: 'run', k: 'trial', body: JSON.stringify(event) });
    if (test === undefined) {
      serialEvents.push(event);
      serial = studySerialRuns(serialEvents, run.header);
    }
    return event;
  }

  /** Returns whether the state has changed during the further wait. */
  function* runOnce(order: readonly OperationStep[], furtherWait?: number): TrialTask<boolean> {
    const { trace, ...trial } = yield* runner.runSerially(order, Math.max(MIN_IDLE_TIME, 2 * wait));
    const count = tracesOf(order).push(trace);
    const settled = yield* look(trial, 'settled');
    if (furtherWait !== undefined) yield* runner.settle(furtherWait);
    const late = furtherWait === undefined ? settled : yield* look(trial, 'late');
    // It takes three runs to distinguish a short random value from a counter.
    if (serial.unsteady && count === 2) yield* runOnce(order);
    if (serial.unsteady) throw new UnsteadyError(serial.unsteady);
    return haveOtherStates(settled, late);
  }

  return {
    look,
    runOnce,
    tracesOf,
    haveOtherStates,
    serial: () => serial,
    find: (order: readonly OperationStep[]) => serial.find(order.map((step) => ({ id: runner.idOf(step) }))),
    *ensure(order: readonly OperationStep[], count: number): TrialTask {
      const isQuietIdle = order.length === 0 && serial.find([])[0]?.changes.length === 0;
      if (tracesOf(order).length < count && !isQuietIdle) yield* runOnce(order);
    },
    /** If something changes late, it takes a second run to learn what varies in it, and an idle one to see whether it is bookkeeping. */
    *runPatiently(order: readonly OperationStep[], furtherWait: number): TrialTask {
      const isWatched = (watched.get(keyOf(order)) ?? 0) >= furtherWait;
      if (!isWatched) watched.set(keyOf(order), furtherWait);
      if (yield* runOnce(order, isWatched ? undefined : furtherWait))
        for (const again of [order, []]) yield* runOnce(again, furtherWait);
    },
  };
}
