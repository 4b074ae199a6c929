import type { Unsteadiness } from '../../../../checkers/compare/serial-runs.js';
import { describeTrialReply, formatWaiver } from '../../../../checkers/compare/trial-results.js';
import { revisionOf } from '../../../history/revisions.js';
import type { TrialsEvent } from '../../../history/trials.js';
import { hasSavedStore } from '../../../runtime/members/api/members.js';
import { joinWithAnd } from '../../../support/format-text.js';
import { createScenarioDriver } from '../../run/drivers/scenario-driver.js';
import { chooseTrialPace } from '../waits.js';
import { createTrialLedger, type TrialLedger } from './ledger.js';
import { MovedCountersError, UNMOVED_COUNTERS } from './moved-counters.js';
import { createSeriesLog, UnsteadyError } from './series-log.js';
import { RestoreError, TrialError, type TrialPorts } from './service-state.js';
import { awaitCallback, runTask, type TrialTask } from './task.js';
import { createTrialRunner, type TrialMode } from './trial-runner.js';
import { runSeries } from './trial-series.js';
import { repeatUntilServed, undoPreparation } from './unserved-requests.js';

/**
 * Runs the trials of a scenario in the cheapest way in which its serial runs repeat. Restoring the stores is fastest. If two runs
 * then differ, the trials begin again in the next of these ways:
 *
 * 1. With the state prepared anew, if the members are shared. A token may have expired since an earlier scenario prepared it.
 * 2. With a long wait, in case the work of a request had not ended.
 * 3. With fresh members for each trial, in case a member remembers earlier ones.
 */

/** Runs the trials of a run's own scenario. Returns a function that describes the current stage, for progress reports. */
export function runTrials(ports: TrialPorts, done: () => void): () => string {
  const { scenario } = ports.run;
  const { perform, describeStage } = createTrials(ports, createTrialLedger(ports));
  function* prepareAgain(): TrialTask {
    yield* awaitCallback<boolean>((then) => undoPreparation(ports, then));
    yield* awaitCallback((then) => createScenarioDriver(scenario).start(ports.context, then));
  }
  function* runAll(): TrialTask {
    // `given` would have waited for the service.
    const wasUnserved = scenario.given === undefined && ports.members.firstAnswer.countUnserved() > 0;
    if (wasUnserved && revisionOf(scenario).awaitedAnswers) yield* repeatUntilServed(ports, prepareAgain);
    yield* perform();
    done();
  }
  startTask(ports, runAll());
  return describeStage;
}

export function startTask({ run }: TrialPorts, task: TrialTask): void {
  runTask(task, (action) => run.host.schedule(run.host.now(), () => run.phase() === 'working' && action()));
}

const NO_STORED_CHANGE = 'No request changed a store, but the final read may show a change';

type Attempt = TrialMode & { name: 'usual' | 'anew' | 'slow' | 'fresh' };

