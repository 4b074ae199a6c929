import { testKinds } from '../../../support/examples/bug-kinds.js';

// Cases that need real servers: a stub that records its calls, and sequences that Touchstone sets to different values.

testKinds([
  { name: 'double-charge', only: 'pay + pay' },
  { name: 'wrong-parent', only: 'order + order' },
  { name: 'ok-invoice-number', only: 'invoice + invoice' },
]);
