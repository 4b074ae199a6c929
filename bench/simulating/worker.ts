import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { trySeeds as TrySeeds } from '../../src/engine/explore/try-seeds.js';
import type { openScenario as OpenScenario } from '../../src/engine/run/open-scenario.js';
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
// Older checkouts have no engine folder.
const engine = [join(folder, 'dist/src/engine')].find(existsSync) ?? join(folder, 'dist/src');
const { trySeeds } = (await import(join(engine, 'explore/try-seeds.js'))) as {
  trySeeds: typeof TrySeeds;
};
const { openScenario } = (await import(join(engine, 'run/open-scenario.js'))) as {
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
