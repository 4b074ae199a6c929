import type { Scenario } from '../scenario/scenario.js';
import { setActivityDetail } from '../support/activity.js';
import type { RunResult } from './result.js';

/**
 * A simulation blocks its thread, so it has to look up by itself. A few times a second, it says how far it has got, and asks
 * whether it should stop. A run that is over sooner does neither. Only a request to stop can change a history.
 */
export interface SimulationWatch {
  /** Reports at once, for a run whose programs take long to start. */
  announce(): void;
  /** See SimulatorOptions. */
  onStep(node: string, isStartup: boolean): void;
  /** Call between the simulator's steps, where a run can be aborted. */
  shouldStop(): boolean;
  /** Returns whether the run was asked to stop. */
  isStopped(): boolean;
  end(): void;
}

/** A run that an interrupt has cut short. Its history is sealed as unsettled. */
export interface InterruptedRun {
  scenario: Scenario;
  recorded: { history: Uint8Array; outcome: Pick<RunResult, 'output'> };
}

/** Takes such a run past the callers of a synchronous simulation, so that none of them counts it or compares it with another. */
export class RunInterruptedError extends Error {
  override name = 'RunInterruptedError';
  readonly run: InterruptedRun;

  constructor(run: InterruptedRun) {
    super('interrupted');
    this.run = run;
  }
}

let isStopRequested = (): boolean => false;

/** Makes the simulations of this process stop once `isRequested` returns true. Signals cannot reach a blocked thread. */
export function stopSimulationsWhen(isRequested: () => boolean): void {
  isStopRequested = isRequested;
}

const INTERVAL_MS = 250;
/** A step of a built-in node is so short that reading the clock each time would slow a search down. */
const STEPS_PER_CLOCK_READING = 256;

export function watchSimulation(
  seed: number,
  readVirtualTime: () => number,
  readClock = () => performance.now(),
): SimulationWatch {
  /** The real time that each program has taken since the last report. */
  const spent = new Map<string, number>();
  let current: string | undefined;
  let readAt = readClock();
  let dueAt = readAt + INTERVAL_MS;
  let steps = 0;
  let hasReported = false;
  let isStopped = false;

  function updateClock(): void {
    const now = readClock();
    if (current !== undefined) spent.set(current, (spent.get(current) ?? 0) + now - readAt);
    readAt = now;
    if (now >= dueAt) report([...spent].sort(([, a], [, b]) => b - a)[0]?.[0]);
  }

  function report(busiest: string | undefined): void {
    const busy = busiest === undefined ? '' : `, ${busiest} is busy`;
    setActivityDetail(`seed ${seed} at ${(readVirtualTime() / 1e9).toFixed(3)} virtual s${busy}`);
    spent.clear();
    dueAt = readAt + INTERVAL_MS;
    hasReported = true;
    isStopped ||= isStopRequested();
  }

  return {
    announce: () => report(undefined),
    onStep(node, isStartup) {
      current ??= node;
      updateClock();
      current = node;
      // Nothing can be said during a step.
      if (isStartup) report(node);
    },
    shouldStop() {
      if (++steps % STEPS_PER_CLOCK_READING === 0) updateClock();
      return isStopped;
    },
    isStopped: () => isStopped,
    end: () => void (hasReported && setActivityDetail(undefined)),
  };
}