export function createTrials(ports: TrialPorts, ledger: TrialLedger) {
  const { run, prepareAnew } = ports;
  const { scenario } = run;
  const pace = chooseTrialPace(scenario, run.host.kind);
  const { wait, slowWait } = pace;
  const restarts =
    !hasSavedStore(scenario) || scenario.trials!.fresh === true || scenario.trials!.readsAfter !== undefined;
  const attempts: Attempt[] = [
    { name: 'usual', restarts, wait },
    ...(prepareAnew ? [{ name: 'anew', restarts, wait } as const] : []),
    { name: 'slow', restarts, wait: slowWait },
    ...(restarts ? [] : [{ name: 'fresh', restarts: true, wait } as const]),
  ];
  let [mode] = attempts;
  let lastTest: string | undefined;
  let restoreError: string | undefined;
  let series = 0;
  const runner = createTrialRunner(ports, ledger, pace, () => mode);
  const onTest = (name: string) => void (lastTest = name);

  /** The scenario's wait was measured on members that had just started. */
  function onMeasured(background: number): void {
    if (mode === attempts[0] && !restarts)
      mode = { ...mode, wait: Math.min(wait, Math.round(background) + pace.shortest) };
  }

  const common = { pace, ledger, onTest, onMeasured, isWatchedElsewhere: scenario.trials!.isWatchedElsewhere };

  function* runNextSeries(): TrialTask<boolean> {
    try {
      return yield* runSeries(run, runner, { ...mode, ...common, series: ++series });
    } catch (error) {
      if (!(error instanceof MovedCountersError)) throw error;
      ledger.saved?.serialRuns.clear();
      return yield* runNextSeries();
    }
  }

  /** Returns why the trials have ended early. */
  function* tryAttempts(): TrialTask<string | undefined> {
    let mayWaitHelp = slowWait > wait;
    let cause: string | undefined;
    for (const next of attempts) {
      if ((next.name === 'slow' && !mayWaitHelp) || (next.name === 'anew' && cause === undefined)) {
        // A skipped attempt keeps its number.
        series++;
        continue;
      }
      mode = next;
      try {
        if (mode.name === 'fresh')
          run.notify(`Note: each trial gets fresh members, which is slow. ${cause ?? NO_STORED_CHANGE}.`);
        // Work that has outlasted the short wait must end first, or else it would spoil the next serial run too.
        if (mode.name === 'slow' && !restarts && revisionOf(scenario).drainedRetries) yield* runner.settle();
        if (mode.name === 'anew') {
          yield* prepareAnew!();
          runner.state.forget();
        }
        const hasEffect = yield* runNextSeries();
        // The final read may show data that is in none of the stores.
        if (hasEffect || run.system.finalRead === undefined) break;
        mayWaitHelp = false;
      } catch (error) {
        if (error instanceof TrialError) return error.message;
        if (!(error instanceof UnsteadyError || error instanceof RestoreError)) throw error;
        mayWaitHelp &&= error instanceof UnsteadyError && error.unsteadiness.requests === undefined;
        cause =
          error instanceof UnsteadyError ? describeUnsteadiness(error.unsteadiness) : `Touchstone ${error.message}`;
        restoreError = error instanceof RestoreError ? error.message : undefined;
        ledger.saved?.serialRuns.clear();
      }
    }
    return undefined;
  }

  function* perform(): TrialTask<TrialsEvent> {
    const firstNumber = ledger.trialCount + 1;
    const problem = yield* tryAttempts();
    const borrowedRuns = series === 1 ? ledger.used.filter(({ event }) => event.number < firstNumber).length : 0;
    const ending: TrialsEvent = {
      omissions: [...runner.state.omissions, ...(ledger.unmoved ? [UNMOVED_COUNTERS] : [])],
      ...(mode.name === 'fresh' && { neededFreshMembers: true, ...(restoreError && { restoreError }) }),
      ...(borrowedRuns > 0 && { borrowedRuns }),
      ...(problem && { problem, lastTest }),
    };
    run.record({ v: 'run', k: 'trials', body: JSON.stringify(ending) });
    return ending;
  }

  /** Watches the serial runs of the first broken request as a confirmation would. Returns whether their state stays as it is. */
  function* watchSerialRuns(): TrialTask<boolean> {
    const log = createSeriesLog(run, runner, { ...mode, ...common, series: 1 });
    const orders = [[], scenario.trials!.breaks.slice(0, 1)];
    const longWait = Math.max(wait, Math.min(pace.patience, pace.long));
    try {
      for (const count of [1, 2]) for (const order of orders) yield* log.ensure(order, count);
      for (const order of orders) if (yield* log.runOnce(order, longWait)) return false;
      return true;
    } catch (error) {
      if ([TrialError, UnsteadyError, RestoreError, MovedCountersError].some((kind) => error instanceof kind))
        return false;
      throw error;
    }
  }

  function describeStage(): string {
    if (pace.isRealTime && !pace.isHurried) return 'in trials that wait for all of the patience';
    return mode.restarts ? 'in trials, each with fresh members' : 'in trials and serial runs';
  }

  return { perform, watchSerialRuns, describeStage };
}

function describeUnsteadiness({ paths, requests }: Unsteadiness): string {
  if (requests === undefined)
    return `After a restore, the same requests left other data in ${joinWithAnd(paths)}. If that data does not matter, add: ${formatWaiver('ignore', paths)}`;
  const [first, second] = requests.map(describeTrialReply);
  return `After a restore, the same "${requests[0].operation}" once ${first} and once ${second}. Turn off a cache or a rate limit in the members' memory, or let the tokens of "given" last longer`;
}
