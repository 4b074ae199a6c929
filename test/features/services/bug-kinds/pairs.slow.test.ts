import { testKinds } from '../../../support/examples/bug-kinds.js';

// A plain race, and races that need swapped arguments, one idempotency key, a limit, an expired lock, or a GET that writes.

testKinds([
  { name: 'lost-update', only: 'deposit + deposit' },
  { name: 'deadlock', only: 'transfer + transfer' },
  { name: 'same-key' },
  { name: 'limit', only: 'near a limit' },
  { name: 'expiring-lock', only: 'deposit + deposit' },
  { name: 'get-writes' },
]);
