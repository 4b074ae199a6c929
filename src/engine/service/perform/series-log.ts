import { studySerialRuns, type Unsteadiness } from '../../../../checkers/compare/serial-runs.js';
import { subtractStates } from '../../../../checkers/compare/states.js';
import type { TrialEvent, TrialTest } from '../../../history/trials.js';
import { getOrCreate } from '../../../support/collections.js';
import type { RunContext } from '../../run/runner/run-context.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { LoneTrace } from '../plan/plan-tests.js';
import type { TrialPace } from '../waits.js';
import type { TrialTask } from './task.js';
import type { PerformedTrial, TrialMode, TrialRunner } from './trial-runner.js';

export class UnsteadyError extends Error {
  constructor(readonly unsteadiness: Unsteadiness) {
    super('the serial runs do not repeat');
  }
}

export interface SeriesOptions extends TrialMode {
  series: number;
  pace: TrialPace;
  /** Receives for how many ns the requests were seen to cause work after their replies. */
  onMeasured(background: number): void;
  onTest(name: string): void;
}

/** Long enough to see a poll a few times, in ns. */
const MIN_IDLE_TIME = 3e9;
const ATTEMPTS_AFTER_TIMEOUT = 2;

const hasTimeout = ({ requests }: PerformedTrial) => requests.some(({ outcome }) => outcome === 'timeout');

export type SeriesLog = ReturnType<typeof createSeriesLog>;

/** Records the trials of a series, and performs its serial runs. */
export function createSeriesLog(run: RunContext, runner: TrialRunner, { series, wait, pace }: SeriesOptions) {
  const serialEvents: TrialEvent[] = [];
  const traces = new Map<string, LoneTrace[]>();
  /** For how many ns each order has been watched. */
  const watched = new Map<string, number>();
  let serial = studySerialRuns([], run.header);
  /** Retries stop at the first test, which may leave the service stuck, and at the first timeout that persists. */
  let repeatsTimeouts = pace.isRealTime;
  const keyOf = (order: readonly OperationStep[]) => order.map(runner.idOf).join();
  const tracesOf = (order: readonly OperationStep[]) => getOrCreate(traces, keyOf(order), () => []);
  const haveOtherStates = (a: TrialEvent, b: TrialEvent) =>
    subtractStates(serial.stateOf(a), serial.stateOf(b)).length > 0;

  function* look(trial: PerformedTrial, stage: TrialEvent['stage'], test?: TrialTest): TrialTask<TrialEvent> {
    const event = { ...trial, series, test, stage, changes: yield* runner.state.read() };
    run.record({ v: 'run', k: 'trial', body: JSON.stringify(event) });
    if (test !== undefined || hasTimeout(trial)) repeatsTimeouts = false;
    if (test === undefined) {
      serialEvents.push(event);
      serial = studySerialRuns(serialEvents, run.header);
    }
    return event;
  }

  /** On a busy machine, a request may time out by chance. That would look like a member that remembers earlier trials. */
  function* perform(order: readonly OperationStep[]): ReturnType<TrialRunner['runSerially']> {
    for (let left = repeatsTimeouts ? ATTEMPTS_AFTER_TIMEOUT : 0; ; left--) {
      const trial = yield* runner.runSerially(order, Math.max(MIN_IDLE_TIME, 2 * wait));
      if (left === 0 || !hasTimeout(trial)) return trial;
      runner.state.omissions.add('serial runs that timed out, and were repeated');
    }
  }

  /** Returns whether the state has changed during the further wait. */
  function* runOnce(order: readonly OperationStep[], furtherWait?: number): TrialTask<boolean> {
    const { trace, ...trial } = yield* perform(order);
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
