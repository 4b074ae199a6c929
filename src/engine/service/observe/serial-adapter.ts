import { workloadStartTime } from '../../explore/shrink/timeline.js';
import { wereSentInTurn } from '../model/conflicts.js';
import { createSuiteScenario, type ScriptTracer, type SuiteInputs } from '../suite/suite.js';
import type { RaceScript } from './operation-scripts.js';

/**
 * An adapter with a lock or a blocking call sends one request at a time, so every race passes without having happened. Trials
 * record that themselves. A history with rules does not show it, so one run sends many requests at once, and its traffic is examined.
 */

/** With so many requests, at least two overlap even if the service is fast. */
const BURST_SIZE = 8;

export async function isRaceSentInTurn(inputs: SuiteInputs, race: RaceScript, trace: ScriptTracer): Promise<boolean> {
  // Declared requests are always sent concurrently.
  if (inputs.pilot.members!.adapter === undefined) return false;
  const { preparing, together } = race.firstRound;
  const burst = Array.from({ length: BURST_SIZE }, (_, i) => ({ ...together[i % 2], client: `c${i + 1}` }));
  const title = 'many requests at once';
  const { scenario } = createSuiteScenario(inputs, title, title, { steps: [...preparing, { together: burst }] });
  const run = await trace(scenario, { isOptional: true });
  if (run?.traffic === undefined) return false;
  const start = workloadStartTime(run.log);
  return wereSentInTurn(
    run.traffic.exchanges.filter((one) => one.start >= start),
    BURST_SIZE,
  );
}
