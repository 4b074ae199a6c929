import type { FaultModel } from '../../../history/fault-classes.js';
import type { SearchedSystem } from '../../../history/fault-kind-row.js';
import { FAULT_KINDS, type FaultKind, listFaultKinds, listGeneratedKinds } from '../../../history/fault-kinds.js';
import { traitsOf } from '../../../history/traits.js';
import { ALL_NODES, BUSIEST, parseAllBut } from '../../../system/faults/dynamic-targets.js';
import type { SearchSetup, System } from '../../../system/system.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import { listSparedMembers } from '../../clusters/members/section.js';
import { type FaultContext, type FaultEntry, type FaultPermissions, isNonEmpty, usesDisk } from './ingredient.js';
import type { SystemProfile } from './profile.js';

/** Decides which kinds of fault a search generates: those that the system tolerates, as amended by the user's flags. */

/** The kinds that the user has turned on or off. The system decides about the others. */
export type FaultChoice = Partial<Record<FaultKind, boolean>>;

const ASSUMED_KINDS = listFaultKinds(({ search }) => search?.isAssumed);

/**
 * Returns the key `tolerates` of a search's scenarios. A system is not excused from a fault merely because the search
 * leaves it out, so a kind that is off appears only if the simulator would otherwise inject it unasked.
 */
export function stateFaultChoice(choice: FaultChoice): { tolerates?: Partial<FaultModel> } {
  const tolerates: Partial<FaultModel> = {};
  for (const kind of listGeneratedKinds()) {
    const { tolerates: key, occursUnasked } = FAULT_KINDS[kind].search!;
    const isOn = choice[kind];
    if (key !== undefined && isOn !== undefined && (isOn || occursUnasked)) tolerates[key] = isOn;
  }
  return isNonEmpty(tolerates) ? { tolerates } : {};
}

interface ModelInputs {
  profile: SystemProfile;
  faults?: FaultChoice;
}

/** Returns a test for whether the scenarios of a setup may have a kind of fault. */
export function selectFaultKinds(
  definition: System,
  setup: SearchSetup,
  { profile, faults = {} }: ModelInputs,
): (kind: FaultKind) => boolean {
  const { spec } = definition;
  const cluster = clusterOf(definition);
  const { assumesOnlyPartitions, persistsState } = traitsOf(spec);
  const system: SearchedSystem = {
    tolerates: { ...spec.tolerates, skew: spec.tolerates.skew ?? setup.skew === true },
    usesDisk: usesDisk({ profile }),
    assumesOnlyPartitions,
    isServer: persistsState,
    sharesLocalhost: cluster?.members.network === 'shared',
    isOn: (kind) => faults[kind] ?? FAULT_KINDS[kind].search?.isDefault(system) === true,
  };
  const injectable: readonly string[] = profile.faultKinds ?? listGeneratedKinds('simulatedNodes');
  return (kind) => injectable.includes(kind) && system.isOn(kind);
}

export function permissionsOf(system: System, setup: SearchSetup, inputs: ModelInputs): FaultPermissions {
  const { crashKeepsWrites, noticesClientCrashes } = traitsOf(system.spec);
  return {
    allows: selectFaultKinds(system, setup, inputs),
    listSpared: (kind) => listSparedMembers(system, kind),
    isRequested: (kind) => inputs.faults?.[kind] === true,
    crashKeepsWrites,
    canCrashClients:
      noticesClientCrashes && Object.values(system.operations).some((operation) => 'program' in operation),
    retries: inputs.faults?.duplicate === false ? [] : (setup.idempotent ?? []),
  };
}

/** Returns what remains of a fault without the members that it must spare. In place of a power loss, those crash. */
export function spareMembers(fault: FaultEntry, context: Pick<FaultContext, 'nodes' | 'listSpared'>): FaultEntry[] {
  const kind = listFaultKinds().find((one) => one in fault)!;
  const spared = context.listSpared(kind);
  const { [kind]: target, ...timing } = fault;
  const targets = target === ALL_NODES ? context.nodes : ([target].flat() as string[]);
  const { from, to, node, disk } = Object(fault.when);
  // A trigger names one member or any, and a crash at a disk call would test much less.
  if (spared.length > 0 && target === 'sender' && disk !== undefined && node === undefined)
    return context.nodes
      .filter((one) => !spared.includes(one))
      .map((one) => ({ ...fault, when: { ...Object(fault.when), node: one } }));
  const candidates: Record<string, unknown> = {
    sender: from ?? node ?? spared,
    receiver: to ?? spared,
    [BUSIEST]: spared,
  };
  const mayBeSpared = (name: string) =>
    parseAllBut(name) !== undefined || spared.some((member) => [candidates[name] ?? name].flat().includes(member));
  if (spared.length === 0 || !targets.some(mayBeSpared)) return [fault];
  const others = targets.filter((name) => !mayBeSpared(name));
  const crash = { ...timing, crash: others.length > 0 ? targets.filter(mayBeSpared) : target };
  return [
    ...(others.length > 0 ? [{ ...fault, [kind]: others }] : []),
    ...(kind === 'power-loss' ? spareMembers(crash, context) : []),
  ];
}

/** Returns the kinds that are never generated. Disk faults are listed only for nodes that use a disk. */
export function listOmittedFaults(
  system: System,
  space: ModelInputs & { setups: readonly SearchSetup[] },
): FaultKind[] {
  const selections = space.setups.map((setup) => selectFaultKinds(system, setup, space));
  return listGeneratedKinds().filter((kind) => isRelevant(kind, space) && !selections.some((allows) => allows(kind)));
}

/** Returns the kinds that are off although ingredients use them without asking. The generator must remove them. */
export function listRemovedKinds(context: FaultContext): FaultKind[] {
  return ASSUMED_KINDS.filter((kind) => isRelevant(kind, context) && !context.allows(kind));
}

export function isAllowedFault(fault: FaultEntry, context: FaultContext): boolean {
  return !listRemovedKinds(context).some((kind) => kind in fault);
}

function isRelevant(kind: FaultKind, inputs: Pick<ModelInputs, 'profile'>): boolean {
  return FAULT_KINDS[kind].target !== 'disk' || usesDisk(inputs);
}

export function labelFaultKinds(faults: readonly FaultEntry[]): string[] {
  return listFaultKinds()
    .filter((kind) => faults.some((fault) => kind in fault))
    .map((kind) => FAULT_KINDS[kind].label);
}
