import { mayDifferInDuration } from '../../../../checkers/compare/durations.js';
import { isAcknowledged, studySerialRuns, type Unsteadiness } from '../../../../checkers/compare/serial-runs.js';
import { subtractStates } from '../../../../checkers/compare/states.js';
import { findReportedError } from '../../../history/error-table.js';
import { revisionOf } from '../../../history/revisions.js';
import type { TrialEvent, TrialRequest, TrialTest } from '../../../history/trials.js';
import { addIfAbsent, getOrCreate } from '../../../support/collections.js';
import type { RunContext } from '../../run/runner/run-context.js';
import type { OperationStep } from '../../scenario/scenario.js';
import { limitTimerWatch, type TrialPace } from '../waits.js';
import type { RecordedSerialRun, TrialLedger } from './ledger.js';
import { blameMovedCounters } from './moved-counters.js';
import type { TrialTask } from './task.js';
import type { LoneTrace } from './trial-plans.js';
import type { PerformedTrial, TrialMode, TrialRunner } from './trial-runner.js';

export class UnsteadyError extends Error {
  constructor(readonly unsteadiness: Unsteadiness) {
    super('the serial runs do not repeat');
  }
}

export interface SeriesOptions extends TrialMode {
  series: number;
  pace: TrialPace;
  ledger: TrialLedger;
  isWatchedElsewhere?: boolean | undefined;
  /** Receives for how many ns the requests were seen to cause work after their replies. */
  onMeasured(background: number): void;
  onTest(name: string): void;
}

const ATTEMPTS_AFTER_TIMEOUT = 2;

const hasTimeout = ({ requests }: PerformedTrial) => requests.some(({ outcome }) => outcome === 'timeout');

export type SeriesLog = ReturnType<typeof createSeriesLog>;

