import { didYouMean } from '../../../support/text/did-you-mean.js';
import type { DeadEnd } from '../../simulators/network/dead-ends.js';
import { isLocalhost } from '../../simulators/network/packets.js';
import type { MemberSetup } from './programs.js';

const MAX_EXPLAINED = 3;

/**
 * Says which names and addresses led nowhere, each with its remedy. A declared port is left out, because its member may only be
 * down. `migrating` has the members that run during a migration.
 */
export function explainDeadEnds(
  deadEnds: readonly DeadEnd[],
  setups: readonly MemberSetup[],
  migrating?: readonly string[],
): string[] {
  const { groups } = setups[0]!.scope.cluster;
  const groupNames = Object.keys(groups);
  const members = setups.map(({ group, scope: { member } }) => ({
    name: member.name,
    host: member.host,
    hostName: groupNames.find((name) => groups[name]!.includes(member)) ?? member.name,
    ports: [...Object.values(group.usualPorts ?? {}), ...Object.values(member.ports)],
  }));

  function explain({ from, host, port }: DeadEnd): string | undefined {
    if (port === undefined) {
      const similar = didYouMean(host, groupNames);
      const known = similar ? ` The closest group is ${similar}.` : '';
      return `${from} looked up the name "${host}", which no member has.${known} If it needs that server, give a group that name, or list it under the group's "hosts".`;
    }
    const isLocal = isLocalhost({ host, port });
    const targets = members.filter((one) =>
      isLocal ? one.name === from || isLocalhost({ ...one, port }) : one.host === host,
    );
    const declared = targets.find(({ ports }) => ports.includes(port));
    if (declared !== undefined)
      return migrating && !migrating.includes(declared.name) && declared.hostName in groups
        ? `${from} connected to ${declared.name}, which does not run during "migrate". Give its group a "url" if it should.`
        : undefined;
    if (isLocal) {
      const owner = members.find(({ ports }) => ports.includes(port));
      const remedy = owner
        ? `Use ${owner.hostName}:${port}, or set "network: shared" under members`
        : 'If it needs a server there, add that as a group, and pass its address in "env"';
      return `${from} was refused a connection to localhost:${port}, which is its own machine. ${remedy}.`;
    }
    if (targets.length === 0)
      return `${from} could not reach ${host}:${port}, which is outside the simulation. If it needs that server, add it as a group, and pass its address in "env".`;
    const { name, hostName, ports } = targets[0]!;
    const remedy =
      ports.length > 0 ? `Use ${hostName}:${ports[0]}, or set that number under its "ports"` : 'Check its command';
    return `${from} was refused a connection to port ${port} of ${name}, which never listened there. ${remedy}.`;
  }

  return [...new Set(deadEnds.flatMap((one) => explain(one) ?? []))].slice(0, MAX_EXPLAINED);
}
