import type { OutsidePlan } from '../../runtime/faults/outside-plan.js';
import { whyNoLossyDisk, whyNoPartitions } from '../../runtime/outside/members/requirements.js';
import type { System } from '../../systems/api/system.js';

/** What a search needs to know about the host of its runs. */
export interface HostTraits {
  /** Whether a seed repeats its run exactly. Only then can a failure be shrunk, and the nodes be measured. */
  repeatsRuns: boolean;
  /** The kinds of fault that the host has, each with a test for why this machine cannot inject it. The default is all. */
  faults?: Readonly<Record<string, (plan: OutsidePlan) => string | undefined>>;
}

const SIMULATOR: HostTraits = { repeatsRuns: true };

const REAL_SERVERS: HostTraits = {
  repeatsRuns: false,
  faults: { pause: () => undefined, partition: whyNoPartitions, crash: () => undefined, 'power-loss': whyNoLossyDisk },
};

/** Returns the traits of the host on which a system is explored, unless the user names a broker. */
export function searchHostOf({ cluster }: System): HostTraits {
  return cluster === undefined ? SIMULATOR : REAL_SERVERS;
}
