import { CONSUMER, useServices, WALLET } from '../../../support/examples/compared-services.js';

// A worker that crashes after it has taken a job, found by the comparison and by rules.

useServices('real time').testCases([
  [WALLET, 'mode=pops-job', 'pay + fault', 1, /total lacks a row/],
  [CONSUMER, 'bug=acks-first', 'crash of n1 after ACK', 1, /shipped 0 times/],
]);
