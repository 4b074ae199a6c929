import { findUnsupportedMemberFault, whyOnlySimulated } from '../features/clusters/members/requirements.js';
import { membersOf } from '../features/clusters/members/section.js';
import { outsideOf } from '../features/clusters/outside/section.js';
import { actsOnTraffic, needsProxies, type ProxyNeeds, whyNoProxies } from '../features/clusters/setup/proxy-use.js';
import { listedStallsOf, longStallsOf } from '../features/simulators/stalls/section.js';
import { traitsOf } from '../history/traits.js';
import type { Scenario } from '../scenario/scenario.js';
import type { FaultTrigger, UnsupportedHosts } from './faults/fault.js';
import { findUnsupportedHosts } from './faults/host-support.js';
import { FAULTS } from './faults/registry.js';

type HostNeeds = ProxyNeeds & Pick<Scenario, 'definition' | 'plans' | 'isRecorded' | 'live'>;

/** Returns whether running a history's scenario again would start an outside system or real servers. */
export function needsRecordedCommands(scenario: HostNeeds, isSimulated: boolean): boolean {
  const { definition } = scenario;
  const outside = outsideOf(scenario);
  const members = membersOf(scenario);
  if (outside !== undefined) return true;
  // The stand-in for a history's system has members in its spec, but no plan for them.
  return members === undefined ? definition.spec.members !== undefined : !isSimulated;
}

/** Returns an error message for an outside system or a fault that the host does not support, or undefined if it supports them all. */
export function findUnsupportedFault(host: keyof UnsupportedHosts, scenario: HostNeeds): string | undefined {
  const { faults } = scenario;
  const outside = outsideOf(scenario);
  const members = membersOf(scenario);
  const stalls = listedStallsOf(scenario) ?? [];
  if (scenario.isRecorded && needsRecordedCommands(scenario, host === 'sim'))
    return 'the run used an outside system, and the commands in a history are never run. Run the scenario file again.';
  if (outside !== undefined && host === 'sim')
    return members === undefined
      ? 'an outside system cannot be simulated, because it runs in real time. Run the scenario without --sim, or explore it with --nats.'
      : 'the commands, variables and proxies under "outside" exist only in real time. Remove them, or run the scenario without --sim.';
  if ((stalls.length > 0 || longStallsOf(scenario)) && host === 'nats')
    return `only the simulator can stall threads. ${REMEDY.nats}.`;
  const obstacle = host === 'nats' && needsProxies(scenario) ? whyNoProxies(scenario) : undefined;
  if (host === 'nats' && scenario.live !== undefined && faults.some(actsOnTraffic))
    return 'a live run can act on the requests of members only with --sim.';
  if (obstacle !== undefined)
    return `the scenario acts on the requests of members, which cannot be decoded in real time here: ${obstacle}. Change that${outside === undefined ? ', or run the scenario with --sim' : ''}.`;
  for (const { number, fault, options, trigger } of faults) {
    const why =
      (host === 'nats' ? SIMULATED_TRIGGERS.find(([key]) => hasTriggerKey(trigger, key))?.[1] : undefined) ??
      findUnsupportedHosts(FAULTS[fault]!, options, { traits: traitsOf(scenario.definition.spec) })[host];
    if (why === undefined) continue;
    return `fault ${number} (${fault}) is not supported ${WHERE[host]}: ${why}. ${outside === undefined ? REMEDY[host] : 'Remove it'}.`;
  }
  return members === undefined || host === 'sim'
    ? undefined
    : (whyOnlySimulated(members) ?? findUnsupportedMemberFault(scenario, faults));
}

/** Like findUnsupportedFault, for the host and the broker that the user chose. */
export function findFaultUnsupportedBy(
  host: { kind: 'sim' } | { kind: 'nats'; broker: string },
  scenario: HostNeeds,
): string | undefined {
  const isExternalBroker = host.kind === 'nats' && host.broker !== 'embedded';
  return (
    findUnsupportedFault(host.kind, scenario) ??
    (isExternalBroker ? findUnsupportedFault('server', scenario) : undefined)
  );
}

function hasTriggerKey(trigger: FaultTrigger, key: string): boolean {
  return 'when' in trigger && trigger.when !== undefined && key in trigger.when;
}

/** The keys of `when` that need the simulator, each with the reason. */
const SIMULATED_TRIGGERS = [
  ['disk', 'only a simulated disk can trigger a fault'],
  ['packet', 'only a simulated network can trigger a fault'],
  ['prints', 'only the output of a simulated program can trigger a fault'],
  ['stall', 'only the simulator can stall threads'],
] as const;

const WHERE = { sim: 'in simulation', nats: 'in real time', server: 'on this broker' };
const REMEDY = {
  sim: 'Run the scenario on a broker',
  nats: 'Run the scenario with --sim',
  server: 'Run the scenario without --nats',
};
