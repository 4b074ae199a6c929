import { testKinds } from '../../support/examples/bug-kinds.js';

// A plain race, and races that need swapped arguments, one idempotency key, or a GET that meets itself.

testKinds([
  { name: 'lost-update', only: 'deposit + deposit' },
  { name: 'deadlock', only: 'transfer + transfer' },
  { name: 'same-key' },
  { name: 'get-writes', isRealTime: true },
]);
