import type { System } from '../../../system/system.js';
import type { MembersSection } from '../adapter/api/members.js';
import { createMemberBranchBank } from './branch-bank.js';
import { adaptBankToMembers, type MemberBank } from './common/variant.js';
import { createMemberLedger } from './mutex-ledger.js';
import { createMemberShardedBank } from './sharded.js';
import { createMemberSnapshotBank } from './snapshot-bank.js';

/** The banks whose checks need a protocol that members do not speak. */
const VARIANTS: Readonly<Record<string, (nodes: string[], members: MembersSection) => MemberBank>> = {
  'branch-bank': createMemberBranchBank,
  'mutex-ledger': createMemberLedger,
  'paxos-bank': createMemberShardedBank,
  'shard-bank': createMemberShardedBank,
  'snapshot-bank': createMemberSnapshotBank,
};

/** Returns what a system file with these members gets by extending a built-in system. */
export function adaptToMembers(base: System, members: MembersSection): System {
  return Object.hasOwn(VARIANTS, base.name) ? adaptBankToMembers(base, members, VARIANTS[base.name]!) : base;
}
