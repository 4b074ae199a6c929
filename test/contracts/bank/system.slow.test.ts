import { bank } from '../../../src/banks/bank/system.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(bank, {
  'one-client': ['follower-read'],
  retries: ['duplicate-applied'],
  'power-failure': ['no-sync'],
  partitions: ['stale-leader-read', 'vote-without-log-check'],
  'crash-before-replication': ['ack-before-replication'],
  'lost-replies': ['timeout-as-failure'],
  'rival-transfers': ['earlier-term-committed'],
  'crash-loop': ['vote-not-persisted'],
});
