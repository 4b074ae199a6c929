import { testKinds } from '../../../support/examples/bug-kinds.js';

// Races that need a cold cache, or a row that no read has created yet.

testKinds([
  { name: 'cache-redis', only: 'reprice + show' },
  { name: 'cache-redis', scenario: 'cache-cold.yaml' },
  { name: 'cache-memory', only: 'reprice + show' },
  { name: 'lazy-row', only: 'add + add' },
]);
