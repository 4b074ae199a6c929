import { FAULT_KINDS, type FaultKind } from '../../history/fault-kinds.js';
import { traitsOf } from '../../history/traits.js';
import { type Fault, FaultError, type FaultTargets, type UnsupportedHosts } from './fault.js';

/** Applies the column `hosts` of FAULT_KINDS to a system with nodes, or to one with members. */

type SystemKind = Pick<FaultTargets, 'traits'>;

/** Returns why each host cannot inject a fault with these options. */
export function findUnsupportedHosts(fault: Fault, options: unknown, system: SystemKind): UnsupportedHosts {
  return { ...findRefusals(fault.name, system), ...fault.unsupported?.(options) };
}

/** The same for a fault that `random` or `nemesis` generates. Histories record the result. */
export function findGeneratorRefusals(fault: Fault, options: unknown, system: SystemKind): UnsupportedHosts {
  return { ...findUnsupportedHosts(fault, options, system), ...fault.unsupportedIfGenerated?.(options) };
}

/** Returns why a system can have this kind of fault neither in the simulator nor in real time. */
export function whyNoHostHas(kind: FaultKind, system: SystemKind): string | undefined {
  const { sim, nats } = findRefusals(kind, system);
  return nats === undefined ? undefined : sim;
}

/** Parses a scenario entry of this fault, without its timing, into its options. Throws FaultError. */
export function resolveFaultEntry(fault: Fault, entry: Record<string, unknown>, targets: FaultTargets): unknown {
  const { name } = fault;
  const why = whyNoHostHas(name, targets);
  if (why !== undefined)
    throw new FaultError(`${name} is not supported on ${faultHostsOf(targets).targets}: ${why}`, [name]);
  if (targets.undeclared?.[name]) throw new FaultError(`${name} is not possible: ${targets.undeclared[name]}`, [name]);
  const { [name]: value, ...siblings } = entry;
  return fault.resolve(value, siblings, targets);
}

function faultHostsOf({ traits = traitsOf(undefined) }: SystemKind) {
  return traits.faultHosts;
}

function findRefusals(kind: FaultKind, system: SystemKind): UnsupportedHosts {
  const { hosts } = FAULT_KINDS[kind];
  const columns = faultHostsOf(system);
  const sim = hosts[columns.sim];
  const nats = hosts[columns.nats];
  return {
    ...(typeof sim === 'object' && { sim: sim.refusal }),
    ...(typeof nats === 'object' && { nats: nats.refusal }),
  };
}
