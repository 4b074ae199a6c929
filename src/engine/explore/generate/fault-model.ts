import type { FaultModel } from '../../../history/header.js';
import { traitsOf } from '../../../history/traits.js';
import type { SearchSetup, System } from '../../../systems/api/system.js';
import { type FaultEntry, isNonEmpty, type Tolerances } from './ingredient.js';
import type { SystemProfile } from './profile.js';

/** Decides which kinds of fault a search generates: those that the system tolerates, as amended by the user's flags. */

/** The kinds that can be generated, by their names in a scenario, and what a report calls them. */
export const FAULT_KIND_LABELS = {
  partition: 'partitions',
  pause: 'pauses',
  delay: 'delays',
  loss: 'message loss',
  reorder: 'reordering',
  duplicate: 'duplicates',
  'reset-connections': 'connection resets',
  crash: 'crashes',
  'power-loss': 'power loss',
  'torn-write': 'torn writes',
  'failed-sync': 'failed syncs',
  'slow-sync': 'slow syncs',
  'disk-full': 'full disks',
  skew: 'wrong clocks',
};

export type FaultKind = keyof typeof FAULT_KIND_LABELS;

export const GENERATED_FAULT_KINDS = Object.keys(FAULT_KIND_LABELS) as FaultKind[];
export const DISK_FAULT_KINDS: readonly FaultKind[] = ['torn-write', 'failed-sync', 'slow-sync', 'disk-full'];

/** The kinds that the user has turned on or off. The system decides about the others. */
export type FaultChoice = Partial<Record<FaultKind, boolean>>;

export const TOLERATES_KEYS: Partial<Record<FaultKind, keyof FaultModel>> = {
  loss: 'loss',
  reorder: 'reordering',
  duplicate: 'duplication',
  'reset-connections': 'loss',
  crash: 'crashes',
  'power-loss': 'powerLoss',
  skew: 'skew',
};

/** Returns a kind and those that it cannot occur without. A failed sync drops written data, as only a power loss may. */
export function withPrerequisites(kind: FaultKind): FaultKind[] {
  if (kind === 'torn-write' || kind === 'failed-sync') return [kind, 'power-loss', 'crash'];
  // A node may answer a full disk by exiting, which counts as a crash.
  return kind === 'power-loss' || kind === 'disk-full' ? [kind, 'crash'] : [kind];
}

/**
 * Returns the key `tolerates` of a search's scenarios. A system is not excused from a fault merely because the search
 * leaves it out, so a kind that is off appears only if the simulator would otherwise inject it unasked.
 */
export function stateFaultChoice(choice: FaultChoice): { tolerates?: Partial<FaultModel> } {
  const tolerates: Partial<FaultModel> = {};
  for (const kind of GENERATED_FAULT_KINDS) {
    const [key, isOn] = [TOLERATES_KEYS[kind], choice[kind]];
    if (key === undefined || isOn === undefined) continue;
    if (isOn || kind === 'reorder' || kind === 'power-loss') tolerates[key] = isOn;
  }
  return isNonEmpty(tolerates) ? { tolerates } : {};
}

interface ModelInputs {
  profile: SystemProfile;
  faults?: FaultChoice;
}

/** Returns for each kind whether the scenarios of a setup may have it. */
export function selectFaultKinds(
  { spec }: System,
  setup: SearchSetup,
  { profile, faults = {} }: ModelInputs,
): Record<FaultKind, boolean> {
  const { loss, reordering, duplication, crashes, powerLoss = true, skew } = spec.tolerates;
  const { assumesOnlyPartitions, hasMembers } = traitsOf(spec);
  const usesDisk = isNonEmpty(profile.diskCalls);
  const crash = faults.crash ?? (crashes && (usesDisk || hasMembers || !assumesOnlyPartitions));
  const losesWrites = faults['power-loss'] ?? (crash && powerLoss);
  return {
    partition: true,
    pause: true,
    delay: true,
    loss,
    reorder: reordering,
    duplicate: duplication && !assumesOnlyPartitions,
    // A server that need not survive the crash of a peer may never reconnect.
    'reset-connections': hasMembers && (faults.loss ?? loss) && crash,
    crash,
    'power-loss': losesWrites,
    'torn-write': losesWrites && usesDisk,
    'failed-sync': losesWrites && usesDisk,
    'slow-sync': (crash || crashes) && usesDisk,
    'disk-full': false,
    skew: skew ?? setup.skew === true,
    ...faults,
    ...Object.fromEntries(
      GENERATED_FAULT_KINDS.filter((kind) => profile.faultKinds?.includes(kind) === false).map((kind) => [kind, false]),
    ),
  };
}

export function tolerancesOf(system: System, setup: SearchSetup, inputs: ModelInputs): Tolerances {
  const isOn = selectFaultKinds(system, setup, inputs);
  const diskFaults = isNonEmpty(inputs.profile.diskCalls) && (isOn.crash || isOn['slow-sync']);
  const { hasMembers } = traitsOf(system.spec);
  const unguarded: FaultKind[] = ['partition', 'pause', 'delay'];
  if (diskFaults) unguarded.push('crash', 'torn-write', 'failed-sync', 'slow-sync');
  return {
    loss: isOn.loss,
    reordering: isOn.reorder,
    duplication: isOn.duplicate,
    resets: isOn['reset-connections'],
    crashes: isOn.crash,
    diskFaults,
    fullDisks: isOn['disk-full'],
    powerLoss: hasMembers && isOn['power-loss'],
    // A client's connection belongs to the adapter, so a member would not notice.
    clientCrashes:
      isOn.crash && !hasMembers && Object.values(system.operations).some((operation) => 'program' in operation),
    retries: inputs.faults?.duplicate === false ? [] : (setup.idempotent ?? []),
    skew: isOn.skew,
    excluded: unguarded.filter((kind) => !isOn[kind]),
  };
}

/** Returns the kinds that are never generated. Disk faults are listed only for nodes that use a disk, and resets for members. */
export function listOmittedFaults(
  system: System,
  space: ModelInputs & { setups: readonly SearchSetup[] },
): FaultKind[] {
  const selections = space.setups.map((setup) => selectFaultKinds(system, setup, space));
  const isRelevant = (kind: FaultKind) =>
    DISK_FAULT_KINDS.includes(kind)
      ? isNonEmpty(space.profile.diskCalls)
      : kind !== 'reset-connections' || traitsOf(system.spec).hasMembers;
  return GENERATED_FAULT_KINDS.filter((kind) => isRelevant(kind) && !selections.some((isOn) => isOn[kind]));
}

export function isAllowedFault(fault: FaultEntry, { excluded }: Tolerances): boolean {
  return !excluded.some((kind) => kind in fault);
}

export function labelFaultKinds(faults: readonly FaultEntry[]): string[] {
  return GENERATED_FAULT_KINDS.filter((kind) => faults.some((fault) => kind in fault)).map(
    (kind) => FAULT_KIND_LABELS[kind],
  );
}
