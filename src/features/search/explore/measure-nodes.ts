import { digestRun } from '../../../run/divergence.js';
import { hasHostablePrograms } from '../../../run/launcher.js';
import { fromPortableScenario, toPortableScenario } from '../../../run/open-system.js';
import { runWorkerPool } from '../../../run/worker-pool.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { FaultChoice } from '../generate/fault-model.js';
import { measureProfile, observeCalmRun } from '../generate/pilot.js';
import type { SystemProfile } from '../generate/profile.js';
import { createPilotRuns, type PilotViolation } from './pilot-runs.js';
import type { PilotTask, PilotTaskResult } from './worker.js';

/** What the pilot runs have shown. */
export interface Measurement {
  profile: SystemProfile;
  /** See `PilotRuns`. */
  listViolations(): PilotViolation[];
}

/**
 * Performs the pilot runs of nodes. After the first, a worker hosts them if it can. Throws NotSimulableError.
 */
export async function measureNodes(
  pilot: Scenario,
  faults: FaultChoice = {},
  runs = createPilotRuns(),
): Promise<Measurement> {
  const calm = observeCalmRun(pilot, runs);
  const isHostable = hasHostablePrograms(pilot) && calm.broken === undefined;
  const hosted = isHostable
    ? await measureInWorker({
        pilot: toPortableScenario(pilot),
        faults,
        hosting: { digest: digestRun(calm.serialize()) },
      })
    : undefined;
  if (hosted === undefined)
    return { profile: measureProfile(pilot, faults, runs), listViolations: () => runs.listViolations(pilot) };
  const { profile, violations } = hosted;
  return {
    profile,
    listViolations: () =>
      violations.map(({ scenario, rules }) => ({ scenario: fromPortableScenario(scenario), rules })),
  };
}

/** Returns undefined if hosting has failed in any way. The programs' own processes then give the diagnosis. */
async function measureInWorker(task: PilotTask): Promise<PilotTaskResult | undefined> {
  const tasks = [task];
  let measured: PilotTaskResult | undefined;
  await runWorkerPool<PilotTask, PilotTaskResult>({
    entry: 'src/features/search/explore/worker.ts',
    jobs: 1,
    isHosting: true,
    next: () => tasks.shift(),
    onResult: (result) => (measured = result),
    onHostingFailure: () => false,
  });
  return measured;
}
