import { createHash } from 'node:crypto';
import { memorySink } from '../../history/io/recorder/sinks.js';
import { isHostingEnabled } from '../../runtime/hosts/sim/lockstep/hosted/hosting.js';
import { discardPooledProcesses } from '../../runtime/hosts/sim/lockstep/pool.js';
import { hasNativeNodes } from '../run/native-nodes.js';
import { simulate } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';
import { MAX_SEEDS_PER_FINDING } from './tally.js';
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
}

/** One run in this many is repeated. */
const SAMPLE_INTERVAL = 50;
/** A repetition is never hosted, so it shows whether hosting has changed the run. It costs as much as four hosted runs. */
const HOSTED_SAMPLE_INTERVAL = 4 * SAMPLE_INTERVAL;
/** A process grows with every run that it repeats, so it is replaced after this many hosted runs. */
const HOSTED_RUNS_PER_PROCESS = 10 * HOSTED_SAMPLE_INTERVAL;
/** Every failing run is repeated until this many have failed in the same way. That limits the cost if all seeds fail. */
const MAX_REPEATED_FAILURES = 10;

/**
 * Repeats the run that produced `history`. The histories differ if a node reads a real clock, generates its own random
 * numbers, or keeps state between runs. A user's program runs both in reused processes, which shows such state, and in new
 * ones, which shows a dependence on memory addresses or process IDs.
 */
export function repeatThoroughly(scenario: Scenario, history: Uint8Array): Divergence | undefined {
  // The native link never reuses a program's process.
  if (hasNativeNodes(scenario) && scenario.client === undefined) return repeatInNewProcesses(scenario, history);
  return (
    repeatRun(scenario, history) ?? (hasUserPrograms(scenario) ? repeatInNewProcesses(scenario, history) : undefined)
  );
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
): Divergence | undefined {
  // Starting processes is slow, so it is reserved for the seeds that the report asks the user to repeat.
  if (occurrences < MAX_SEEDS_PER_FINDING) return repeatInNewProcesses(scenario, history());
  if (isHostingEnabled() && position % HOSTED_RUNS_PER_PROCESS === 0) discardPooledProcesses();
  const interval = isHostingEnabled() ? HOSTED_SAMPLE_INTERVAL : SAMPLE_INTERVAL;
  const isDue = occurrences < MAX_REPEATED_FAILURES || position % interval === interval - 1;
  return isDue ? repeatRun(scenario, history()) : undefined;
}

function repeatInNewProcesses(scenario: Scenario, history: Uint8Array): Divergence | undefined {
  discardPooledProcesses();
  return repeatRun(scenario, history);
}

export function repeatRun(scenario: Scenario, history: Uint8Array): Divergence | undefined {
  const sink = memorySink();
  simulate(scenario, sink);
  const divergence = firstDivergence(history, sink.bytes());
  return divergence && { seed: scenario.seed, ...divergence };
}

/** Returns the first line in which two histories differ, or undefined if they record the same run. */
export function firstDivergence(first: Uint8Array, second: Uint8Array): Omit<Divergence, 'seed'> | undefined {
  if (Buffer.from(first).equals(second)) return undefined;
  const [a, b] = [splitLines(first), splitLines(second)];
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
  return createHash('sha256').update(splitLines(history).map(withoutMachineDetails).join('\n')).digest('hex');
}

/**
 * What a crashed program printed does not count, because a stack trace holds the program's path, which may differ on a
 * worker, and the link's own calls, which differ under hosting. The digests in checkpoints then differ too.
 * Nor does the header's description of a native run's machine count.
 */
function withoutMachineDetails(line: string): string {
  if (line.startsWith('{"touchstone":')) return line.replace(/,"native":\{"cpu":[^}]*\}/, '');
  if (line.startsWith('{"checkpoint":')) return line.replace(/"(sha256|crc32)":"\w+"/g, '');
  return line.replace(/^(\{"i":\d+,"t":\d+,"v":"run","k":"(?:exit|crash)",.*?"why":"[^":]*): (?:[^"\\]|\\.)*/, '$1');
}

function isSameLine(first: string, second: string | undefined): boolean {
  return first === second || (second !== undefined && withoutMachineDetails(first) === withoutMachineDetails(second));
}

function splitLines(bytes: Uint8Array): string[] {
  return Buffer.from(bytes).toString().trimEnd().split('\n');
}

/** Returns an empty list if the line is not an event, such as the header or a checkpoint. */
function parseEvent(line: string | undefined): { i: number; t: number; node?: string }[] {
  const parsed = line === undefined ? {} : JSON.parse(line);
  return typeof parsed.i === 'number' ? [parsed] : [];
}
