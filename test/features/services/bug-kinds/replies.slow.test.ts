import { testKinds } from '../../../support/examples/bug-kinds.js';

// Cases whose verdict depends on what a reply, or the lack of one, means.

testKinds([
  { name: 'two-users', only: 'reserve + reserve' },
  { name: 'error-is-a-note', only: 'upload + upload' },
  { name: 'ok-graphql', only: 'deposit + deposit' },
  { name: 'ok-limiter', only: 'save + fault' },
]);
