import type { Bank } from '../system/bank.js';
import type { System } from '../system/system.js';
import { bank } from './bank/system.js';
import { branchBank } from './branch-bank/system.js';
import { mutexLedger } from './mutex-ledger/system.js';
import { paxosBank } from './paxos-bank/system.js';
import { shardBank } from './shard-bank/system.js';
import { snapshotBank } from './snapshot-bank/system.js';

// biome-ignore lint/suspicious/noExplicitAny: each system has its own configuration type, which only that system reads.
type AnyConfig = any;

/** The catalog of banks. In the core, only this file, the library and the command line import one. */
export const BANKS: readonly Bank<AnyConfig>[] = [bank, branchBank, mutexLedger, paxosBank, shardBank, snapshotBank];

export const BANK_SYSTEMS = Object.fromEntries(BANKS.map((one) => [one.name, one]));

/** All built-in systems, by the name that scenarios use. */
export const SYSTEMS: Readonly<Record<string, System<AnyConfig>>> = { ...BANK_SYSTEMS };

/** Whether a system's `program` is the reference implementation of a built-in system, which `extends` passes on. */
export function isBuiltInProgram(program: System['program']): boolean {
  return program !== undefined && Object.values(SYSTEMS).some((system) => system.program === program);
}
