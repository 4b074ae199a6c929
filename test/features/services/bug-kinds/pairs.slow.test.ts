import { testKinds } from '../../../support/examples/bug-kinds.js';

// Bugs that only a special race shows: one with swapped arguments, near a limit, or with a cold cache.

testKinds([
  { name: 'deadlock', only: 'transfer + transfer' },
  { name: 'limit', only: 'near a limit' },
  { name: 'cache-redis', only: 'reprice + show' },
]);
