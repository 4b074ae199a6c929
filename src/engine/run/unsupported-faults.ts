import type { UnsupportedHosts } from '../../runtime/faults/fault.js';
import { hasOnlyMembers } from '../../runtime/faults/outside-plan.js';
import { FAULTS } from '../../runtime/faults/registry.js';
import { findUnsupportedMemberFault } from '../../runtime/members/requirements.js';
import type { Scenario } from '../scenario/scenario.js';

/** Returns an error message for an outside system or a fault that the host does not support, or undefined if it supports them all. */
export function findUnsupportedFault(
  host: keyof UnsupportedHosts,
  { faults, outside, stalls = [] }: Pick<Scenario, 'faults' | 'outside' | 'stalls'>,
): string | undefined {
  const simulatesMembers = host === 'sim' && outside !== undefined && hasOnlyMembers(outside);
  if (outside?.isRecorded && !simulatesMembers)
    return 'the run used an outside system, and the commands in a history are never run. Run the scenario file again.';
  if (outside?.members !== undefined && host === 'sim' && !simulatesMembers)
    return 'the commands, variables and proxies under "outside" exist only in real time. Remove them, or run the scenario without --sim.';
  if (outside !== undefined && host === 'sim' && !simulatesMembers)
    return 'an outside system cannot be simulated, because it runs in real time. Run the scenario without --sim, or explore it with --nats.';
  if (stalls.length > 0 && host === 'nats') return `only the simulator can stall threads. ${REMEDY.nats}.`;
  for (const { number, fault, options, trigger } of faults) {
    const hasDiskTrigger = 'when' in trigger && trigger.when !== undefined && 'disk' in trigger.when;
    const why =
      hasDiskTrigger && host === 'nats'
        ? 'only a simulated disk can trigger a fault'
        : FAULTS[fault]!.unsupported?.(options)[host];
    if (why === undefined) continue;
    const where = outside?.members !== undefined && host === 'nats' ? 'in real time' : WHERE[host];
    return `fault ${number} (${fault}) is not supported ${where}: ${why}. ${outside === undefined || hasOnlyMembers(outside) ? REMEDY[host] : 'Remove it'}.`;
  }
  return simulatesMembers ? undefined : outside?.members && findUnsupportedMemberFault(outside, faults);
}

/** Like findUnsupportedFault, for the host and the broker that the user chose. */
export function findFaultUnsupportedBy(
  host: { kind: 'sim' } | { kind: 'nats'; broker: string },
  scenario: Pick<Scenario, 'faults' | 'outside'>,
): string | undefined {
  const isExternalBroker = host.kind === 'nats' && host.broker !== 'embedded';
  return (
    findUnsupportedFault(host.kind, scenario) ??
    (isExternalBroker ? findUnsupportedFault('server', scenario) : undefined)
  );
}

const WHERE = { sim: 'in simulation', nats: 'on a broker', server: 'on this broker' };
const REMEDY = {
  sim: 'Run the scenario on a broker',
  nats: 'Run the scenario with --sim',
  server: 'Run the scenario without --nats',
};
