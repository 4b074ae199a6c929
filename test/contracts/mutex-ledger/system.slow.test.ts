import { mutexLedger } from '../../../src/banks/mutex-ledger/system.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(mutexLedger, {
  'who-comes-first': ['own-clock-queued', 'node-before-stamp', 'pointer-one-short'],
  'original-example': [
    'stale-replies',
    'clock-without-max',
    'reply-echoes-stamp',
    'clock-left-out',
    'reply-misaddressed',
    'one-reply-short',
    'release-before-block',
    'released-twice',
    'own-block-forgotten',
    'wrong-receiver',
    'false-failure',
    'funds-unchecked',
    'table-not-updated',
    'credit-forgotten',
    'genesis-differs',
    'unseparated-hash',
  ],
  'mistaken-transfers': ['abort-keeps-request', 'exact-balance-refused', 'negative-accepted'],
  contention: ['abort-tells-nobody'],
  'lost-requests': ['queued-before-tick', 'tie-by-arrival', 'queue-ignored', 'outcome-guessed'],
  'wrong-clocks': ['reply-withheld'],
  duplicates: ['duplicates-obeyed'],
  'rough-links': ['funds-checked-early'],
  'retried-transfer': ['retry-applied-again'],
  'one-way': ['fork-relinked', 'early-block-dropped', 'early-block-fatal'],
});
