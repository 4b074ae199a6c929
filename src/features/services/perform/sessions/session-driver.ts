import type { RunControl } from '../../../../run/run-options.js';
import type { GivenLimits } from '../trial/cross-trial-state.js';
import { toMemberRunPorts } from '../trial/member-run-ports.js';
import { startTask, type TrialTask } from '../trial/task.js';
import type { TrialPorts } from '../trial/trial-ports.js';
import { type SharedMembers, shareMembers } from './shared-members.js';

/** Work for the running members, such as the trials of `book + cancel`. */
export type SessionTask<Result> = (shared: SharedMembers) => TrialTask<Result>;

/**
 * Drives a run by tasks that arrive later, instead of by a scenario's steps. Once the members have started, the run is paused. It is
 * resumed for each task, such as the trials of one scenario, and pauses again when that task has ended. Many scenarios thus
 * share one start of the members.
 *
 * The run gets `runDriver` and `whilePaused`. The other functions are for session.ts, which calls `scheduleTask` and then `resume`.
 */
export function createSessionDriver(givenLimits: GivenLimits) {
  const ready = Promise.withResolvers<void>();
  /** Set once the members have started. */
  let running: { ports: TrialPorts; shared: SharedMembers; finish(): void } | undefined;
  /** Set while the run is paused. Resolving it resumes the run. */
  let pause: PromiseWithResolvers<void> | undefined;

  const runDriver: RunControl['driver'] = {
    stepRows: [],
    start() {},
    // The run calls this once the members have started, instead of sending its own requests. Calling `finish` ends the run.
    takeOver(given, finish) {
      given.startFaults();
      const ports = toMemberRunPorts(given);
      running = { ports, shared: shareMembers(ports, givenLimits), finish };
      pause = Promise.withResolvers<void>();
      ready.resolve();
    },
    stage: () => running?.shared.describeStage(),
  };

  function scheduleNow(action: () => void): void {
    const { context } = running!.ports;
    context.schedule(context.now(), action);
  }

  /** The task begins when the run is resumed. `done` gets its result or its error. */
  function scheduleTask<Result>(task: SessionTask<Result>, done: PromiseWithResolvers<Result>): void {
    const { ports, shared } = running!;
    function* runAndPause(): TrialTask {
      try {
        done.resolve(yield* task(shared));
      } catch (error) {
        done.reject(error);
      }
      pause = Promise.withResolvers<void>();
    }
    scheduleNow(() => startTask(ports, runAndPause()));
  }

  return {
    runDriver,
    /** Resolves when the members have started. */
    ready: ready.promise,
    hasStarted: () => running !== undefined,
    /** Whether the run is in the phase in which it sends requests. That includes the pauses between tasks. */
    isWorking: () => running?.ports.run.phase() === 'working',
    isPaused: () => pause !== undefined,
    /** Returns a promise if the run is paused. A simulation stands still until it resolves. */
    whilePaused: () => pause?.promise,
    /** Returns the ranges of events that make up the current scenario's history. */
    listEventRanges: () => running?.shared.listEventRanges() ?? [],
    scheduleTask,
    /** Makes a paused run end in the usual way when it is resumed. */
    scheduleFinish: () => scheduleNow(running!.finish),
    resume(): void {
      pause?.resolve();
      pause = undefined;
    },
  };
}
