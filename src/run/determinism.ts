import { createHash } from 'node:crypto';
import { isHostingEnabled } from '../features/simulators/lockstep/hosted/hosting.js';
import { discardPooledProcesses } from '../features/simulators/lockstep/pool.js';
import type { TraceDifference } from '../features/simulators/native/call-trace.js';
import { chooseAdapterSimulator, hasNativeNodes } from '../features/simulators/native/native-nodes.js';
import { splitHistoryLines, withoutMachineDetails } from '../history/comparable-lines.js';
import type { Header } from '../history/header.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { RecordedSimulation } from '../run/run-options.js';
import { type CaptureOption, recordInSimulation, simulate } from '../run/simulate.js';
import { withSimulator } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { withActivity } from '../support/activity.js';
import { hasUserPrograms } from './user-programs.js';

/** The first difference between two runs of the same scenario and seed. */
export interface Divergence {
  seed: number;
  /** Index of the event, or -1 if the headers differ. */
  row: number;
  /** The node of the event. If the two events belong to different nodes, the node of the earlier one. */
  node?: string;
  /** The differing line of each history. Absent if that history had already ended. */
  first?: string;
  second?: string;
  /** Where further runs have differed in their system calls. See traced-runs.ts. */
  calls?: TraceDifference;
}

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
/** The share of a passing native run that is repeated, and the least number of its events. */
const REPEATED_START = { share: 0.25, minEvents: 500 };

export interface RepeatOptions extends CaptureOption {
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
  if (!reusesProcesses(scenario)) return repeatInNewProcesses(scenario, history, options);
  return (
    repeatRun(scenario, history, options) ??
    (hasUserPrograms(scenario) ? repeatInNewProcesses(scenario, history, options) : undefined)
  );
}

/**
 * Returns how many events of a passing first seed must be repeated, or undefined for all. Native runs are slow, and what
 * escapes that simulator mostly does so at once. The rest shows in the repetitions of failures and of the sample.
 */
export function countEventsToRepeat(scenario: Scenario, events: number): number | undefined {
  const start = Math.max(REPEATED_START.minEvents, Math.ceil(REPEATED_START.share * events));
  return hasNativeNodes(scenario) && start < events ? start : undefined;
}

/** The native link never reuses a program's process. */
function reusesProcesses(scenario: Scenario): boolean {
  return !hasNativeNodes(scenario) || scenario.client !== undefined;
}

/**
 * Repeats the run that produced `history` if it is one of the first failures of its kind, or falls into the sample.
 * `position` counts the runs, and `occurrences` comes from `countEarlierOccurrences`.
 */
export function repeatIfDue(
  scenario: Scenario,
  history: () => Uint8Array,
  position: number,
  occurrences: number,
  options?: RepeatOptions,
): Divergence | undefined {
  // Starting processes is slow, so it is reserved for the seeds that the report asks the user to repeat.
  if (occurrences < MAX_SEEDS_PER_FINDING) return repeatInNewProcesses(scenario, history(), options);
  if (isHostingEnabled() && position % HOSTED_RUNS_PER_PROCESS === 0) discardPooledProcesses();
  const interval = isHostingEnabled() ? HOSTED_SAMPLE_INTERVAL : SAMPLE_INTERVAL;
  const isSampled = scenario.workload?.episodes
    ? position % EPISODE_SAMPLE.interval === EPISODE_SAMPLE.offset
    : isInSample(position, interval);
  const isDue = (occurrences < MAX_REPEATED_FAILURES && reusesProcesses(scenario)) || isSampled;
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
  discardPooledProcesses();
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

function repeatWhole(scenario: Scenario, history: Uint8Array, { onRepeated, capturesTraffic }: RepeatOptions) {
  const sink = memorySink();
  const startedAt = performance.now();
  const outcome = simulate(scenario, sink, { capturesTraffic });
  const repeated = sink.bytes();
  onRepeated?.({ history: repeated, outcome, seconds: (performance.now() - startedAt) / 1000 });
  return firstDivergence(history, repeated);
}

function repeatStart(scenario: Scenario, history: Uint8Array, events: number) {
  const lines = splitHistoryLines(history);
  // The adapter may have been refused only after the cut.
  const { adapterSimulator }: Header = JSON.parse(lines[0]!);
  const wasRefused = adapterSimulator === 'native' && chooseAdapterSimulator(scenario) === 'portable';
  const chosen = wasRefused ? withSimulator(scenario, 'native') : scenario;
  const repeated = recordInSimulation(chosen, Infinity, { cutAt: { events } }).serialize();
  // The header and the checkpoints have lines too, so these end before the cut.
  const startOf = (all: readonly string[]) => Buffer.from(all.slice(0, events).join('\n'));
  return firstDivergence(startOf(lines), startOf(splitHistoryLines(repeated)));
}

/** Returns the first line in which two histories differ, or undefined if they record the same run. */
export function firstDivergence(first: Uint8Array, second: Uint8Array): Omit<Divergence, 'seed'> | undefined {
  if (Buffer.from(first).equals(second)) return undefined;
  const a = splitHistoryLines(first);
  const b = splitHistoryLines(second);
  const line = a.findIndex((text, index) => !isSameLine(text, b[index]));
  if (line < 0 && a.length === b.length) return undefined;
  const index = line < 0 ? a.length : line;
  const [event] = [a[index], b[index]].flatMap(parseEvent).sort((x, y) => x.t - y.t);
  return {
    row: event?.i ?? -1,
    ...(event?.node !== undefined && { node: event.node }),
    ...(a[index] !== undefined && { first: a[index] }),
    ...(b[index] !== undefined && { second: b[index] }),
  };
}

/** Returns a digest that is the same for two histories exactly if they have no divergence. */
export function digestRun(history: Uint8Array): string {
  return createHash('sha256').update(splitHistoryLines(history).map(withoutMachineDetails).join('\n')).digest('hex');
}

function isSameLine(first: string, second: string | undefined): boolean {
  return first === second || (second !== undefined && withoutMachineDetails(first) === withoutMachineDetails(second));
}

/** Returns an empty list if the line is not an event, such as the header or a checkpoint. */
function parseEvent(line: string | undefined): { i: number; t: number; node?: string }[] {
  const parsed = line === undefined ? {} : JSON.parse(line);
  return typeof parsed.i === 'number' ? [parsed] : [];
}

export const MAX_SEEDS_PER_FINDING = 3;
