import { bank } from '../../banks/bank/system.js';
import { branchBank } from '../../banks/branch-bank/system.js';
import { mutexLedger } from '../../banks/mutex-ledger/system.js';
import { paxosBank } from '../../banks/paxos-bank/system.js';
import { shardBank } from '../../banks/shard-bank/system.js';
import { snapshotBank } from '../../banks/snapshot-bank/system.js';
import type { System } from '../../systems/api/system.js';
import { MAELSTROM_SYSTEMS } from '../../systems/maelstrom/workloads.js';

/** The built-in banks. Each has a folder in specs/ and in scenarios/, and a reference implementation. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own configuration type, which only that system reads.
export const BANK_SYSTEMS: Record<string, System<any>> = {
  bank,
  'branch-bank': branchBank,
  'mutex-ledger': mutexLedger,
  'paxos-bank': paxosBank,
  'shard-bank': shardBank,
  'snapshot-bank': snapshotBank,
};

/** All built-in systems, by the name that scenarios use. */
export const SYSTEMS: typeof BANK_SYSTEMS = { ...BANK_SYSTEMS, ...MAELSTROM_SYSTEMS };

/** Whether a system's `program` is the reference implementation of a built-in system, which `extends` passes on. */
export function isBuiltInProgram(program: System['program']): boolean {
  return program !== undefined && Object.values(SYSTEMS).some((system) => system.program === program);
}
