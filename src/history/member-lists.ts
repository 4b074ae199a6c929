import type { History } from './history.js';

/** Returns the nodes, followed by the members that serve no clients, such as a database. */
export function listServers({ nodes, spec }: History['header']): string[] {
  return [...nodes, ...(spec.members?.others ?? [])];
}

/** Returns all members of a cluster, or none if the system has only nodes. */
export function listAllMembers(header: History['header']): string[] {
  return header.spec.members === undefined ? [] : listServers(header);
}

/** Returns each set of members that has a leader of its own: the shards, or else the whole cluster. */
export function listMemberShards(header: History['header']): string[][] {
  const { members } = header.spec;
  if (members === undefined) return [];
  return members.shards ? Object.values(members.shards) : [listAllMembers(header)];
}
