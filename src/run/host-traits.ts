import type { System } from '../banks/system/system.js';
import { clusterOf } from '../features/clusters/adapter/api/members.js';
import type { FaultHost } from '../history/fault-kind-row.js';

/** What a search needs to know about the host of its runs. */
export interface HostTraits {
  /** Whether a seed repeats its run exactly. Only then can a failure be shrunk. */
  repeatsRuns: boolean;
  /** Whether pilot runs can see the system's messages and timers. */
  showsMessages: boolean;
  /** Whether a run takes seconds, so that there is time for dozens of runs and not for thousands. */
  hasCostlyRuns: boolean;
  /** Its column in FAULT_KINDS. */
  faultHost: FaultHost;
}

const SIMULATOR: HostTraits = {
  repeatsRuns: true,
  showsMessages: true,
  hasCostlyRuns: false,
  faultHost: 'simulatedNodes',
};

const REAL_SERVERS: HostTraits = {
  repeatsRuns: false,
  showsMessages: false,
  hasCostlyRuns: true,
  faultHost: 'realMembers',
};

const SIMULATED_SERVERS: HostTraits = {
  repeatsRuns: true,
  showsMessages: false,
  hasCostlyRuns: true,
  faultHost: 'simulatedMembers',
};

/** Returns the traits of the host on which a system is explored, unless the user names a broker. Members are simulated only on request. */
export function searchHostOf(system: System, wantsSimulation: boolean): HostTraits {
  const cluster = clusterOf(system);
  if (cluster === undefined) return SIMULATOR;
  return wantsSimulation ? SIMULATED_SERVERS : REAL_SERVERS;
}

/** Whether a search of the system is simulated without `--sim`, so that it takes `--nats` to run in real time. */
export function isSimulatedByDefault(system: System): boolean {
  return searchHostOf(system, false).repeatsRuns;
}
