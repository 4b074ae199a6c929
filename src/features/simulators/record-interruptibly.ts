import { advanceInSlices } from '../../run/simulate.js';
import { type Recording, type RecordingOptions, startRecording } from '../../run/simulate-in-memory.js';
import type { InterruptedRun } from '../../run/simulation-watch.js';
import type { Scenario } from '../../scenario/scenario.js';
import { yieldToEventLoop } from '../../support/real-timers.js';

export interface InterruptibleOptions extends RecordingOptions {
  /** Receives the run if the signal cuts it short. */
  onInterrupted?: ((run: InterruptedRun) => void) | undefined;
}

/** Like recordInSimulation, but lets the event loop run now and then. Returns undefined soon after `signal` is aborted. */
export async function recordInterruptibly(
  signal: AbortSignal | undefined,
  scenario: Scenario,
  maxEvents: number,
  { onInterrupted, ...options }: InterruptibleOptions,
): Promise<Recording | undefined> {
  await yieldToEventLoop();
  if (signal?.aborted) return undefined;
  const { finish, ...simulation } = startRecording(scenario, maxEvents, options);
  await advanceInSlices(simulation, signal);
  if (signal?.aborted) onInterrupted?.(simulation.toInterruptedRun());
  return signal?.aborted ? undefined : finish();
}
