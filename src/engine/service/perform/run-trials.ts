import { revisionOf } from '../../../history/revisions.js';
import type { TrialsEvent } from '../../../history/trials.js';
import { chooseTrialPace } from '../waits.js';
import { UnsteadyError } from './series-log.js';
import { hasSavedStore, RestoreError, TrialError, type TrialPorts } from './service-state.js';
import { runTask, type TrialTask } from './task.js';
import { createTrialRunner, type TrialMode } from './trial-runner.js';
import { runSeries } from './trial-series.js';

/**
 * Runs the trials of a scenario in the cheapest way in which its serial runs repeat. Restoring the stores is fastest. If two
 * runs then differ, the wait may have been too short, or a member may remember earlier trials. So the trials begin again with a
 * long wait, and then with fresh members for each.
 */

/** In ns. */
const MEASURED_MARGIN = 100e6;

/** Returns a function that describes the current stage, for progress reports. */
export function runTrials(ports: TrialPorts, done: () => void): () => string {
  const { run } = ports;
  const { scenario, host } = run;
  const pace = chooseTrialPace(scenario, host.kind);
  const { wait, slowWait } = pace;
  const modes: TrialMode[] =
    hasSavedStore(scenario) && !scenario.trials!.fresh
      ? [
          { restarts: false, wait },
          { restarts: false, wait: slowWait },
          { restarts: true, wait },
        ]
      : [
          { restarts: true, wait },
          { restarts: true, wait: slowWait },
        ];
  let [mode] = modes;
  let lastTest: string | undefined;
  const onTest = (name: string) => void (lastTest = name);
  /** The scenario's wait was measured on members that had just started. */
  function onMeasured(background: number): void {
    if (mode === modes[0] && !mode.restarts)
      mode = { ...mode, wait: Math.min(wait, Math.round(background) + MEASURED_MARGIN) };
  }
  const runner = createTrialRunner(ports, pace, () => mode);

  function* tryModes(): TrialTask<string | undefined> {
    let mayWaitHelp = slowWait > wait;
    for (const [i, next] of modes.entries()) {
      if (i === 1 && !mayWaitHelp) continue;
      mode = next;
      try {
        // Work that has outlasted the short wait must end first, or else it would spoil the next serial run too.
        if (i > 0 && !mode.restarts && revisionOf(scenario).drainedRetries) yield* runner.settle();
        const hasEffect = yield* runSeries(run, runner, { ...mode, series: i + 1, pace, onTest, onMeasured });
        // The final read may show data that is in none of the stores.
        if (hasEffect || run.system.finalRead === undefined) break;
        mayWaitHelp = false;
      } catch (error) {
        if (error instanceof TrialError) return error.message;
        if (!(error instanceof UnsteadyError || error instanceof RestoreError)) throw error;
        mayWaitHelp &&= error instanceof UnsteadyError && error.unsteadiness.requests === undefined;
      }
    }
    return undefined;
  }

  function* runAll(): TrialTask {
    const problem = yield* tryModes();
    const ending: TrialsEvent = {
      omissions: [...runner.state.omissions],
      ...(mode.restarts && !modes[0].restarts && { neededFreshMembers: true }),
      ...(problem && { problem, lastTest }),
    };
    run.record({ v: 'run', k: 'trials', body: JSON.stringify(ending) });
    done();
  }

  runTask(runAll(), (action) => host.schedule(host.now(), () => run.phase() === 'working' && action()));
  if (pace.isRealTime && !pace.isHurried) return () => 'in trials that wait for all of the patience';
  return () => (mode.restarts ? 'in trials, each with fresh members' : 'in trials and serial runs');
}
