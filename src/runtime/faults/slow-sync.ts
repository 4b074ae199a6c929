import { DISTRIBUTION_SCHEMA, parseDistribution } from '../node-api/duration.js';
import { createDiskFault } from './disk-fault.js';
import { FaultError } from './fault.js';

/** Added sync latency. */
export const slowSync = createDiskFault({
  name: 'slow-sync',
  says: 'slows down disk syncs on the given nodes (n2, [n1, n2] or a role); "by" sets the latency added to each sync (default {uniform: [5ms, 50ms]})',
  siblings: { by: DISTRIBUTION_SCHEMA },
  faulty({ by }) {
    if (by === undefined) return { slow: { uniform: [5e6, 50e6] } };
    const slow = parseDistribution(by);
    if (slow !== undefined) return { slow };
    throw new FaultError('expected a duration such as 80ms, {uniform: [1ms, 9ms]} or {exponential: 5ms}', ['by']);
  },
  healthy: { slow: undefined },
});
