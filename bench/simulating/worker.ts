import { join } from 'node:path';
import type { trySeeds as TrySeeds } from '../../src/features/search/explore/try-seeds.js';
import type { openScenario as OpenScenario } from '../../src/run/open-scenario.js';
import { cpuMillisOf } from '../compare-checkouts.js';

/** A range of seeds to run. */
export interface SimulationRequest {
  first: number;
  count: number;
}
/** The total CPU time in milliseconds, and the total number of events. */
export interface SimulationCost {
  cost: number;
  events: number;
}

/**
 * Child process, started as `worker.js FOLDER SCENARIO`. Runs seeds of a scenario using the built checkout in FOLDER.
 */
const [folder, name] = process.argv.slice(2) as [string, string];
await import(join(folder, 'dist/src/features/index.js'));
const { trySeeds } = (await import(join(folder, 'dist/src/features/search/explore/try-seeds.js'))) as {
  trySeeds: typeof TrySeeds;
};
const { openScenario } = (await import(join(folder, 'dist/src/run/open-scenario.js'))) as {
  openScenario: typeof OpenScenario;
};
const scenario = openScenario(join(folder, 'scenarios', name));

process.on('message', ({ first, count }: SimulationRequest) => {
  let events = 0;
  const cost = cpuMillisOf(() => {
    events = trySeeds((seed) => ({ ...scenario, seed }), first, count).tally.covered.events;
  });
  process.send!({ cost, events } satisfies SimulationCost);
});
