import { rolesOf } from '../../../history/groups.js';
import { isUpdate } from '../../../history/updates.js';
import type { Body } from '../../../hosts/node-api/message.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { didYouMean } from '../../../support/text/did-you-mean.js';
import { startCoroutine } from '../../../system/clients/session.js';
import { FOLLOWER, parseAllBut } from '../../../system/faults/dynamic-targets.js';
import type { PlannedFault } from '../../../system/faults/fault.js';
import { type AdapterFeatures, whyAdapterLacks } from '../adapter/api/adapter-protocol.js';
import { type MembersPlan, memberTimeoutOf, nameMembersByGroup } from '../adapter/api/members.js';
import { listServerGroups, type Migration } from '../adapter/api/migration.js';
import { planMembers } from '../members/cluster-layout.js';
import { outsideOf } from '../outside/section.js';

/** What a scenario needs from the startup of its members. */

/** Returns the members by the entries of `startOrder`. Of those that it omits, the groups with `exports` come first, and the others last. */
export function listStartStages({ members, nodes }: MembersPlan): string[][] {
  const byGroup = new Map(Object.entries(nameMembersByGroup(members)));
  const remaining = new Set([...nodes, ...[...byGroup.values()].flat()]);
  const membersOf = (name: string) => byGroup.get(name) ?? (name === 'members' ? nodes : [name]);
  const stages = (members.startOrder ?? []).map((name) => membersOf(name).filter((member) => remaining.delete(member)));
  const servers = [...byGroup].flatMap(([name, all]) => (members.groups![name]!.exports ? all : []));
  return [servers.filter((member) => remaining.delete(member)), ...stages, [...remaining]];
}

/** Returns undefined if there is no `migrate`. The commands run in the start order of their members. */
export function planMigration(plan: MembersPlan): Migration | undefined {
  const members = new Map(planMembers(plan).map((member) => [member.name, member]));
  const stages = listStartStages(plan);
  const jobs = stages.flat().flatMap((member) => {
    const { index, group } = members.get(member)!;
    return index > 0 ? [] : [group.migrate ?? []].flat().map((command) => ({ member, command }));
  });
  if (jobs.length === 0) return undefined;
  const isServer = (name: string) =>
    listServerGroups(plan.members).includes(members.get(name)!.group) && listObservableMembers(plan).includes(name);
  return { servers: stages.map((stage) => stage.filter(isServer)), jobs, timeout: memberTimeoutOf(plan.members) };
}

/** Returns the members that show when they have started: by a port, or by the line under `ready`. */
export function listObservableMembers(plan: MembersPlan): string[] {
  return planMembers(plan).flatMap(({ name, group: { ports = [], ready } }) =>
    Object.keys(ports).length > 0 || ready ? name : [],
  );
}

/** Returns whether a fault has a leader or a follower as its target. */
export function aimsAtLeader({ scenario, header }: RunContext): boolean {
  const roles = Object.entries(rolesOf(header)).flatMap(([name, { gained }]) => (gained === 'lead' ? name : []));
  const namesRole = (value: unknown): boolean =>
    typeof value === 'string'
      ? [...roles, FOLLOWER].includes(parseAllBut(value) ?? value)
      : Object.values(value ?? {}).some(namesRole);
  return scenario.faults.some(({ options }) => namesRole(options));
}

/** Returns an error message for the first fault that needs a function which the adapter lacks. */
export function findUndeclaredOperation(
  faults: readonly PlannedFault[],
  features: AdapterFeatures,
): string | undefined {
  for (const planned of faults) {
    // `random` may list its faults, and `nemesis` names one kind.
    const { of = planned.fault, listed } = planned.options as { of?: string | object; listed?: PlannedFault[] };
    const kinds = typeof of === 'string' ? [of] : Object.keys(of);
    for (const { fault, options } of listed ?? kinds.map((fault) => ({ ...planned, fault }))) {
      const why = whyNotOperable(fault, (options as { name?: string }).name, features);
      if (why !== undefined) return `fault ${planned.number} (${fault}) is not possible: ${why}`;
    }
  }
  return undefined;
}

/** `name` is that of an action. */
export function whyNotOperable(kind: string, name = '', features: AdapterFeatures): string | undefined {
  const { actions } = features;
  if (kind !== 'action' || actions === undefined || actions.includes(name)) return whyAdapterLacks(kind, features);
  const similar = didYouMean(name, actions);
  const advice = similar === undefined ? `Its actions are ${actions.join(', ')}` : `The closest is "${similar}"`;
  return `the adapter has no action "${name}". ${advice}`;
}

/** Returns a read that shows whether a member answers. There is none if requests may depend on a setup that comes later. */
export function chooseProbeRequest({ scenario, system, header, placement }: RunContext): Body | undefined {
  const { setup, environment, proxies } = outsideOf(scenario) ?? {};
  if (setup || system.setup || Object.keys({ ...environment, ...proxies }).length > 0) return undefined;
  const { nodes, accounts, config } = header;
  const used = Object.entries(scenario.workload?.mix ?? {}).flatMap(([name, weight]) => (weight > 0 ? name : []));
  const context = {
    ...{ at: nodes[0]!, client: 'c1', ordinal: 0, nodes, config, state: {}, draw: () => 0 },
    ...{ accounts: Object.keys(accounts), placement: placement.latest, amount: [1, 1] as const },
  };
  const { byAccount = [], operations = [] } = system.finalRead ?? {};
  for (const name of [used, byAccount, operations].flat()) {
    const operation = system.operations[name]!;
    if (operation.references !== undefined) continue;
    if (name !== 'txn' && isUpdate({ do: name }, operation.readOnly)) continue;
    const first = startCoroutine(operation, operation.draw(context), { ...context, tx: 'probe', memory: {} }).next();
    const request = first.done ? undefined : first.value.ask?.[0]?.body;
    if (Array.isArray(request?.txn)) return { ...request, txn: request.txn.map((step) => ['r', step?.[1], null]) };
    if (request !== undefined && !isUpdate({ do: request.type }, operation.readOnly)) return request;
  }
  return undefined;
}
