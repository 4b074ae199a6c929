import { bank } from '../../../src/catalog/bank.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(bank, {
  'one-client': ['follower-read'],
  retries: ['duplicate-applied'],
  'power-failure': ['no-sync'],
  pauses: ['vote-without-log-check'],
  partitions: ['stale-leader-read'],
  'crash-before-replication': ['ack-before-replication'],
  'lost-replies': ['timeout-as-failure'],
  'rival-transfers': ['earlier-term-committed'],
  'crash-loop': ['vote-not-persisted'],
});
