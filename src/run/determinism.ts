import { splitHistoryLines } from '../history/comparable-lines.js';
import type { Header } from '../history/header.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { RecordedSimulation } from '../run/run-options.js';
import { simulate } from '../run/simulate.js';
import { withSimulator } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { withActivity } from '../support/activity.js';
import { type Divergence, firstDivergence } from './divergence.js';
import { discardLaunchedProcesses, launcherOf } from './launcher.js';
import type { TestbedOptions } from './result.js';
import { recordInSimulation } from './simulate-in-memory.js';
import { testbedOf } from './testbed.js';
import { hasUserPrograms } from './user-programs.js';

/** The number of seeds that a report names for one finding. */
export const MAX_SEEDS_PER_FINDING = 3;
/** One run in this many is repeated. */
const SAMPLE_INTERVAL = 50;
/** The sample of runs with episodes. These seeds are among the `shortRuns` of generated scenarios. */
const EPISODE_SAMPLE = { interval: 48, offset: 46 };
/** A repetition is never hosted, so it shows whether hosting has changed the run. It costs as much as four hosted runs. */
const HOSTED_SAMPLE_INTERVAL = 4 * SAMPLE_INTERVAL;
/** A process grows with every run that it repeats, so it is replaced after this many hosted runs. */
const HOSTED_RUNS_PER_PROCESS = 10 * HOSTED_SAMPLE_INTERVAL;
/** State in a reused process can cause failures, so they are repeated there until this many have failed in the same way. */
const MAX_REPEATED_FAILURES = 10;

export interface RepeatOptions extends TestbedOptions {
  /** Repeats only this many events from the start. */
  events?: number | undefined;
  /** Receives a whole repetition. It is never hosted, so its history and output are those that `run` would give. */
  onRepeated?: ((run: RecordedSimulation) => void) | undefined;
}

/**
 * Repeats the run that produced `history`. The histories differ if a node reads a real clock, generates its own random
 * numbers, or keeps state between runs. A user's program runs both in reused processes, which shows such state, and in new
 * ones, which shows a dependence on memory addresses or process IDs.
 */
export function repeatThoroughly(
  scenario: Scenario,
  history: Uint8Array,
  options?: RepeatOptions,
): Divergence | undefined {
  if (!launcherOf(scenario).reusesProcesses(scenario)) return repeatInNewProcesses(scenario, history, options);
  return (
    repeatRun(scenario, history, options) ??
    (hasUserPrograms(scenario) ? repeatInNewProcesses(scenario, history, options) : undefined)
  );
}

/**
 * Repeats the run that produced `history` if it is one of the first failures of its kind, or falls into the sample.
 * `position` counts the runs, and `occurrences` counts the earlier ones that have failed in the same way.
 */
export function repeatIfDue(
  scenario: Scenario,
  history: () => Uint8Array,
  position: number,
  occurrences: number,
  { isHosted = false, ...options }: RepeatOptions & { isHosted?: boolean } = {},
): Divergence | undefined {
  // Starting processes is slow, so it is reserved for the seeds that the report asks the user to repeat.
  if (occurrences < MAX_SEEDS_PER_FINDING) return repeatInNewProcesses(scenario, history(), options);
  if (isHosted && position % HOSTED_RUNS_PER_PROCESS === 0) discardLaunchedProcesses();
  const interval = isHosted ? HOSTED_SAMPLE_INTERVAL : SAMPLE_INTERVAL;
  const isSampled = scenario.workload?.episodes
    ? position % EPISODE_SAMPLE.interval === EPISODE_SAMPLE.offset
    : isInSample(position, interval);
  const isDue = (occurrences < MAX_REPEATED_FAILURES && launcherOf(scenario).reusesProcesses(scenario)) || isSampled;
  return isDue ? repeatRun(scenario, history(), options) : undefined;
}

export function isInSample(position: number, interval = SAMPLE_INTERVAL): boolean {
  return position % interval === interval - 1;
}

function repeatInNewProcesses(
  scenario: Scenario,
  history: Uint8Array,
  options?: RepeatOptions,
): Divergence | undefined {
  discardLaunchedProcesses();
  return repeatRun(scenario, history, options);
}

export function repeatRun(
  scenario: Scenario,
  history: Uint8Array,
  { events, ...options }: RepeatOptions = {},
): Divergence | undefined {
  const divergence = withActivity('repeating', `seed ${scenario.seed}, to test that it is deterministic`, () =>
    events === undefined ? repeatWhole(scenario, history, options) : repeatStart(scenario, history, events),
  );
  return divergence && { seed: scenario.seed, ...divergence };
}

function repeatWhole(scenario: Scenario, history: Uint8Array, { onRepeated, ...options }: RepeatOptions) {
  const sink = memorySink();
  const startedAt = performance.now();
  const outcome = simulate(scenario, sink, options);
  const repeated = sink.bytes();
  onRepeated?.({ history: repeated, outcome, seconds: (performance.now() - startedAt) / 1000 });
  return firstDivergence(history, repeated);
}

function repeatStart(scenario: Scenario, history: Uint8Array, events: number) {
  const lines = splitHistoryLines(history);
  // The adapter may have been refused only after the cut.
  const { adapterSimulator }: Header = JSON.parse(lines[0]!);
  const wasRefused =
    adapterSimulator === 'native' && testbedOf(scenario).describeSimulation(scenario).adapterSimulator === 'portable';
  const chosen = wasRefused ? withSimulator(scenario, 'native') : scenario;
  const repeated = recordInSimulation(chosen, Infinity, { cutAt: { events } }).serialize();
  // The header and the checkpoints have lines too, so these end before the cut.
  const startOf = (all: readonly string[]) => Buffer.from(all.slice(0, events).join('\n'));
  return firstDivergence(startOf(lines), startOf(splitHistoryLines(repeated)));
}
