import { testKinds } from '../../../support/examples/bug-kinds.js';

// Bugs in or beside IDs, times and numbers from a sequence.

testKinds([
  { name: 'wrong-parent', only: 'order + order' },
  { name: 'renewal', only: 'renew + renew' },
  { name: 'padded-number' },
  { name: 'ok-invoice-number', only: 'invoice + invoice' },
]);
