import { BILLING, useServices } from '../../../support/examples/compared-services.js';

// A job that is done twice fails. One that a lease or a timer completes late passes.

useServices('real time').testCases([
  [BILLING, 'bug=twice', 'charge + fault', 1, /accounts.owed/],
  [BILLING, 'bug=lease', 'charge + fault', 0, /passed/],
  [BILLING, 'bug=timer', 'charge + fault', 0, /passed/],
]);
