import { fromPortableScenario, type PortableScenario } from '../../../run/open-system.js';
import { type KnownRun, serveTasks } from '../../../run/worker-pool.js';
import { performHosted } from '../../simulators/lockstep/hosted/hosted-work.js';
import { HostingError } from '../../simulators/lockstep/hosted/hosting.js';
import { simulateVariant, type Variant } from './variant.js';

export interface VariantTask extends Omit<Variant, 'scenario'> {
  key: string;
  scenario: PortableScenario;
  hosting: KnownRun | undefined;
}

// Worker process: simulates one variant at a time.
serveTasks(({ hosting, ...task }: VariantTask) => {
  const variant = { ...task, scenario: fromPortableScenario(task.scenario) };
  if (hosting === undefined) return simulateVariant(variant);
  const openKnown = () => fromPortableScenario(hosting.scenario);
  return performHosted(openKnown, hosting.digest, () => {
    const result = simulateVariant(variant);
    // Only a run in the program's own processes can show that it cannot be simulated.
    if (result.end === 'not-simulable') throw new HostingError(result.end);
    return result;
  });
});
