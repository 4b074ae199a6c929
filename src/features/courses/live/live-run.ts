import { statSync } from 'node:fs';
import type { EventLine } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { replaceHistoryHeader } from '../../../history/io/replace-header.js';
import { createRunHeader } from '../../../run/header.js';
import type { RunResult } from '../../../run/result.js';
import { runScenario } from '../../../run/run.js';
import type { ScenarioRunOptions, StartedRun } from '../../../run/run-options.js';
import type { RunProgress } from '../../../run/runner/progress.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { MAX_SCENARIO_CLIENTS } from '../../../scenario/schema/workload.js';
import { findMigrationOperation } from '../../../system/clients/migration.js';
import { checkSoFar, checkSoFarInWorker, type HistorySoFar, readHistorySoFar } from './check-so-far.js';
import { RunEndedError } from './errors.js';
import { createLiveDriver, type StepOutcome } from './live-driver.js';
import { type StepDocument, withSteps } from './live-scenario.js';
import { type EventObserver, observeEvents } from './observe-events.js';

export interface LiveRunOptions extends ScenarioRunOptions {
  /** The clients that steps may use. The default covers all assignment commands, unless clients are processes. */
  clients?: readonly string[];
  onEvent?: EventObserver;
}

/**
 * A run whose steps arrive while its cluster is up. In a simulation, time passes only during steps. Always call `close`,
 * even if the run has ended by itself.
 */
export interface LiveRun {
  readonly host: 'sim' | 'nats';
  /** The history file. Undefined if the broker could not be started. */
  readonly path: string | undefined;
  /** Executes a step after those that were passed earlier. Rejects with StepError or RunEndedError. */
  execute(step: StepDocument): Promise<LiveStepResult>;
  /** Returns the executed steps. An `until` that timed out appears as a `wait`. */
  steps(): readonly StepDocument[];
  /** Returns the scenario so far, in which each idle period is a `wait`. */
  scenario(): Scenario;
  /** Returns the names of the faults that steps have begun and that have not ended. */
  activeFaults(): string[];
  /** This and the next two methods throw RunEndedError if the broker could not be started. */
  progress(): RunProgress;
  /** Reads the events so far from disk. */
  history(): Promise<History>;
  /** Checks the events so far. Unless the run is over, the verdict is never `pass`. */
  check(): Promise<RunResult>;
  /** Resolves with `endReason()` when the run takes no more steps. */
  readonly ended: Promise<string | undefined>;
  /** Returns why the run ended by itself or was interrupted. */
  endReason(): string | undefined;
  /** Ends the run as a scenario ends: heals, settles, reads the balances, stops the nodes, seals and checks. */
  close(): Promise<RunResult>;
}

export interface LiveStepResult extends Omit<StepOutcome, 'completions'> {
  /** See StepOutcome.completions. `why` is the reason for a `fail` or an `info`. */
  completions: { client: string; kind: 'ok' | 'fail' | 'info'; result: Record<string, unknown>; why?: string }[];
}

/**
 * Starts a scenario's cluster, and resolves when it is ready or has failed to start. Ignores the scenario's steps. Rejects
 * in the cases in which runScenario does.
 */
