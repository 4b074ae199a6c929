import { BILLING, useServices } from '../../../support/examples/compared-services.js';

// A worker on JetStream and PostgreSQL that crashes before it acknowledges its job does that job twice.

useServices('real time').testCases([[BILLING, 'bug=twice', 'charge + fault', 1, /accounts.owed/]]);
