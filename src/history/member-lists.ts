import type { History } from './history.js';

/** Returns all members of a cluster, or none if the system has only nodes. */
export function listAllMembers({ nodes, spec }: History['header']): string[] {
  return spec.members === undefined ? [] : [...nodes, ...spec.members.others];
}

/** Returns each set of members that has a leader of its own: the shards, or else the whole cluster. */
export function listMemberShards(header: History['header']): string[][] {
  const { members } = header.spec;
  if (members === undefined) return [];
  return members.shards ? Object.values(members.shards) : [listAllMembers(header)];
}
