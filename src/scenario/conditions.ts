import type { Conditions, FaultModel } from '../history/fault-classes.js';
import { conditionsOfFault } from '../history/fault-kinds.js';
import type { Scenario } from './scenario.js';

/** Returns the faults that the system must tolerate in this scenario. */
export function faultModelOf({ definition, tolerates }: Pick<Scenario, 'definition' | 'tolerates'>): FaultModel {
  return { ...definition.spec.tolerates, ...tolerates };
}

/** Returns which of the conditions in a spec's `tolerates` the scenario's network and faults can cause. */
export function conditionsOf({
  network,
  faults,
  callerDriven,
}: Pick<Scenario, 'network' | 'faults' | 'callerDriven'>): Conditions {
  // The caller may still add any fault.
  if (callerDriven !== undefined) return { loss: true, duplication: true, reordering: true, crashes: true };
  const conditions: Conditions = {
    loss: network.loss > 0,
    duplication: network.duplicate > 0,
    reordering: network.order === 'any',
    crashes: false,
  };
  for (const { fault, options } of faults) {
    const broken = conditionsOfFault(fault, options);
    for (const [name, value] of Object.entries(broken)) if (value) conditions[name as keyof Conditions] = true;
  }
  return conditions;
}

/** Datagrams are lost or reordered only if the system tolerates that, or if the scenario asks for it. */
export function udpGuaranteesOf(scenario: Scenario) {
  const tolerated = faultModelOf(scenario);
  const caused = conditionsOf(scenario);
  return { isLossless: !tolerated.loss && !caused.loss, isOrdered: !tolerated.reordering && !caused.reordering };
}
