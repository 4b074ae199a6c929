import type { MutantDefinition } from '../../../../system/mutant.js';
import { PAXOS_BUGS } from './consensus.js';
import { ACCOUNT_LOCK_BUGS } from './locks.js';
import { PARTICIPANT_BUGS } from './participant.js';
import { LOG_RECOVERY_BUGS } from './recovery.js';

/** Bugs planted in the code that paxos-bank and shard-bank share. */
export const CLUSTER_BANK_BUGS: Record<string, MutantDefinition> = {
  ...PAXOS_BUGS,
  ...PARTICIPANT_BUGS,
  ...ACCOUNT_LOCK_BUGS,
  ...LOG_RECOVERY_BUGS,
};
