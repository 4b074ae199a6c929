import type { RECOVERY_SABOTEURS } from './recovery-saboteurs.js';
import type { SABOTEURS } from './saboteurs.js';

const STATELESS = 'an echo server has no state';

const IDEMPOTENT = 'a bank applies a transaction ID at most once';

const NO_CRASHES = 'its nodes are assumed not to crash';

const NO_LOSS = 'its channels are assumed to lose nothing';

/** For each saboteur: the systems in which it must pass, with the reason. */
export const LEGAL: Record<keyof typeof SABOTEURS | keyof typeof RECOVERY_SABOTEURS, Record<string, string>> = {
  'loses all state': { echo: STATELESS },
  'loses all state after the last operation': { echo: STATELESS },
  'answers only with errors': {},
  'answers writes only with errors': {},
  'acknowledges without effect': { echo: STATELESS },
  'truncates replies': {},
  'serves old replies': {
    echo: 'equal requests have equal replies',
    kafka: 'a poll need not return the latest messages',
  },
  'repeats a write late': {
    bank: IDEMPOTENT,
    'branch-bank': IDEMPOTENT,
    'mutex-ledger': IDEMPOTENT,
    'shard-bank': IDEMPOTENT,
    'snapshot-bank': IDEMPOTENT,
    'paxos-bank': IDEMPOTENT,
    echo: STATELESS,
    'unique-ids': 'IDs may have gaps',
    broadcast: 'adding an element to a set twice changes nothing',
    'g-set': 'adding an element to a set twice changes nothing',
  },
  'never resends': {
    bank: 'Raft also repairs a loss with later messages that differ',
    echo: STATELESS,
    'mutex-ledger': NO_LOSS,
    'snapshot-bank': NO_LOSS,
  },
  'stays silent after a restart': {
    'branch-bank': NO_CRASHES,
    'mutex-ledger': NO_CRASHES,
    'snapshot-bank': NO_CRASHES,
  },
  'refuses updates after a fault': {},
};
