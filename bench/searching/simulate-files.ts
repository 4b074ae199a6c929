import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { simulateFromSnapshots } from '../../src/features/simulators/native/snapshot-runs.js';
import type { digestRun } from '../../src/run/divergence.js';
import type { SnapshotUse } from '../../src/run/launcher.js';
import type { openScenario } from '../../src/run/open-scenario.js';
import type { checkInSimulation } from '../../src/run/simulate-in-memory.js';

// Usage: simulate-files.js CHECKOUT snapshots|plain FILE... Simulates and checks scenarios in one process, as a worker of
// that checkout's search does. Prints each verdict and digest as JSON.

interface Modules {
  digestRun: typeof digestRun;
  openScenario: typeof openScenario;
  checkInSimulation: typeof checkInSimulation;
  simulateFromSnapshots: typeof simulateFromSnapshots;
}

const [checkout, mode, ...files] = process.argv.slice(2);
await import(join(checkout, 'dist/src/features/index.js'));
const load = (path: string): Promise<Modules> => import(pathToFileURL(join(checkout, 'dist/src', path)).href);
const [divergence, opener, simulator] = await Promise.all(
  ['run/divergence.js', 'run/open-scenario.js', 'run/simulate-in-memory.js'].map(load),
);
const snapshots = mode === 'snapshots' ? await load('features/simulators/native/snapshot-runs.js') : undefined;

const runs = files.map((file) => {
  const scenario = opener.openScenario(file);
  const simulate = (snapshots?: SnapshotUse) => simulator.checkInSimulation(scenario, Infinity, {}, { snapshots });
  const restored = snapshots?.simulateFromSnapshots(scenario, simulate);
  const { verdict, serialize } = restored?.result ?? simulate();
  return {
    verdict: verdict.verdict,
    digest: divergence.digestRun(serialize()),
    isRestored: (restored?.use?.restored.length ?? 0) > 0,
  };
});
process.stdout.write(JSON.stringify(runs), () => process.exit());
