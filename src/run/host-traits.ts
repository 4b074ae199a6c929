import type { System } from '../system/system.js';
import { testbedOf } from './testbed.js';
import type { HostTraits } from './testbed-setup.js';

/** Returns the traits of the host on which a system is explored, unless the user names a broker. */
export function searchHostOf(system: System, wantsSimulation: boolean): HostTraits {
  return testbedOf(system).setup.describeSearchHost(wantsSimulation);
}

/** Whether a search of the system is simulated without `--sim`, so that it takes `--nats` to run in real time. */
export function isSimulatedByDefault(system: System): boolean {
  return searchHostOf(system, false).repeatsRuns;
}
