import { testKinds } from '../../../support/examples/bug-kinds.js';

// Cases that depend on what is done to a real server: a stub records its calls, and sequences are moved apart.

testKinds([
  { name: 'double-charge', only: 'pay + pay' },
  { name: 'wrong-parent', only: 'order + order' },
  { name: 'ok-invoice-number', only: 'invoice + invoice' },
]);
