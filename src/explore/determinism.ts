import { memorySink } from '../history/io/recorder/sinks.js';
import type { RunResult } from '../run/result.js';
import { runInSimulation, simulate } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';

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

/**
 * Runs a scenario twice and compares the histories byte by byte. A node program must depend only on its context. The
 * histories differ if it reads a real clock, generates its own random numbers, or keeps state between runs.
 */
export function runTwice(scenario: Scenario): { result: RunResult; divergence?: Divergence } {
  const result = runInSimulation(scenario);
  const secondRun = memorySink();
  simulate(scenario, secondRun);
  const divergence = firstDivergence(result.bytes!, secondRun.bytes());
  return divergence === undefined ? { result } : { result, divergence: { seed: scenario.seed, ...divergence } };
}

/** Returns the first line in which two histories differ, or undefined if they are equal. */
export function firstDivergence(first: Uint8Array, second: Uint8Array): Omit<Divergence, 'seed'> | undefined {
  if (Buffer.from(first).equals(second)) return undefined;
  const [a, b] = [splitLines(first), splitLines(second)];
  const line = a.findIndex((text, index) => text !== b[index]);
  const index = line < 0 ? a.length : line;
  const [event] = [a[index], b[index]].flatMap(parseEvent).sort((x, y) => x.t - y.t);
  return {
    row: event?.i ?? -1,
    ...(event?.node !== undefined && { node: event.node }),
    ...(a[index] !== undefined && { first: a[index] }),
    ...(b[index] !== undefined && { second: b[index] }),
  };
}

function splitLines(bytes: Uint8Array): string[] {
  return Buffer.from(bytes).toString().trimEnd().split('\n');
}

/** Returns an empty list if the line is not an event, such as the header or a checkpoint. */
function parseEvent(line: string | undefined): { i: number; t: number; node?: string }[] {
  const parsed = line === undefined ? {} : JSON.parse(line);
  return typeof parsed.i === 'number' ? [parsed] : [];
}
