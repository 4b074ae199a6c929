import { requireKnownName } from '../../../scenario/system-file/sections.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import { addIfAbsent } from '../../../support/collections.js';
import { listShards, type MembersSection, nameGroupMembers } from '../adapter/api/members.js';

/** Returns the members of each shard, if there are shards. A member may be in none, as a router is. */
export function compileShards(source: SystemFileSource, members: MembersSection, nodes: string[]) {
  const path = ['members', 'shards'];
  if (typeof members.shards === 'number' && nodes.length % members.shards !== 0) {
    source.report({
      path,
      message: `a count of ${nodes.length} cannot be split into ${members.shards} equal shards`,
      expected: `a divisor of members.count, or the members of each shard, such as {g1: [${nodes[0]}]}`,
    });
    return undefined;
  }
  const shards = listShards(nodes, members);
  const placed = new Set<string>();
  for (const [shard, names] of Object.entries(shards ?? {}))
    for (const [i, name] of names.entries())
      if (requireKnownName(source, 'member', name, nodes, [...path, shard, i]) && !addIfAbsent(placed, name))
        source.report({
          path: [...path, shard, i],
          message: `${name} is listed twice`,
          expected: 'one shard for each member',
        });
  return shards;
}

/** Faults and host names do not distinguish groups from members and clients. */
export function validateGroupNames(source: SystemFileSource, { groups = {} }: MembersSection, others: string[]): void {
  const firstMembers = new Set<string>();
  for (const [name, group] of Object.entries(groups))
    if (
      others.includes(name) ||
      /^[nc]\d+$/.test(name) ||
      !addIfAbsent(firstMembers, nameGroupMembers(name, group)[0]!)
    )
      source.report({
        path: ['members', 'groups', name],
        key: true,
        message: `the name ${name} collides with that of a member or a client`,
        expected: 'another name for the group',
      });
}

export function validateHostNames(source: SystemFileSource, { groups = {} }: MembersSection, all: string[]): void {
  const taken = new Set(['localhost', ...all, ...Object.keys(groups)]);
  for (const [name, { hosts = [] }] of Object.entries(groups))
    for (const [i, host] of hosts.entries())
      if (host !== name && !addIfAbsent(taken, host))
        source.report({
          path: ['members', 'groups', name, 'hosts', i],
          message: `the name ${host} is in use already`,
          expected: 'a name that leads to no other group or member',
        });
}

export function validateStartOrder(
  source: SystemFileSource,
  { groups = {}, startOrder = [] }: MembersSection,
  all: string[],
): void {
  const known = ['members', ...Object.keys(groups), ...all];
  for (const [i, name] of startOrder.entries())
    requireKnownName(source, 'group or member', name, known, ['members', 'startOrder', i]);
}
