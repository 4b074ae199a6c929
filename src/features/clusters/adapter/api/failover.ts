import type { MembersSection } from './members.js';

/** Returns why a group cannot fail over, as a clause followed by the remedy. */
export function whyNoFailover({ groups = {}, network }: MembersSection, name: string): string | undefined {
  const { failover, count = 1, url, ports = [] } = groups[name]!;
  if (failover === undefined)
    return `the group ${name} has no "failover" commands. If its members elect their own leader, as those of NATS do, use {restart: ${name}, rolling: true}`;
  if (count < 2) return `the group ${name} has no replica. Give it "count: 2"`;
  if (url === undefined) return `the group ${name} has no host name to move. Give it a "url"`;
  if (network === 'shared' || Object.values(ports).some(Array.isArray))
    return `the members of ${name} differ in their ports. Use "network: separate" and the same ports for all`;
  return undefined;
}

export function listFailoverGroups(section: MembersSection): string[] {
  return Object.keys(section.groups ?? {}).filter((name) => whyNoFailover(section, name) === undefined);
}