/** Records the trials of a series, and performs its serial runs. */
export function createSeriesLog(
  run: RunContext,
  runner: TrialRunner,
  { series, wait, restarts, pace, ledger }: SeriesOptions,
) {
  const serialEvents: TrialEvent[] = [];
  const traces = new Map<string, LoneTrace[]>();
  /** For how many ns each order has been watched. */
  const watched = new Map<string, number>();
  const slowed = new Set<number>();
  const { widerTrials } = revisionOf(run.scenario);
  const idleTime = Math.max(pace.idle, 2 * wait);
  let serial = studySerialRuns([], run.header);
  /** Retries stop at the first test, which may leave the service stuck, and at the first timeout that persists. */
  let repeatsTimeouts = pace.isRealTime;
  let lastRow = 0;
  const keyOf = (order: readonly OperationStep[]) => order.map(runner.idOf).join();
  const tracesOf = (order: readonly OperationStep[]) => getOrCreate(traces, keyOf(order), () => []);
  const haveOtherStates = (a: TrialEvent, b: TrialEvent) =>
    subtractStates(serial.stateOf(a), serial.stateOf(b)).length > 0;

  function study(event: TrialEvent): void {
    serialEvents.push(event);
    serial = studySerialRuns(serialEvents, run.header);
  }

  function record(event: TrialEvent): TrialEvent {
    lastRow = run.record({ v: 'run', k: 'trial', body: JSON.stringify(event) });
    if (event.test !== undefined || hasTimeout(event)) repeatsTimeouts = false;
    if (event.test === undefined) study(event);
    return event;
  }

  function* look(trial: PerformedTrial, stage: TrialEvent['stage'], test?: TrialTest): TrialTask<TrialEvent> {
    const changes = yield* runner.state.read();
    if (!widerTrials) return record({ ...trial, clock: undefined, series, test, stage, changes });
    const requests = trial.requests.map((request) =>
      isRefusalInBody(request) ? { ...request, outcome: 'refused' as const } : request,
    );
    const givenColumns = test === undefined && requests.length === 1 ? runner.findGivenColumns(changes) : [];
    const clock: TrialEvent['clock'] = [trial.clock![0], runner.readClock()];
    return record({
      ...trial,
      requests,
      series,
      test,
      stage,
      changes,
      clock,
      ...(givenColumns.length > 0 && { givenColumns }),
    });
  }

  /** GraphQL and JSON-RPC refuse under status 200. An error that the request also has alone may be a mere warning. */
  function isRefusalInBody(request: TrialRequest): boolean {
    const hasError = ({ reply }: TrialRequest) => findReportedError(reply) !== undefined;
    const [alone] = serial.find([request]);
    return isAcknowledged(request) && hasError(request) && alone !== undefined && !hasError(alone.requests[0]);
  }

  /** On a busy machine, a request may time out by chance. That would look like a member that remembers earlier trials. */
  function* perform(order: readonly OperationStep[]): TrialTask<RecordedSerialRun> {
    for (let left = repeatsTimeouts ? ATTEMPTS_AFTER_TIMEOUT : 0; ; left--) {
      const { trace, ...trial } = yield* runner.runSerially(order, idleTime);
      if (left === 0 || !hasTimeout(trial))
        return { event: yield* look(trial, 'settled'), trace, rows: [trial.since, lastRow + 1] };
      runner.state.omissions.add('serial runs that timed out, and were repeated');
    }
  }

  /** Takes the order's next run from an earlier scenario with the same state, or else performs it for the later ones too. */
  function* performOnce(order: readonly OperationStep[]): TrialTask<RecordedSerialRun> {
    const key = order.length > 0 ? keyOf(order) : `idle for ${Math.ceil(idleTime / pace.idle)}`;
    const listKnown = () =>
      series === 1 && !restarts && ledger.saved ? getOrCreate(ledger.saved.serialRuns, key, () => []) : [];
    const place = tracesOf(order).length;
    const known = listKnown()[place];
    if (known !== undefined) study(known.event);
    const one = known ?? (yield* perform(order));
    if (known === undefined && place === 0 && widerTrials)
      yield* blameMovedCounters(order, { ...one.event, trace: one.trace }, runner, ledger);
    if (listKnown().length === place && !hasTimeout(one.event)) listKnown().push(one);
    ledger.used.push(one);
    return one;
  }

  /** Returns whether the state has changed during the further wait. */
  function* runOnce(order: readonly OperationStep[], furtherWait?: number, obtain = perform): TrialTask<boolean> {
    const { event: settled, trace } = yield* obtain(order);
    const count = tracesOf(order).push(trace);
    if (furtherWait !== undefined) yield* runner.settle(furtherWait);
    const late = furtherWait === undefined ? settled : yield* look(settled, 'late');
    // It takes three runs to distinguish a short random value from a counter.
    if (serial.unsteady && count === 2) yield* runOnce(order, undefined, obtain);
    if (mayDifferInDuration(serial.unsteady?.rows ?? [])) for (const step of order) yield* runSlowed(step);
    if (serial.unsteady) yield* watchTimers(serial.unsteady.paths);
    if (serial.unsteady) throw new UnsteadyError(serial.unsteady);
    return haveOtherStates(settled, late);
  }

  /** See durations.ts. It is done only once for each request. */
  function* runSlowed(step: OperationStep): TrialTask {
    const [{ exchanges, start }] = tracesOf([step]);
    const count = exchanges.filter((one) => one.start >= start).length;
    if (!widerTrials || count === 0 || !addIfAbsent(slowed, runner.idOf(step))) return;
    for (const share of [0.4, 1]) yield* look(yield* runner.runSlowed(step, count, share), 'slowed');
    yield* perform([step]);
  }

  /**
   * Data that the requests do not always change may be the work of a timer that is too slow for the idle run. Such a timer has just
   * fired, so its period is at most the age of the members, and a watch of that length shows it again. Without `paths`, the suspicion comes from the traffic.
   */
  function* watchTimers(paths?: readonly string[]): TrialTask {
    const isWatchable = !restarts && run.scenario.trials!.first === undefined && revisionOf(run.scenario).watchedTimers;
    if (!isWatchable || paths?.every(serial.isAlwaysChanged)) return;
    const age = run.host.now();
    const limit = limitTimerWatch(tracesOf([])[0]);
    // The limit varies with the idle run, which must not cause one watch after another.
    if ((ledger.timers?.span ?? 0) >= Math.min(age, 0.9 * limit)) return;
    const span = Math.min(2 * age, limit);
    // The late work of a request must not pass for that of a timer.
    yield* runner.settle(pace.slowWait);
    const { trace, ...trial } = yield* runner.runSerially([], span);
    ledger.timers = { span, trace, changes: (yield* look(trial, 'idle')).changes };
  }

  if (ledger.timers !== undefined && !restarts)
    record({
      number: ++ledger.trialCount,
      series,
      since: 0,
      requests: [],
      stage: 'idle',
      changes: ledger.timers.changes,
    });

  return {
    look,
    runOnce,
    runSlowed,
    watchTimers,
    tracesOf,
    haveOtherStates,
    serial: () => serial,
    find: (order: readonly OperationStep[]) => serial.find(order.map((step) => ({ id: runner.idOf(step) }))),
    *ensure(order: readonly OperationStep[], count: number): TrialTask {
      const isQuietIdle = order.length === 0 && serial.find([])[0]?.changes.length === 0;
      if (tracesOf(order).length < count && !isQuietIdle) yield* runOnce(order, undefined, performOnce);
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
