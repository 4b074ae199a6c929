import { tryLaunchersForRun } from '../../../run/launcher.js';
import { type CheckedRecording, type checkInSimulation, checkRecording } from '../../../run/simulate-in-memory.js';
import { recordInterruptibly } from '../../simulators/record-interruptibly.js';

/** Like checkInSimulation, but lets the event loop run now and then. Returns undefined soon after `signal` is aborted. */
export async function checkInterruptibly(
  signal: AbortSignal | undefined,
  ...[scenario, maxEvents = Infinity, overrides, { budget, ...options } = {}]: Parameters<typeof checkInSimulation>
): Promise<CheckedRecording | undefined> {
  const run = await tryLaunchersForRun(scenario, (chosen) => recordInterruptibly(signal, chosen, maxEvents, options));
  return run && checkRecording(scenario, run, overrides, budget);
}
