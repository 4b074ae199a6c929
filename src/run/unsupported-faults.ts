import { traitsOf } from '../history/traits.js';
import { listPlannedRows, planOf, SECTIONS } from '../scenario/section.js';
import type { FaultTrigger, UnsupportedHosts } from '../system/faults/fault.js';
import { findUnsupportedHosts } from '../system/faults/host-support.js';
import { FAULTS } from '../system/faults/registry.js';
import { type HostNeeds, testbedOf } from './testbed.js';

/** Returns an error message if the host cannot run the scenario or one of its faults. */
export function findUnsupportedFault(host: keyof UnsupportedHosts, scenario: HostNeeds): string | undefined {
  const testbed = testbedOf(scenario);
  if (scenario.isRecorded && testbed.needsRecordedCommands(scenario, host === 'sim'))
    return 'the run used an outside system, and the commands in a history are never run. Run the scenario file again.';
  for (const section of host === 'nats' ? listPlannedRows(scenario, SECTIONS) : []) {
    const why = section.whyOnlySimulated?.(planOf(scenario, section));
    if (why !== undefined) return why;
  }
  return testbed.whyUnsupported(scenario, host, (remedy = REMEDY[host]) => checkFaults(host, scenario, remedy));
}

function checkFaults(
  host: keyof UnsupportedHosts,
  { faults, definition }: HostNeeds,
  remedy: string,
): string | undefined {
  for (const { number, fault, options, trigger } of faults) {
    const why =
      (host === 'nats' ? SIMULATED_TRIGGERS.find(([key]) => hasTriggerKey(trigger, key))?.[1] : undefined) ??
      findUnsupportedHosts(FAULTS[fault]!, options, { traits: traitsOf(definition.spec) })[host];
    if (why !== undefined) return `fault ${number} (${fault}) is not supported ${WHERE[host]}: ${why}. ${remedy}.`;
  }
  return undefined;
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
