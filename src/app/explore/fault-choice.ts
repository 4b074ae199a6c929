import {
  FAULT_KIND_LABELS,
  type FaultChoice,
  type FaultKind,
  GENERATED_FAULT_KINDS,
  listOmittedFaults,
  TOLERATES_KEYS,
  withPrerequisites,
} from '../../engine/explore/generate/fault-model.js';
import type { ScenarioSource } from '../../engine/explore/scenario-source.js';
import { searchHostOf } from '../../engine/run/host-traits.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { FAULTS } from '../../runtime/faults/registry.js';
import type { RunRequest } from '../options/run-request.js';
import { UsageError, unknownValueError } from '../usage-error.js';

/** Parses `--with-faults` and `--without-faults`. Equivalent flags give identical results. Throws UsageError. */
export function parseFaultChoice({
  withFaults = [],
  withoutFaults = [],
}: Pick<RunRequest, 'withFaults' | 'withoutFaults'>): FaultChoice {
  const added = splitNames(withFaults).map((name) => parseKind('--with-faults', name));
  const removedNames = splitNames(withoutFaults);
  const removed = removedNames.filter((name) => name !== 'all').map((name) => parseKind('--without-faults', name));
  const choice: FaultChoice = {};
  for (const kind of GENERATED_FAULT_KINDS) {
    const addedBy = added.find((other) => withPrerequisites(other).includes(kind));
    const removedBy = withPrerequisites(kind).find((other) => removed.includes(other));
    if (addedBy !== undefined && removedBy !== undefined) throw contradictionError(addedBy, removedBy);
    if (addedBy !== undefined) choice[kind] = true;
    else if (removedBy !== undefined || removedNames.includes('all')) choice[kind] = false;
  }
  return choice;
}

function splitNames(lists: readonly string[]): string[] {
  return lists.flatMap((list) => list.split(',')).map((name) => name.trim());
}

function parseKind(flag: string, name: string): FaultKind {
  const kind = GENERATED_FAULT_KINDS.find((one) => one === name || TOLERATES_KEYS[one] === name);
  if (kind !== undefined) return kind;
  if (!Object.hasOwn(FAULTS, name))
    throw unknownValueError('fault', name, GENERATED_FAULT_KINDS, (nameOf) => ` Correct ${nameOf(flag)}.`);
  throw new UsageError(
    (nameOf) =>
      `the fault ${name} is never generated, and only a scenario file can inject it. ${nameOf(flag)} accepts ${GENERATED_FAULT_KINDS.join(', ')}.`,
  );
}

function contradictionError(added: FaultKind, removed: FaultKind): UsageError {
  const reason = added === removed ? '' : `, because ${added} needs ${removed}`;
  return new UsageError(
    (nameOf) =>
      `${nameOf('--with-faults')} ${added} contradicts ${nameOf('--without-faults')} ${removed}${reason}. Remove one of the two.`,
  );
}

/** Throws UsageError if the user has asked for one of these kinds, because a pass would say nothing about it. */
export function refuseFaultKinds(choice: FaultChoice, kinds: readonly FaultKind[], why: string): void {
  const kind = kinds.find((one) => choice[one]);
  if (kind !== undefined)
    throw new UsageError(
      (nameOf) => `cannot generate ${kind}, because ${why}. Remove it from ${nameOf('--with-faults')}.`,
    );
}

/** Returns the kinds that the host can inject on this machine. It notes the others, because a pass says nothing about them. */
export function listInjectableFaults(
  { definition, outside, members, host }: Scenario,
  choice: FaultChoice,
  onNotice: (text: string) => void,
): FaultKind[] {
  const { faults } = searchHostOf(definition, host === 'sim');
  if (faults === undefined) return GENERATED_FAULT_KINDS;
  const foreign = GENERATED_FAULT_KINDS.filter((kind) => !(kind in faults));
  refuseFaultKinds(
    choice,
    foreign,
    `a search of ${host === 'sim' ? 'simulated' : 'real'} servers has only ${Object.keys(faults).join(', ')}`,
  );
  return GENERATED_FAULT_KINDS.filter((kind) => {
    if (foreign.includes(kind) || choice[kind] === false) return false;
    const why = faults[kind]!({ outside, members });
    if (why === undefined) return true;
    refuseFaultKinds(choice, [kind], why);
    onNotice(`Note: the search leaves out ${kind}, because ${why}.`);
    return false;
  });
}

/** Returns the kinds of fault that a search leaves out. */
export function omittedFaultsOf({ definition, generator, host }: ScenarioSource): FaultKind[] {
  if (generator === undefined) return [];
  const { faults } = searchHostOf(definition, host === 'sim');
  return listOmittedFaults(definition, generator).filter((kind) => faults === undefined || kind in faults);
}

export function formatOmittedFaults(source: ScenarioSource): string[] {
  const { profile, faults } = source.generator ?? {};
  // --with-faults would refuse a kind that the host cannot inject.
  const kinds = omittedFaultsOf(source).filter(
    (kind) => faults?.[kind] === false || profile?.faultKinds?.includes(kind) !== false,
  );
  if (kinds.length === 0) return [];
  const labels = kinds.map((kind) => FAULT_KIND_LABELS[kind]).join(', ');
  return [
    `${labels}. If the system tolerates ${kinds.length === 1 ? 'that' : 'them'}, use --with-faults ${kinds.join(',')}`,
  ];
}
