import { shardBank } from '../../src/systems/shard-bank/system.js';
import { testSystem } from '../system-contract.fixture.js';

testSystem(shardBank, {
  'one-node': ['window-never-moves'],
  'two-nodes': ['credited-when-asked', 'exact-balance-refused', 'aborted-lock-kept', 'vote-before-agreed'],
  'back-from-absence': ['copy-told-as-latest'],
  'half-way': ['held-item-read'],
  'same-item': ['held-by-two', 'abort-on-leader-only'],
  'in-doubt': [
    'elected-by-half',
    'chosen-by-half',
    'commit-on-leader-only',
    'twice-on-backups',
    'acknowledged-before-agreed',
    'release-of-nothing',
    'written-over',
    'vote-before-sync',
    'given-up-in-doubt',
  ],
  'large-clusters': ['majority-of-three', 'last-record-dropped', 'never-caught-up'],
  'few-payments-in-one-cluster': [
    'new-view-of-no-ops',
    'acceptances-concealed',
    'promise-forgotten',
    'reads-wait-for-a-payment',
    'freed-twice-fatal',
    'sync-asked-again',
    'checkpoint-on-top',
    'checkpoint-without-balances',
  ],
  'few-payments-between-clusters': ['old-leader-obeyed', 'prepared-as-plain', 'doubt-taken-for-abort'],
  'leaders-fall': ['gaps-passed-over'],
  'all-that-it-has': ['decision-under-a-new-number'],
  'clients-fall': ['held-by-client'],
});
