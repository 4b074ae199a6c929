import type { History } from '../../../history/history.js';
import { parseHistory } from '../../../history/io/read.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import type { Recorder } from '../../../history/recorder.js';
import type { SimulatedCode } from '../../../hosts/sim/incarnation.js';
import { sinkRecorderFactory } from '../../../run/recording.js';
import { startSimulation } from '../../../run/simulate.js';
import type { Scenario } from '../../../scenario/scenario.js';

/** A simulation that writes no file, and whose nodes can be looked into. */
export interface RepeatedRun {
  countEvents(): number;
  now(): number;
  codeOf(node: string): SimulatedCode | undefined;
  /** Returns whether the run has ended before `shouldPause` said so. */
  advance(shouldPause: () => boolean): boolean;
  /** Returns the events so far. */
  readHistory(): History;
}

/** `onStep` is called before each step of a user's program. Throws NotSimulableError. */
export function withRepeatedRun<Result>(
  scenario: Scenario,
  use: (run: RepeatedRun) => Result,
  onStep?: (node: string, run: RepeatedRun) => void,
): Result {
  const sink = memorySink();
  let recorder: Recorder;
  const { runner, advance, simulator } = startSimulation(
    scenario,
    (header) => (now, fail) => (recorder = sinkRecorderFactory(sink, header)(now, fail)),
    undefined,
    { onStep: (node) => onStep?.(node, run) },
  );
  const run: RepeatedRun = {
    countEvents: () => recorder.count,
    now: simulator.now,
    codeOf: (node) => simulator.machineOf(node).latestCode,
    advance,
    readHistory() {
      runner.flush();
      return parseHistory(sink.bytes(), 'the repeated run');
    },
  };
  try {
    return use(run);
  } finally {
    simulator.close();
  }
}

/** Returns the first event up to `last` in which two histories differ. */
export function findFirstChangedEvent(recorded: History, repeated: History, last: number): number | undefined {
  const describe = (one: History, row: number) => row < one.length && `${one.time[row]} ${one.bodyText(row)}`;
  for (let row = 0; row <= last; row++) if (describe(recorded, row) !== describe(repeated, row)) return row;
  return undefined;
}
