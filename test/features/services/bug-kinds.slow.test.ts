import { testKinds } from '../../support/examples/bug-kinds.js';

// Cases that need real servers: a stub that records its calls, and a deadlock that only swapped arguments show.

testKinds([
  { name: 'double-charge', only: 'pay + pay' },
  { name: 'deadlock', only: 'transfer + transfer' },
]);
