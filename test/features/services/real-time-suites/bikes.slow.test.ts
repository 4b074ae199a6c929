import { BIKES, PASSED_WITH_RESTORES, useServices } from '../../../support/examples/compared-services.js';

// A whole suite on PostgreSQL and NATS. The files of this folder wait for minutes, so each has few cases.

useServices('real time').testCases([
  [BIKES, 'bug=none', 'compare', 0, PASSED_WITH_RESTORES],
  [BIKES, 'bug=no-outbox', 'rent + fault', 1, /crash after COMMIT.*RENTALS lacks a row/],
]);
