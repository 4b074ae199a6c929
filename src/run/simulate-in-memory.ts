import type { TimeBudget } from '../../checkers/base/checker.js';
import type { History } from '../history/history.js';
import { parseHistory } from '../history/io/read.js';
import { createMemoryRecorder, type MemoryRecorder } from '../history/io/recorder/memory-recorder.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { SimulatorOptions } from '../hosts/sim/simulator.js';
import type { Scenario } from '../scenario/scenario.js';
import { type CheckOverrides, checkRun } from './check-run.js';
import { tryLaunchersForRun } from './launcher.js';
import type { RunOutcome, RunResult, TestbedOptions } from './result.js';
import { simulate, startSimulation } from './simulate.js';
import { RunInterruptedError } from './simulation-watch.js';

/** Simulates a scenario and checks it, keeping the serialized history in memory. Throws NotSimulableError. */
export function runInSimulation(scenario: Scenario, overrides?: CheckOverrides): RunResult {
  const sink = memorySink();
  const outcome = simulate(scenario, sink);
  const bytes = sink.bytes();
  const log = parseHistory(bytes, `${scenario.name} (seed ${scenario.seed})`);
  const checked = checkRun(scenario, log, outcome.broken ?? outcome.silent, overrides);
  return { scenario, seed: scenario.seed, host: 'sim', bytes, log, ...outcome, ...checked };
}

/** A simulated run exceeded its event budget. */
export class EventLimitError extends Error {
  override name = 'EventLimitError';
}

/** Ways to save time for a caller that only looks for violations. A run that takes one can fail, but it cannot pass. */
export interface Shortcuts {
  /** Aborts the run when its workload ends, which saves the wait for settling and the final reads. */
  skipsSettling?: boolean;
  /** Limits the checkers' searches. */
  budget?: TimeBudget | undefined;
}

/**
 * Like runInSimulation, but faster for callers that run many seeds, because the history is serialized only on demand.
 * Throws EventLimitError if the run records more than `maxEvents` events.
 */
export function checkInSimulation(
  scenario: Scenario,
  maxEvents = Infinity,
  overrides?: CheckOverrides,
  { budget, ...options }: Shortcuts & TestbedOptions = {},
): CheckedRecording {
  const run = tryLaunchersForRun(scenario, (chosen) => recordInSimulation(chosen, maxEvents, options));
  return checkRecording(scenario, run, overrides, budget);
}

/**
 * A simulated run whose history is in memory. `isCut` means that it reached the limit in `cutAt`. With such a limit,
 * `stepCounts` has the number of steps before each event.
 */
export type Recording = RunOutcome & { log: History; isCut: boolean; stepCounts: number[] } & Pick<
    MemoryRecorder,
    'serialize'
  >;

export type CheckedRecording = RunResult & Recording;

export function checkRecording(
  scenario: Scenario,
  run: Recording,
  overrides?: CheckOverrides,
  budget?: TimeBudget,
): CheckedRecording {
  const checked = checkRun(scenario, run.log, run.broken ?? run.silent, overrides, undefined, budget);
  return { scenario, seed: scenario.seed, host: 'sim', ...run, ...checked };
}

export interface RecordingOptions
  extends TestbedOptions,
    Pick<Shortcuts, 'skipsSettling'>,
    Pick<SimulatorOptions, 'onTimer'> {
  /** Aborts the run at this many events, or this many steps of the simulator after start-up. */
  cutAt?: { steps?: number; events?: number };
}

/** Like checkInSimulation, but without the checks, and without trying another launcher. */
export function recordInSimulation(scenario: Scenario, maxEvents: number, options: RecordingOptions): Recording {
  const { advance, finish, isStopped, toInterruptedRun } = startRecording(scenario, maxEvents, options);
  advance(() => false);
  if (isStopped()) throw new RunInterruptedError(toInterruptedRun());
  return finish();
}

export function startRecording(
  scenario: Scenario,
  maxEvents: number,
  { skipsSettling, cutAt, ...options }: RecordingOptions,
) {
  const { steps: lastStep = Infinity, events: lastEvent = Infinity } = cutAt ?? {};
  let recorder: MemoryRecorder;
  let steps = 0;
  const stepCounts: number[] = [];
  let isCut = false;
  const { runner, advance, outcome, isStopped } = startSimulation(
    scenario,
    (header) => (now) => (recorder = createMemoryRecorder(header, now)),
    undefined,
    options,
  );
  function cutIfDue(): void {
    if (runner.phase() !== 'starting') steps++;
    while (stepCounts.length < recorder.count) stepCounts.push(steps);
    if ((steps <= lastStep && recorder.count < lastEvent) || runner.broken() !== undefined) return;
    isCut = true;
    runner.abort('only the start was simulated');
  }
  return {
    runner,
    isStopped,
    toInterruptedRun: () => ({ scenario, recorded: { history: recorder.serialize(), outcome: outcome() } }),
    advance: (shouldPause: () => boolean) =>
      advance(() => {
        if (shouldPause()) return true;
        if (recorder.count > maxEvents) throw new EventLimitError(`more than ${maxEvents} events`);
        if (skipsSettling && runner.phase() === 'settling') runner.abort('only the workload was simulated');
        if (cutAt !== undefined) cutIfDue();
        return false;
      }),
    finish: (): Recording => ({
      ...outcome(),
      log: recorder.history(),
      serialize: recorder.serialize,
      isCut,
      stepCounts,
    }),
  };
}
