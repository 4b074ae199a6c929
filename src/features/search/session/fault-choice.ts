import type { RunRequest } from '../../../app/options/run-request.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { FAULT_HOST_NAMES } from '../../../history/fault-kind-row.js';
import {
  FAULT_KINDS,
  type FaultKind,
  findFaultKind,
  isOperatorKind,
  listGeneratedKinds,
} from '../../../history/fault-kinds.js';
import { traitsOf } from '../../../history/traits.js';
import { searchHostOf } from '../../../run/host-traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { whyNoHostHas } from '../../../system/faults/host-support.js';
import type { System } from '../../../system/system.js';
import { type AdapterFeatures, whyAdapterLacks } from '../../clusters/adapter/api/adapter-protocol.js';
import { listFailoverGroups } from '../../clusters/adapter/api/failover.js';
import { whyNoUpgrade } from '../../clusters/adapter/api/upgrade.js';
import { planMembers } from '../../clusters/members/cluster-layout.js';
import { whyNotInjectable } from '../../clusters/members/requirements.js';
import { membersOf } from '../../clusters/members/section.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import { type FaultChoice, listOmittedFaults } from '../generate/fault-model.js';
import type { SystemProfile } from '../generate/profile.js';

/** Parses `--with-faults` and `--without-faults`. Equivalent flags give identical results. Throws UsageError. */
export function parseFaultChoice({
  withFaults = [],
  withoutFaults = [],
}: Pick<RunRequest, 'withFaults' | 'withoutFaults'>): FaultChoice {
  const added = splitNames(withFaults).map((name) => parseKind('--with-faults', name));
  const removedNames = splitNames(withoutFaults);
  const removed = removedNames.filter((name) => name !== 'all').map((name) => parseKind('--without-faults', name));
  const choice: FaultChoice = {};
  for (const kind of listGeneratedKinds()) {
    const addedBy = added.find((other) => withPrerequisites(other).includes(kind));
    const removedBy = withPrerequisites(kind).find((other) => removed.includes(other));
    if (addedBy !== undefined && removedBy !== undefined) throw contradictionError(addedBy, removedBy);
    if (addedBy !== undefined) choice[kind] = true;
    else if (removedBy !== undefined || removedNames.includes('all')) choice[kind] = false;
  }
  return choice;
}

function withPrerequisites(kind: FaultKind): FaultKind[] {
  return [kind, ...(FAULT_KINDS[kind].search?.prerequisites ?? [])];
}

function splitNames(lists: readonly string[]): string[] {
  return lists.flatMap((list) => list.split(',')).map((name) => name.trim());
}

