import { createLogCursor } from '../../../../hosts/process/bounded-log.js';
import type { NodeOutput } from '../../../../hosts/sim/simulator.js';
import { createRunHeader } from '../../../../run/header.js';
import type { ScenarioRunOptions } from '../../../../run/run-options.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { withPlan } from '../../../../scenario/section.js';
import { trialsSection } from '../../definition/trials.js';
import type { GivenLimits } from '../trial/cross-trial-state.js';
import { type EventRange, writeExcerpt } from '../trial/excerpt.js';
import { createSessionDriver, type SessionTask } from './session-driver.js';
import { startSessionRun } from './session-run.js';

/**
 * A session is a run whose members stay up between the tasks that it is given, in the simulator or in real time. A caller opens one,
 * performs a task such as the trials of `book + cancel`, takes the excerpt of the history that belongs to that task, and later performs
 * the next. A simulation stands still in between, so the same tasks always give the same history.
 *
 * A session joins two parts. `run` starts the members, and keeps their events, traffic and output in memory. `driver` pauses that run
 * whenever it has no task. So `perform` schedules its task, resumes the run, and waits until the task or the whole run has ended.
 */

export type MemberSessionOptions = Pick<ScenarioRunOptions, 'host' | 'signal' | 'onProgress' | 'onNotice'>;

export type Session = ReturnType<typeof openSession>;

/** Starts the members of `first`, the first scenario that needs them. Its steps and trials do not run until a task asks for that. */
export function openSession(
  first: Scenario,
  { host, snapshots }: Pick<ScenarioRunOptions, 'host' | 'snapshots'>,
  givenLimits: GivenLimits = {},
) {
  const driver = createSessionDriver(givenLimits);
  let whyClosed: string | undefined;
  const stop = new AbortController();
  /** The options of the latest task, whose callbacks get the progress and the notices of the run. */
  let taskOptions: MemberSessionOptions = { host };
  const runOptions: Omit<ScenarioRunOptions, 'out'> = {
    host,
    snapshots,
    signal: stop.signal,
    onProgress(text, progress) {
      if (driver.isPaused()) return;
      // The usual text would count the operations of all tasks so far, so the stage of the current task is shown instead.
      taskOptions.onProgress?.(progress?.phase === 'working' ? progress.stage! : text);
    },
    onNotice: (text) => taskOptions.onNotice?.(text),
  };
  const run = startSessionRun(withoutRequests(first), runOptions, {
    driver: driver.runDriver,
    whileIdle: driver.whilePaused,
  });
  const isOpen = () => run.outcome() === undefined && driver.isWorking();

  /** Aborts the run. A paused run must be resumed to notice that. */
  function interrupt(): void {
    stop.abort();
    driver.resume();
  }

  /**
   * Runs a task once the members have started, and returns its result, or undefined if the run ends first. Rethrows the errors of the
   * task and of the run.
   */
  async function perform<Result>(
    task: SessionTask<Result>,
    options: MemberSessionOptions,
  ): Promise<Result | undefined> {
    taskOptions = options;
    if (options.signal?.aborted) interrupt();
    options.signal?.addEventListener('abort', interrupt);
    const done = Promise.withResolvers<Result>();
    try {
      await Promise.race([driver.ready, run.ended]);
      if (isOpen() && !stop.signal.aborted) driver.scheduleTask(task, done);
      driver.resume();
      return await Promise.race([done.promise, run.ended.then(() => undefined)]);
    } finally {
      options.signal?.removeEventListener('abort', interrupt);
    }
  }

  /** Returns a history of the scenario that consists of these events. */
  function excerpt(scenario: Scenario, ranges: readonly EventRange[]): Uint8Array {
    const runHeader = run.header();
    const header = { ...createRunHeader(scenario, scenario.definition, runHeader), clients: runHeader.clients };
    return writeExcerpt(header, run.events, ranges, run.outcome() === undefined);
  }

  /** Stops the members. A run that is still starting, or is in the middle of a task, is aborted. `why` is a clause for the user. */
  async function close(why?: string): Promise<void> {
    whyClosed ??= why;
    if (driver.isPaused()) driver.scheduleFinish();
    else stop.abort();
    driver.resume();
    await run.ended.catch(() => {});
  }

  return {
    perform,
    excerpt,
    close,
    isOpen,
    whyClosed: () => whyClosed ?? run.outcome()?.broken ?? run.outcome()?.silent,
    hasStarted: driver.hasStarted,
    /** Returns the ranges of events that make up the latest scenario's history. A row is the index of an event. */
    listEventRanges: driver.listEventRanges,
    countEvents: () => run.events.length,
    /** Returns the time of an event in ns, or Infinity if it has not happened yet. */
    timeOf: (row: number) => run.events[row]?.time ?? Infinity,
    /**
     * Returns why the run ended, if that was not on request: it was aborted (`broken`), a member or client stopped responding
     * (`silent`), or a simulated program did not finish a step (`hung`).
     */
    stopped: () => ({ broken: run.outcome()?.broken, silent: run.outcome()?.silent, hung: run.outcome()?.hung }),
    listConnections: run.listConnections,
    readTraffic: run.readTraffic,
    /**
     * Each returns what the members have printed since its own last call. They are separate, because a report also quotes the output
     * of traces.
     */
    takeOutput: createOutputCursor(run.readOutput),
    takeTraceOutput: createOutputCursor(run.readOutput),
  };
}

/** Returns a scenario that starts the same members, with enough clients for any later one, and sends nothing. */
function withoutRequests(scenario: Scenario): Scenario {
  const clients = Array.from({ length: Math.max(2, scenario.nodes.length) }, (_, i) => `c${i + 1}`);
  return withPlan({ ...scenario, steps: [] }, trialsSection, { races: [], breaks: [], reads: [], clients });
}

/** Returns a function that gives only the output that has been added since its last call. */
function createOutputCursor(readOutput: () => readonly NodeOutput[]): () => NodeOutput[] {
  const takeNew = createLogCursor();
  return () =>
    readOutput().flatMap((one) => {
      const text = takeNew(one.file ?? `${one.node} ${one.incarnation}`, one.text);
      // A process that has never printed anything keeps its empty entry, as it would in a run of its own.
      const isAllTaken = one.text !== '' && text === '';
      return isAllTaken ? [] : { ...one, text };
    });
}
