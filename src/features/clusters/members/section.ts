import { FAULT_KINDS, type FaultKind } from '../../../history/fault-kinds.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { planOf, type Section } from '../../../scenario/section.js';
import type { System } from '../../../system/system.js';
import { whyNoFailover } from '../adapter/api/failover.js';
import {
  clusterOf,
  listMemberGroups,
  type MembersPlan,
  nameGroupMembers,
  nameMembersByGroup,
} from '../adapter/api/members.js';
import { whyNoUpgrade } from '../adapter/api/upgrade.js';
import { WIRE_PATTERNS } from '../definition/wire-patterns.js';
import { mergeOutside } from '../outside/section.js';
import { resolveMemberDate } from './member-date.js';

/** Only a system has this key. The stand-in for a history's system has members in its spec, but gets no plan. */
export const membersSection: Section<MembersPlan> = {
  name: 'members',
  isImplied: (_document, system) => system?.spec.members !== undefined,
  declare(_document, system, config) {
    const section = system && clusterOf(system)?.members;
    const groups = nameMembersByGroup(section);
    // What the adapter lacks shows only when it is loaded.
    const undeclared = {
      ...Object.fromEntries(Object.keys(groups).map((name) => [`failover ${name}`, whyNoFailover(section!, name)])),
      upgrade: section && config && whyNoUpgrade(section, config),
    };
    return { groups, undeclared, requests: WIRE_PATTERNS };
  },
  resolve(document, { system, nodes }) {
    const cluster = system && clusterOf(system);
    return (
      cluster && { ...cluster, nodes: nodes.map(({ id }) => id), parallel: mergeOutside(document, system).parallel }
    );
  },
  // The system file may have chosen otherwise since, and `today` may be another day.
  fromHistory: (plan, { date, adapterSimulator }) => ({
    ...plan,
    members: {
      ...plan.members,
      date: date && resolveMemberDate(date, 0),
      adapterSimulator: adapterSimulator === 'native' ? 'native' : 'auto',
    },
  }),
  testbed: 'members',
};

export const membersOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, membersSection);

export function hasSavedStore(scenario: Pick<Scenario, 'plans'>): boolean {
  return listMemberGroups(membersOf(scenario)!.members).some(({ group }) => group.state !== undefined);
}

/** Returns the members whose group lists a kind of fault, or one that it cannot occur without, under `withoutFaults`. */
export function listSparedMembers(system: System, kind: FaultKind): string[] {
  const kinds = [kind, ...(FAULT_KINDS[kind].search?.prerequisites ?? [])];
  return Object.entries(clusterOf(system)?.members.groups ?? {}).flatMap(([name, group]) =>
    kinds.some((one) => group.withoutFaults?.includes(one)) ? nameGroupMembers(name, group) : [],
  );
}