export async function openLiveRun(base: Scenario, options: LiveRunOptions): Promise<LiveRun> {
  const { host, signal, onEvent } = options;
  const system = base.definition;
  const notes = createEventNotes();
  /** Resolves when the driver is idle again, or with no outcome when the run ends. */
  let turn = Promise.withResolvers<StepOutcome | undefined>();
  /** Present while the driver is idle. */
  let idle: PromiseWithResolvers<void> | undefined;
  const ended = Promise.withResolvers<string | undefined>();
  let hasEnded = false;
  let isSealed = false;
  let endReason: string | undefined;
  let started: StartedRun | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let closing: Promise<RunResult> | undefined;

  const driver = createLiveDriver(base, host, {
    onIdle(outcome) {
      if (!hasEnded) idle = Promise.withResolvers<void>();
      turn.resolve(outcome);
    },
    onCancel: () => end(started?.runner.broken() ?? started?.runner.silent()),
  });
  const scenario = () => withSteps(base, driver.script);
  const headerOf = (executed: Scenario) => createRunHeader(executed, system, started!.header);

  function leaveIdle(): void {
    idle?.resolve();
    idle = undefined;
  }

  function end(reason: string | undefined): void {
    if (hasEnded) return;
    hasEnded = true;
    endReason = reason;
    leaveIdle();
    turn.resolve(undefined);
    ended.resolve(reason);
  }

  const interrupt = () => end('interrupted');
  const clients = [...(options.clients ?? defaultClients(base))].filter(
    (id) => !base.nodes.some((node) => node.id === id),
  );
  const hasAdmin = findMigrationOperation(system.operations) !== undefined;
  const result = runScenario({ ...base, callerDriven: { clients, hasAdmin } }, options, {
    driver,
    wrapRecorder: (recorder) =>
      observeEvents(recorder, (event, time, row) => {
        notes.observe(event, row);
        onEvent?.(event, time, row);
      }),
    onStart: (run) => void (started = run),
    whileIdle: () => idle?.promise,
    onSealed() {
      const executed = scenario();
      replaceHistoryHeader(started!.path, headerOf(executed));
      isSealed = true;
      return executed;
    },
  });
  if (signal?.aborted) interrupt();
  else signal?.addEventListener('abort', interrupt);
  void result
    .then(
      ({ broken, silent }) => end(broken ?? silent),
      (error: Error) => end(error.message),
    )
    .then(() => signal?.removeEventListener('abort', interrupt));

  function enqueue<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = queue.then(work);
    queue = done.catch(() => {});
    return done;
  }

  async function execute(step: StepDocument): Promise<LiveStepResult> {
    if (hasEnded) throw new RunEndedError(endReason);
    turn = Promise.withResolvers();
    notes.onStep();
    driver.execute(step);
    leaveIdle();
    const outcome = await turn.promise;
    if (outcome === undefined) throw new RunEndedError(endReason);
    const completions = outcome.completions.map(({ client, kind, result, row }) => {
      const why = notes.whyOf(row);
      return { client, kind, result, ...(why !== undefined && { why }) };
    });
    return { ...outcome, completions };
  }

  function runner(): StartedRun['runner'] {
    if (started === undefined) throw new RunEndedError(endReason);
    return started.runner;
  }

  function recordedSoFar(executed: Scenario): HistorySoFar {
    runner().flush();
    return { path: started!.path, bytes: statSync(started!.path).size, header: headerOf(executed) };
  }

  async function check(): Promise<RunResult> {
    // The file is about to be replaced, and the final result is better anyway.
    if (hasEnded) return result;
    const executed = scenario();
    const recorded = recordedSoFar(executed);
    const { blackBox, checkers = [] } = options.checkOverrides ?? {};
    // A user's checker is code, which cannot be sent to a worker. It runs when the run is closed.
    const overrides = { blackBox, checkers: checkers.filter((checker) => typeof checker === 'string') };
    const request = { recorded, scenario: executed, overrides };
    const stepRows = [...driver.stepRows];
    try {
      const [log, checked] = await Promise.all([
        readHistorySoFar(recorded),
        host.kind === 'sim' ? checkSoFar(request) : checkSoFarInWorker(request, signal),
      ]);
      return {
        scenario: executed,
        seed: base.seed,
        host: host.kind,
        history: recorded.path,
        log,
        stepRows,
        ...checked,
      };
    } catch (error) {
      if (hasEnded) return result;
      throw error;
    }
  }

  await turn.promise;
  if (hasEnded) await result;
  return {
    host: host.kind,
    path: started?.path,
    execute: (step) => enqueue(() => execute(step)),
    steps: () => driver.steps,
    scenario,
    activeFaults: () => notes.activeFaults(driver.steps, base.faults.length),
    progress: () => runner().progress(),
    history: async () => (isSealed ? (await result).log! : readHistorySoFar(recordedSoFar(scenario()))),
    check,
    ended: ended.promise,
    endReason: () => endReason,
    close: () =>
      (closing ??= enqueue(() => {
        if (!hasEnded) driver.finish();
        end(undefined);
        return result;
      })),
  };
}

/** Built-in clients cost nothing until they are used. */
function defaultClients({ client, nodes }: Scenario): string[] {
  const numbered = (length: number) => Array.from({ length }, (_, i) => `c${i + 1}`);
  return client === undefined ? [...numbered(MAX_SCENARIO_CLIENTS), 'master', 'observer'] : numbered(nodes.length);
}

/** Keeps the few facts from the events that a live run reports. */
function createEventNotes() {
  const whyByRow = new Map<number, string>();
  const endedFaults = new Set<number>();
  return {
    observe({ v, k, why, fault }: EventLine, row: number): void {
      if (v === 'client' && why !== undefined) whyByRow.set(row, why);
      else if (v === 'fault' && (k === 'end' || k === 'missed')) endedFaults.add(fault!);
    },
    onStep: () => whyByRow.clear(),
    /** Returns the reason for a completion of the current step. */
    whyOf: (row: number) => whyByRow.get(row),
    /** The faults of steps are numbered after the `listed` faults of the scenario. */
    activeFaults: (steps: readonly StepDocument[], listed: number): string[] =>
      steps
        .filter((step) => 'fault' in step)
        .flatMap(({ as }, i) => (as === undefined || endedFaults.has(listed + i + 1) ? [] : [String(as)])),
  };
}
