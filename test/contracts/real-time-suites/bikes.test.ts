import { BIKES, PASSED_WITH_RESTORES, useServices } from '../../support/examples/compared-services.js';

// A whole suite on PostgreSQL and NATS. The files of this folder wait for minutes, so each has few cases.

useServices('real time').testCases([[BIKES, 'bug=none', 'compare', 0, PASSED_WITH_RESTORES]]);
