import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { scenarioOfSeed as ScenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import type { planGeneratedSource as PlanGeneratedSource } from '../generated-source.js';

/**
 * Child process, started as `write-scenarios.js CHECKOUT SYSTEM FOLDER SEED...`. Writes the scenario that the built checkout
 * generates for each seed to FOLDER/SEED.yaml.
 */
const [checkout, system, folder, ...seeds] = process.argv.slice(2) as [string, string, string, ...string[]];
await import(join(checkout, 'dist/src/features/index.js'));
const { planGeneratedSource } = (await import(join(checkout, 'dist/bench/generated-source.js'))) as {
  planGeneratedSource: typeof PlanGeneratedSource;
};
const { scenarioOfSeed } = (await import(join(checkout, 'dist/src/features/search/explore/scenario-source.js'))) as {
  scenarioOfSeed: typeof ScenarioOfSeed;
};
const source = await planGeneratedSource(system);
for (const seed of seeds) {
  // An older checkout would refuse a newer revision, and a newer one would migrate the scenario.
  const { revision: _revision, ...document } = scenarioOfSeed(source, Number(seed)).source as { revision?: number };
  writeFileSync(join(folder, `${seed}.yaml`), JSON.stringify({ ...document, system }));
}