function parseKind(flag: string, name: string): FaultKind {
  const kinds = listGeneratedKinds();
  const kind = kinds.find((one) => one === name || FAULT_KINDS[one].search!.tolerates === name);
  if (kind !== undefined) return kind;
  if (findFaultKind(name) === undefined)
    throw unknownValueError('fault', name, kinds, (nameOf) => ` Correct ${nameOf(flag)}.`);
  throw new UsageError(
    (nameOf) =>
      `the fault ${name} is never generated, and only a scenario file can inject it. ${nameOf(flag)} accepts ${kinds.join(', ')}.`,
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

/** Throws UsageError if the user has asked for a kind that a search on this host never generates. */
export function refuseForeignKinds(choice: FaultChoice, system: System, wantsSimulation: boolean): void {
  const { faultHost } = searchHostOf(system, wantsSimulation);
  const own = listGeneratedKinds(faultHost);
  for (const kind of listGeneratedKinds().filter((one) => !own.includes(one))) {
    const why =
      whyNoHostHas(kind, { traits: traitsOf(system.spec) }) ??
      `a search of ${FAULT_HOST_NAMES[faultHost]} has only ${own.join(', ')}`;
    refuseFaultKinds(choice, [kind], why);
  }
}

/** Returns the kinds that the host can inject on this machine. It notes the others, because a pass says nothing about them. */
export function listInjectableFaults(
  scenario: Scenario,
  choice: FaultChoice,
  onNotice: (text: string) => void,
): FaultKind[] {
  const { faultHost } = searchHostOf(scenario.definition, scenario.host === 'sim');
  return listGeneratedKinds(faultHost).filter((kind) => {
    if (choice[kind] === false) return false;
    const why = faultHost === 'realMembers' ? whyNotInjectable(kind, scenario) : undefined;
    if (why === undefined) return true;
    refuseFaultKinds(choice, [kind], why);
    onNotice(`Note: generated scenarios have no ${kind}, because ${why}.`);
    return false;
  });
}

/**
 * Removes those of an operator's faults that a system with members does not declare, and describes the others. Throws
 * UsageError if the user has asked for one, or has declared one badly.
 */
export function selectDeclaredFaults(
  scenario: Scenario,
  features: AdapterFeatures,
  kinds: readonly FaultKind[],
  choice: FaultChoice,
): Pick<SystemProfile, 'faultKinds' | 'operator'> {
  const { config, host } = scenario;
  const { spec } = scenario.definition;
  const members = membersOf(scenario);
  const section = members!.members;
  // A server that does not survive a crash may not survive a stop either, which can end with one.
  const restartable = planMembers(members!).flatMap(({ name, group: { stopSignal, withoutFaults = [] } }) => {
    const isGraceful = stopSignal === undefined ? choice.restart : stopSignal !== 'SIGKILL';
    return isGraceful && !withoutFaults.includes('restart') && !withoutFaults.includes('crash') ? name : [];
  });
  const failoverGroups = listFailoverGroups(section).filter(
    (name) => !section.groups![name]!.withoutFaults?.includes('failover'),
  );
  const undeclared: Partial<Record<FaultKind, string | undefined>> = {
    upgrade: whyNoUpgrade(section, config),
    ...(restartable.length === 0 && { restart: 'no member stops gracefully. Set "stopSignal: SIGTERM"' }),
    ...(failoverGroups.length === 0 && {
      failover: 'no group has a replica to promote, as {use: redis, count: 2} has',
    }),
  };
  const ofOperator = listGeneratedKinds(host === 'sim' ? 'simulatedMembers' : 'realMembers').filter(isOperatorKind);
  const faultKinds = [...new Set([...kinds, ...ofOperator])].filter((kind) => {
    if (kind === 'wipe') return Boolean(choice.wipe || spec.tolerates.wipe);
    const why = undeclared[kind] ?? whyAdapterLacks(kind, features);
    if (why === undefined) return true;
    if (kind in (features.mistakes ?? {}) && choice[kind] !== false)
      throw new UsageError((nameOf) => `${why}. Correct that, or add ${nameOf('--without-faults')} ${kind}.`);
    if (choice[kind]) throw new UsageError(`cannot generate ${kind}, because ${why}.`);
    return false;
  });
  if (!faultKinds.some(isOperatorKind)) return { faultKinds };
  const shardSizes = Object.values(spec.members!.shards ?? {}).map((shard) => shard.length);
  const operator = {
    actions: features.actions ?? [],
    restartable,
    failoverGroups,
    confirmsRecovery: features.recovered,
    wipesAmidFaults: spec.tolerates.wipe === true,
    ...(shardSizes.length > 0 && { shardSize: Math.min(...shardSizes) }),
  };
  return { faultKinds, operator };
}

/** Returns the operator's faults that a search may generate, with each action as `action NAME`. */
export function listOperations({ definition, generator }: ScenarioSource): string[] {
  if (generator?.profile.operator === undefined) return [];
  const omitted = listOmittedFaults(definition, generator);
  const { actions } = generator.profile.operator;
  return listGeneratedKinds()
    .filter((kind) => isOperatorKind(kind) && !omitted.includes(kind))
    .flatMap((kind) => (kind === 'action' ? actions.map((name) => `action ${name}`) : kind));
}

/** Returns the kinds of fault that a search leaves out. An operator's count only if the system declares them. */
export function omittedFaultsOf({ definition, generator, host }: ScenarioSource): FaultKind[] {
  if (generator === undefined) return [];
  const own = listGeneratedKinds(searchHostOf(definition, host === 'sim').faultHost);
  const isKnown = (kind: FaultKind) => !isOperatorKind(kind) || generator.profile.faultKinds?.includes(kind);
  return listOmittedFaults(definition, generator).filter((kind) => own.includes(kind) && isKnown(kind));
}

export function formatOmittedFaults(source: ScenarioSource): string[] {
  const { profile, faults } = source.generator ?? {};
  // --with-faults would refuse a kind that the host cannot inject.
  const kinds = omittedFaultsOf(source).filter(
    (kind) => faults?.[kind] === false || profile?.faultKinds?.includes(kind) !== false,
  );
  if (kinds.length === 0) return [];
  const labels = kinds.map((kind) => FAULT_KINDS[kind].label).join(', ');
  return [
    `${labels}. If the system tolerates ${kinds.length === 1 ? 'that' : 'them'}, use --with-faults ${kinds.join(',')}`,
  ];
}
