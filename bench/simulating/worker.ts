import { join } from 'node:path';
import type { trySeeds as TrySeeds } from '../../src/explore/try-seeds.js';
import type { openScenario as OpenScenario } from '../../src/run/open-scenario.js';
import { cpuMillisOf } from '../compare-checkouts.js';

/** What a child process is asked to run, and what that took: milliseconds of a core, and events. */
export interface SimulationRequest {
  first: number;
  count: number;
}
export interface SimulationCost {
  cost: number;
  events: number;
}

/** A child process: `seeds.js FOLDER SCENARIO` runs seeds of a scenario with the code of a checkout, built, of any commit. */
const [folder, name] = process.argv.slice(2) as [string, string];
const { trySeeds } = (await import(join(folder, 'dist/src/explore/try-seeds.js'))) as { trySeeds: typeof TrySeeds };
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
