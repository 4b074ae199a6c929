import { testKinds } from '../../../support/examples/bug-kinds.js';

// Bugs that show only at a third party, or only if a write fails.

testKinds([
  { name: 'double-charge', only: 'pay + pay' },
  { name: 'charge-crash', only: '+ fault' },
  { name: 'swallowed' },
]);
